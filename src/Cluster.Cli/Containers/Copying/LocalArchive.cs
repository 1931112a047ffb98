using System.Formats.Tar;

namespace Cluster.Cli.Containers.Copying;

/// <summary>Packs local files into a tar archive, including hidden files, and with links kept as links.</summary>
internal static class LocalArchive
{
    private static readonly EnumerationOptions All = new() { AttributesToSkip = 0 };

    /// <param name="path">A file or directory.</param>
    /// <param name="name">Its name in the archive. "." packs only the directory's contents.</param>
    /// <param name="archive">The output stream.</param>
    /// <param name="keepsOwners">Whether owners are preserved. Otherwise root owns everything.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task WriteAsync(string path, string name, Stream archive, bool keepsOwners, CancellationToken ct)
    {
        await using TarWriter writer = new(archive, TarEntryFormat.Pax, leaveOpen: true);
        await AddAsync(writer, path, name, keepsOwners, ct);
    }

    private static async Task AddAsync(TarWriter writer, string path, string name, bool keepsOwners, CancellationToken ct)
    {
        FileInfo file = new(path);
        if (LocalFiles.LinkTargetOf(file) is { } target)
        {
            await writer.WriteEntryAsync(Entry(TarEntryType.SymbolicLink, file, name, keepsOwners, target), ct);
        }
        else if (file.Attributes.HasFlag(FileAttributes.Directory))
        {
            await writer.WriteEntryAsync(Entry(TarEntryType.Directory, file, name + "/", keepsOwners), ct);
            foreach (string inside in Directory.EnumerateFileSystemEntries(path, "*", All).Order(StringComparer.Ordinal))
                await AddAsync(writer, inside, $"{name}/{Path.GetFileName(inside)}", keepsOwners, ct);
        }
        else
        {
            await using FileStream content = Open(path);
            PaxTarEntry entry = Entry(TarEntryType.RegularFile, file, name, keepsOwners);
            entry.DataStream = content;
            await writer.WriteEntryAsync(entry, ct);
        }
    }

    private static FileStream Open(string path)
    {
        FileStream content = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (content.CanSeek) return content;
        content.Dispose();
        throw new CliException($"'{path}' is neither a file nor a directory nor a link: only these can be copied");
    }

    private static PaxTarEntry Entry(TarEntryType type, FileInfo file, string name, bool keepsOwners, string? target = null)
    {
        PaxTarEntry entry = new(type, name)
        {
            Mode = LocalFiles.ModeOf(file),
            ModificationTime = file.LastWriteTimeUtc,
        };
        if (target is not null) entry.LinkName = target;
        if (keepsOwners) (entry.Uid, entry.Gid) = LocalFiles.OwnerOf(file.FullName);
        return entry;
    }
}
