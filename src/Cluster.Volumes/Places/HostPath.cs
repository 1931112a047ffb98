using System.Text;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Places;

/// <summary>Something that exists on the node, with all links resolved. The methods block on the disk.</summary>
internal sealed record HostPath(string Path, InodeStatus Status)
{
    public bool IsDirectory => (Status.Mode & TreeEntry.TypeMask) == TreeEntry.DirectoryType;

    public bool IsFile => (Status.Mode & TreeEntry.TypeMask) == TreeEntry.FileType;

    /// <summary>Returns null if nothing is at the absolute path.</summary>
    /// <param name="path">An absolute path.</param>
    /// <param name="rootDirectory">Where the path and absolute links start.</param>
    public static HostPath? Find(string path, string rootDirectory = "/")
    {
        using SafeFileHandle root = Interop.OpenDirectoryPath(rootDirectory);
        using SafeFileHandle? found = Interop.OpenInRoot(root, path, Interop.OpenPath);
        if (found is null || Interop.InodeOf(found, "") is not { } status)
        {
            return null;
        }

        return new HostPath(new FileInfo(Interop.PathOf(found)).LinkTarget!, status);
    }

    /// <summary>Whether the inner path is the outer one, or below it.</summary>
    public static bool Contains(string outer, string inner) =>
        (inner + "/").StartsWith(outer.TrimEnd('/') + "/", StringComparison.Ordinal);

    public static bool Overlap(string one, string other) => Contains(one, other) || Contains(other, one);

    /// <summary>Returns a name as <see cref="Interop.ListNames"/> gives it.</summary>
    public static string Raw(string name) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(name));

    /// <summary>Returns the mount points at and below this path.</summary>
    public List<string> FindMounts()
    {
        const int mountPointField = 4;
        IEnumerable<string> points = File.ReadLines("/proc/self/mountinfo")
            .Select(static line => Unescape(line.Split(' ')[mountPointField]));
        return [.. points.Where(point => Contains(Path, point))];
    }

    public bool IsSameInode(HostPath? other) =>
        other is not null && other.Status.FileSystem == Status.FileSystem && other.Status.Number == Status.Number;

    private static string Unescape(string field) =>
        field
            .Replace(@"\040", " ", StringComparison.Ordinal)
            .Replace(@"\011", "\t", StringComparison.Ordinal)
            .Replace(@"\012", "\n", StringComparison.Ordinal)
            .Replace(@"\134", @"\", StringComparison.Ordinal);
}
