using Cluster.Volumes.Pool;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Builds the tree of a snapshot in an empty directory that nobody else uses. Each name is created anew in a directory
/// that was created here, so no link is ever followed.
/// </summary>
internal static class TreeCheckout
{
    /// <summary>Builds a tree that is only read, and so needs no preallocated space.</summary>
    public static void Build(Manifest manifest, SnapshotStore shelf, string target, CancellationToken ct) =>
        Build(manifest, shelf, target, pool: null, ct);

    /// <summary>Builds the tree of a volume, whose preallocated space comes from the pool.</summary>
    /// <returns>The regular files by inode, so that the next snapshot need not read them.</returns>
    public static Dictionary<ulong, KnownFile> Build(
        Manifest manifest, SnapshotStore shelf, string target, VolumePool? pool, CancellationToken ct) =>
        Build(manifest, target, (above, entry) => CopyContent(above, entry, shelf, pool, ct), ct);

    /// <summary>Builds a tree whose files are the content files themselves. They must belong to no snapshot.</summary>
    public static void Link(Manifest manifest, string contents, string target, CancellationToken ct)
    {
        using SafeFileHandle directory = Interop.OpenDirectoryPath(contents);
        Build(manifest, target, (above, entry) =>
        {
            Interop.CreateHardLink(directory, SnapshotStore.FileNameOf(entry.Content), above, entry.Name);
            Manifest.Require(Interop.InodeOf(above, entry.Name)?.Size == entry.Size, "a file has the wrong size");
        }, ct);
    }

    private static Dictionary<ulong, KnownFile> Build(
        Manifest manifest, string target, Action<SafeFileHandle, TreeEntry> createFile, CancellationToken ct)
    {
        Dictionary<ulong, KnownFile> known = [];
        SafeFileHandle root = Interop.OpenDirectoryPath(target);
        Stack<(SafeFileHandle Handle, TreeEntry Entry)> open = new([(root, manifest.Entries[0])]);
        try
        {
            foreach (TreeEntry entry in manifest.Entries.Skip(1))
            {
                ct.ThrowIfCancellationRequested();
                while (open.Count > entry.Depth) Close(open);
                SafeFileHandle above = open.Peek().Handle;
                if (entry.IsDirectory)
                {
                    Interop.CreateDirectory(above, entry.Name);
                    open.Push((Interop.OpenEntry(above, entry.Name, Interop.OpenPath | Interop.OpenDirectory)!, entry));
                    continue;
                }

                TreeEntry inode = entry.LinkTo == 0 ? entry : manifest.Entries[entry.LinkTo];
                if (entry.LinkTo == 0) Create(above, entry, createFile);
                else Interop.CreateHardLink(root, inode.Path, above, entry.Name);
                if (inode is { IsFile: true, LinkTo: 0 } && Interop.InodeOf(above, entry.Name) is { } status)
                    known[status.Number] = new KnownFile(inode, status.Changed, null);
            }

            while (open.Count > 0) Close(open);
            return known;
        }
        finally
        {
            foreach ((SafeFileHandle handle, _) in open) handle.Dispose();
        }
    }

    private static void CopyContent(SafeFileHandle above, TreeEntry entry, SnapshotStore shelf, VolumePool? pool, CancellationToken ct)
    {
        using SafeFileHandle content = shelf.Open(entry.Content), file = Interop.CreateFile(above, entry.Name);
        Manifest.Require(RandomAccess.GetLength(content) == entry.Size, "a file has the wrong size");
        FileRanges.Copy(content, file, ct);
        if (entry.IsAllocated && pool is not null) Preallocation.Restore(file, entry.Size, pool);
        KeptFlags.Apply(file, entry.Flags);
    }

    private static void Create(SafeFileHandle above, TreeEntry entry, Action<SafeFileHandle, TreeEntry> createFile)
    {
        if (entry.IsFile)
        {
            createFile(above, entry);
        }
        else if (entry.IsSymbolicLink)
        {
            Interop.CreateSymbolicLink(above, entry.Name, entry.Target);
        }
        else
        {
            Interop.CreateSpecialFile(above, entry.Name, entry.Mode, entry.DeviceMajor, entry.DeviceMinor);
        }

        Apply(above, entry.Name, entry);
    }

    /// <summary>A directory gets its metadata last: its entries would change its times and inherit its ACL and flags.</summary>
    private static void Close(Stack<(SafeFileHandle Handle, TreeEntry Entry)> open)
    {
        (SafeFileHandle handle, TreeEntry entry) = open.Pop();
        using (handle)
        {
            if (entry.Flags != InodeFlags.None)
            {
                using SafeFileHandle directory = Interop.OpenFile(Interop.PathOf(handle));
                KeptFlags.Apply(directory, entry.Flags);
            }

            Apply(handle, ".", entry);
        }
    }

    /// <summary>The owner comes first, because changing it clears capabilities and some bits of the mode.</summary>
    private static void Apply(SafeFileHandle above, string name, TreeEntry entry)
    {
        Interop.SetOwner(above, name, entry.Uid, entry.Gid);
        foreach ((string key, byte[] value) in entry.Attributes) Interop.SetAttribute(above, name, key, value);
        Interop.SetTimes(above, name, entry.Accessed, entry.Modified);
        if (!entry.IsSymbolicLink) Interop.SetMode(above, name, entry.Mode);
    }
}
