using System.Formats.Tar;

namespace Cluster.Cli.Containers.Copying;

/// <summary>
/// Unpacks an archive from a container below one local path, and nowhere else. Links are created after all files, so
/// that no file can be written through one.
/// </summary>
/// <param name="root">The path that the archive's first component becomes, or the directory that receives its
/// files.</param>
/// <param name="skipped">The number of leading path components to strip.</param>
/// <param name="keepsOwners">Whether numeric owners are preserved. Otherwise the caller owns everything.</param>
internal sealed class ArchiveReceiver(string root, int skipped, bool keepsOwners)
{
    private readonly List<(string Path, TarEntry Entry)> _links = [];
    private readonly List<(string Path, UnixFileMode Mode)> _directories = [];

    /// <summary>The total size of all files, in bytes.</summary>
    public long Length { get; private set; }

    public async Task UnpackAsync(Stream archive, CancellationToken ct)
    {
        if (keepsOwners && !OperatingSystem.IsLinux()) throw LocalFiles.NoOwners();
        await using TarReader reader = new(archive, leaveOpen: true);
        while (await reader.GetNextEntryAsync(copyData: false, ct) is { } entry)
        {
            if (entry.EntryType == TarEntryType.GlobalExtendedAttributes) continue;
            string path = PathOf(entry.Name);
            switch (entry.EntryType)
            {
                case TarEntryType.Directory:
                    Directory.CreateDirectory(path);
                    _directories.Add((path, entry.Mode));
                    break;
                case TarEntryType.SymbolicLink or TarEntryType.HardLink:
                    _links.Add((path, entry));
                    break;
                case TarEntryType.RegularFile or TarEntryType.V7RegularFile or TarEntryType.ContiguousFile:
                    if (new FileInfo(path).LinkTarget is not null) File.Delete(path);
                    await entry.ExtractToFileAsync(path, overwrite: true, ct);
                    Length += entry.Length;
                    break;
                default:
                    throw new CliException($"{entry.Name} is a {entry.EntryType}: only files, directories and links can be copied");
            }

            if (keepsOwners && File.Exists(path)) LocalFiles.SetOwner(path, entry.Uid, entry.Gid);
        }

        foreach ((string path, TarEntry entry) in _links) Link(path, entry);

        // Set directory modes last, because read-only directories must receive their files first.
        foreach ((string path, UnixFileMode mode) in _directories.AsEnumerable().Reverse()) LocalFiles.SetMode(path, mode);
    }

    private void Link(string path, TarEntry entry)
    {
        if (new FileInfo(path) is { } present && (present.Exists || present.LinkTarget is not null)) File.Delete(path);
        if (entry.EntryType == TarEntryType.SymbolicLink) File.CreateSymbolicLink(path, entry.LinkName);
        else File.Copy(PathOf(entry.LinkName), path);
        if (keepsOwners) LocalFiles.SetOwner(path, entry.Uid, entry.Gid);
    }

    private string PathOf(string name)
    {
        string[] parts = [.. name.Split('/').Where(static part => part is not ("" or "."))];
        if (parts.Contains("..", StringComparer.Ordinal)) throw new CliException($"'{name}' in the archive points outside the directory");

        // On Windows, a backslash or a drive could lead out of the directory too.
        if (parts.Skip(skipped).Any(static part => part.AsSpan().ContainsAny(Path.GetInvalidFileNameChars())))
            throw new CliException($"'{name}' in the archive is not a valid file name on this system");
        return parts.Length <= skipped ? root : Path.Combine(root, Path.Combine(parts[skipped..]));
    }
}
