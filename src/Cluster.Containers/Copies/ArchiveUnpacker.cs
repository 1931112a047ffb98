using System.Formats.Tar;
using Cluster.Containers.Archives;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Copies;

/// <summary>
/// Extracts an archive into a directory below a container's root. Each file's destination is resolved separately, so
/// neither the archive nor the running container can redirect it outside with a link. Owners are the numeric ids in the
/// archive.
/// </summary>
/// <param name="root">The container's root directory.</param>
/// <param name="directory">The destination, with a leading slash. Empty means the root.</param>
internal sealed class ArchiveUnpacker(SafeFileHandle root, string directory)
{
    public async Task UnpackAsync(Stream archive, CancellationToken ct)
    {
        await using ArchiveReader reader = new(archive);
        while (await reader.NextAsync(ct) is { } entry)
        {
            if (entry.EntryType != TarEntryType.GlobalExtendedAttributes && PathOf(entry.Name) is { Length: > 0 } path)
                await UnpackAsync(entry, path, ct);
        }
    }

    private async Task UnpackAsync(TarEntry entry, string path, CancellationToken ct)
    {
        (SafeFileHandle above, string name) = Open(path);
        using (above)
        {
            if (entry.EntryType == TarEntryType.Directory)
            {
                MakeDirectory(entry, above, name, path);
                return;
            }

            string place = RootedPath.Of(above, name);
            if (Interop.Look(above, name) is { } present)
            {
                if (present.IsDirectory) throw new IOException($"cannot overwrite directory {path} with non-directory {entry.Name}");
                File.Delete(place);
            }

            switch (entry.EntryType)
            {
                case TarEntryType.RegularFile or TarEntryType.V7RegularFile or TarEntryType.ContiguousFile:
                    await WriteAsync(entry, place, ct);
                    break;
                case TarEntryType.SymbolicLink:
                    File.CreateSymbolicLink(place, entry.LinkName);
                    Interop.ChangeLinkOwner(place, entry.Uid, entry.Gid);
                    break;
                case TarEntryType.HardLink:
                    (SafeFileHandle other, string otherName) = Open(PathOf(entry.LinkName));
                    using (other) Interop.Link(RootedPath.Of(other, otherName), place);
                    break;
                default:
                    throw new IOException($"{entry.Name} is a {entry.EntryType}: only files, directories and links can be copied into a container");
            }
        }
    }

    /// <summary>An existing directory, or a link to one, is left unchanged.</summary>
    private void MakeDirectory(TarEntry entry, SafeFileHandle above, string name, string path)
    {
        using SafeFileHandle? known = RootedPath.FindDirectory(root, directory + path);
        if (known is not null) return;
        if (Interop.Look(above, name) is not null) throw new IOException($"cannot overwrite non-directory {path} with directory {entry.Name}");
        Directory.CreateDirectory(RootedPath.Of(above, name));
        using SafeFileHandle made = Interop.OpenInRoot(above, name, Interop.OpenReadOnly | Interop.OpenDirectory)
            ?? throw new IOException($"{path} was created, but does not exist");
        Own(made, entry);
    }

    private static async Task WriteAsync(TarEntry entry, string place, CancellationToken ct)
    {
        await using FileStream file = new(place, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write });
        if (entry.DataStream is { } content) await content.CopyToAsync(file, ct);
        await file.FlushAsync(ct);
        Own(file.SafeFileHandle, entry);
        File.SetLastWriteTimeUtc(file.SafeFileHandle, entry.ModificationTime.UtcDateTime);
    }

    /// <summary>Sets the owner first, because changing it clears some mode bits.</summary>
    private static void Own(SafeFileHandle file, TarEntry entry)
    {
        Interop.ChangeOwner(file, entry.Uid, entry.Gid);
        File.SetUnixFileMode(file, entry.Mode);
    }

    /// <summary>Opens a file's parent directory, creating it if needed: archives may omit directories.</summary>
    private (SafeFileHandle Above, string Name) Open(string path)
    {
        int slash = path.LastIndexOf('/');
        return (RootedPath.EnsureDirectory(root, directory + path[..slash]), path[(slash + 1)..]);
    }

    /// <summary>Returns the entry's path with a leading slash. Empty means the directory itself.</summary>
    private static string PathOf(string name)
    {
        string[] parts = [.. name.Split('/').Where(static part => part is not ("" or "."))];
        if (parts.Contains("..", StringComparer.Ordinal)) throw new IOException($"'{name}' in the archive points outside the directory");
        return string.Concat(parts.Select(static part => "/" + part));
    }
}
