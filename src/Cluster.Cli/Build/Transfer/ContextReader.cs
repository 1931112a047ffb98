using System.Text;
using Cluster.Api.V1;
using Cluster.Cli.Containers.Copying;
using Cluster.Client;
using Cluster.Client.Build.Transfer;

namespace Cluster.Cli.Build.Transfer;

/// <summary>
/// Reads the files of a build context for a transfer. Every build reads all of them: sizes and times never decide
/// whether a file has changed, since a change can leave both as they were.
/// </summary>
internal static class ContextReader
{
    private const uint AddedFileMode = FileTypes.Regular | 0b110_100_100;

    /// <param name="context">The context.</param>
    /// <param name="entries">Its entries, from <see cref="BuildContext.List"/>.</param>
    public static IEnumerable<ContentPart> Read(BuildContext context, IEnumerable<ContextEntry> entries) =>
        entries.SelectMany(Read).Concat(context.Added.SelectMany(static added => Read(added.Name, added.Text)));

    private static ContentPart[] Read(string name, string text)
    {
        using MemoryStream content = new(Encoding.UTF8.GetBytes(text));
        TransferFile file = new()
        {
            Path = name,
            Mode = AddedFileMode,
            Size = content.Length,
        };
        return [ContentPart.OfFile(file), .. Chunker.Split(content).Select(ContentPart.OfChunk)];
    }

    private static IEnumerable<ContentPart> Read(ContextEntry entry)
    {
        if (LocalFiles.StatusOf(entry.FullPath) is not { } status)
        {
            // .NET replaces the bytes of a name that are not UTF-8, and then cannot find the file.
            if (entry.Name.Contains('\uFFFD'))
            {
                throw new CliException(
                    $"the name of {entry.FullPath} is not valid UTF-8: rename the file, or list it in .dockerignore"
                );
            }

            // The file was deleted after the directory was listed.
            yield break;
        }

        uint type = status.Mode & FileTypes.TypeMask;
        if (type == FileTypes.Socket)
        {
            yield break;
        }

        TransferFile file = Describe(entry, status, type);
        yield return ContentPart.OfFile(file);
        if (file.Size == 0)
        {
            yield break;
        }

        using FileStream content = new(
            entry.FullPath,
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite,
            bufferSize: 0
        );
        long readBytes = 0;
        foreach (byte[] chunk in Chunker.Split(content, file.Size))
        {
            readBytes += chunk.Length;
            yield return ContentPart.OfChunk(chunk);
        }

        // An image must not get a mixture of two versions of a file.
        if (readBytes != file.Size || LocalFiles.StatusOf(entry.FullPath) != status)
        {
            throw new CliException(
                $"{entry.FullPath} changed while it was read: run the command again, or list the file in .dockerignore"
            );
        }
    }

    private static TransferFile Describe(ContextEntry entry, Interop.FileStatus status, uint type) =>
        new()
        {
            Path = entry.Name,
            Mode = status.Mode,
            Size = type == FileTypes.Regular ? status.Size : 0,
            ModifiedAt = status.ModifiedAtSeconds,
            User = status.User,
            Group = status.Group,
            LinkTarget =
                type == FileTypes.SymbolicLink ? LocalFiles.LinkTargetOf(new FileInfo(entry.FullPath)) ?? "" : "",
            DeviceMajor = status.DeviceMajor,
            DeviceMinor = status.DeviceMinor,
        };
}
