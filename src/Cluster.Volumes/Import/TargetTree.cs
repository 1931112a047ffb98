using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Import;

/// <summary>Reads the tree of a volume without following links. Each character of a path stands for one byte.</summary>
internal static class TargetTree
{
    private const int BufferBytes = 64 << 10;

    /// <summary>Returns the root, whose path is empty, and everything below it.</summary>
    public static IEnumerable<TargetEntry> Walk(string root, CancellationToken ct)
    {
        byte[] buffer = new byte[BufferBytes];
        using SafeFileHandle top = Interop.OpenDirectoryPath(root);
        yield return new TargetEntry(top, ".", "", Interop.InodeOf(top, "")!.Value);
        Stack<string> pending = new([""]);
        while (pending.TryPop(out string? path))
        {
            using SafeFileHandle? directory = OpenDirectory(root, path);
            if (directory is null)
            {
                continue;
            }

            foreach (string name in Interop.ListNames(directory, buffer))
            {
                ct.ThrowIfCancellationRequested();
                if (Interop.InodeOf(directory, name) is not { } status)
                {
                    continue;
                }

                TargetEntry entry = new(directory, name, Path.Join(path, name), status);
                yield return entry;
                if (entry.IsDirectory)
                {
                    pending.Push(entry.Path);
                }
            }
        }
    }

    /// <summary>Returns null unless each part of the relative path is a directory in the one before.</summary>
    public static SafeFileHandle? OpenDirectory(string root, string path)
    {
        SafeFileHandle? directory = Interop.OpenFile(root);
        foreach (string name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            using SafeFileHandle? above = directory;
            if (above is null || !Manifest.IsName(name))
            {
                return null;
            }

            directory = Interop.OpenEntry(above, name, Interop.OpenReadOnly | Interop.OpenDirectory);
        }

        return directory;
    }
}

/// <summary>An entry of a walk. Its directory is open only until the walk continues.</summary>
internal sealed record TargetEntry(SafeFileHandle Directory, string Name, string Path, InodeStatus Status)
{
    public bool IsDirectory => (Status.Mode & TreeEntry.TypeMask) == TreeEntry.DirectoryType;

    public bool IsFile => (Status.Mode & TreeEntry.TypeMask) == TreeEntry.FileType;

    public DateTimeOffset ChangedAt =>
        DateTimeOffset
            .FromUnixTimeSeconds(Status.Changed.Seconds)
            .AddTicks(Status.Changed.Nanoseconds / TimeSpan.NanosecondsPerTick);
}
