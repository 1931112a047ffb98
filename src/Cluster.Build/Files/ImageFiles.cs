using System.Formats.Tar;
using Cluster.Containers.Mounts;
using Cluster.Model.Parsing;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Build.Files;

/// <summary>
/// Reads an image's files, and works only in the mount namespace in which they are mounted. Paths are resolved inside
/// the image's root, so nothing in the image can point to a host file.
/// </summary>
/// <param name="root">The image's root directory.</param>
internal sealed class ImageFiles(SafeFileHandle root)
{
    private readonly string _mountPoint = PathOf(root);

    public ImageView View => new(Look, UserLookup.ReadFrom(root));

    /// <summary>
    /// Archives the files at these paths under the same names. For a pattern, it archives the directory in which the
    /// pattern begins.
    /// </summary>
    public void Pack(IEnumerable<string> paths, Stream archive)
    {
        using TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true);
        tar.WriteEntry(new PaxTarEntry(TarEntryType.Directory, "./")); // a pattern may match nothing
        foreach (string path in paths.Select(WithoutPattern).Distinct(StringComparer.Ordinal))
            if (Look(path) is { } place) Pack(Path.Combine(_mountPoint, place.Path), path, tar);
    }

    private ImagePlace? Look(string path)
    {
        if (path.Length == 0) path = ".";
        using SafeFileHandle? file = Interop.OpenInRoot(root, path, Interop.OpenPath);
        if (file is null) return null;
        (bool isDirectory, UnixFileMode mode, int uid, int gid) = Interop.StatusOf(file);
        return new ImagePlace(PathOf(file)[_mountPoint.Length..].TrimStart('/'), isDirectory, mode, uid, gid);
    }

    /// <summary>An image never changes, so a path that is not a link now will not be one when it is opened.</summary>
    private static void Pack(string file, string name, TarWriter tar)
    {
        FileInfo info = new(file);
        if (name.Length > 0) tar.WriteEntry(file, name);
        if (!info.Attributes.HasFlag(FileAttributes.Directory) || info.LinkTarget is not null) return;
        foreach (string next in Directory.EnumerateFileSystemEntries(file))
            Pack(next, name.Length > 0 ? $"{name}/{Path.GetFileName(next)}" : Path.GetFileName(next), tar);
    }

    private static string WithoutPattern(string path) =>
        string.Join('/', path.Split('/', StringSplitOptions.RemoveEmptyEntries).TakeWhile(static part => !PathPattern.IsIn(part)));

    private static string PathOf(SafeFileHandle file) => File.ResolveLinkTarget(Interop.PathOf(file), returnFinalTarget: false)!.FullName;
}
