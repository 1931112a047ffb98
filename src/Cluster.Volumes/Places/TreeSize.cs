using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Places;

/// <summary>The size of the regular files in a tree. A file with several names counts once, and other mounts do not count.</summary>
internal sealed class TreeSize
{
    private const int BlockBytes = 512;

    private readonly byte[] _buffer = new byte[64 << 10];
    private readonly HashSet<ulong> _linked = [];

    private TreeSize() { }

    public long Bytes { get; private set; }

    /// <summary>The size without holes.</summary>
    public long UsedBytes { get; private set; }

    /// <summary>Blocks on the disk, and follows no link.</summary>
    public static TreeSize Of(HostPath root, CancellationToken ct)
    {
        TreeSize size = new();
        if (root.IsDirectory)
        {
            using SafeFileHandle directory = Interop.OpenFile(root.Path + "/");
            size.AddEntries(directory, root.Status.Mount, depth: 0, ct);
        }
        else
        {
            size.AddFile(root.Status);
        }

        return size;
    }

    private void AddEntries(SafeFileHandle directory, ulong mount, int depth, CancellationToken ct)
    {
        if (depth >= Manifest.MaxDepth)
        {
            throw new IOException($"it has more than {Manifest.MaxDepth} levels of directories");
        }

        foreach (string name in Interop.ListNames(directory, _buffer))
        {
            ct.ThrowIfCancellationRequested();
            if (Interop.InodeOf(directory, name) is not { } status || status.Mount != mount)
            {
                continue;
            }

            if ((status.Mode & TreeEntry.TypeMask) != TreeEntry.DirectoryType)
            {
                AddFile(status);
                continue;
            }

            using SafeFileHandle? child = Interop.OpenEntry(
                directory,
                name,
                Interop.OpenReadOnly | Interop.OpenDirectory
            );
            if (child is not null)
            {
                AddEntries(child, mount, depth + 1, ct);
            }
        }
    }

    private void AddFile(InodeStatus status)
    {
        bool isFile = (status.Mode & TreeEntry.TypeMask) == TreeEntry.FileType;
        if (!isFile || (status.Links > 1 && !_linked.Add(status.Number)))
        {
            return;
        }

        // A small file may be stored in its inode, without a block.
        Bytes += status.Size;
        UsedBytes +=
            status.Size < VolumeSnapshots.MinSparseBytes
                ? status.Size
                : Math.Min(status.Size, status.Blocks * BlockBytes);
    }
}
