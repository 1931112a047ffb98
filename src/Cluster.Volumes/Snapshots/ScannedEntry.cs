namespace Cluster.Volumes.Snapshots;

/// <summary>What a pass has seen of one name in a live tree, so that the next pass can skip it.</summary>
/// <param name="Entry">The result, with all metadata also for a hard link.</param>
/// <param name="Stamp">The state of the inode before it was read.</param>
internal sealed record ScannedEntry(TreeEntry Entry, InodeStamp Stamp)
{
    /// <summary>Null unless the entry is a regular file.</summary>
    public KnownFile? File { get; init; }

    /// <summary>The entries of a directory, in the ordinal order of their names.</summary>
    public ScannedEntry[] Children { get; init; } = [];

    /// <summary>The number of entries in the subtree, including this one.</summary>
    public int Count { get; init; } = 1;

    /// <summary>The pass for which <see cref="ChangeScan"/> has found the whole subtree unchanged.</summary>
    public int ConfirmedIn { get; set; }
}

/// <summary>The fields of an inode that show whether it has changed.</summary>
/// <param name="IsSettled">False if the inode can have changed without getting another change time.</param>
internal readonly record struct InodeStamp(
    ulong Mount,
    ulong Number,
    FileTime Changed,
    FileTime Modified,
    long Size,
    uint Links,
    ushort Mode,
    bool IsSettled
)
{
    public static InodeStamp Of(in InodeStatus status, bool isSettled) =>
        new(
            status.Mount,
            status.Number,
            status.Changed,
            status.Modified,
            status.Size,
            status.Links,
            status.Mode,
            isSettled
        );

    /// <summary>Whether the inode is certainly unchanged. For a directory, that includes its names.</summary>
    public bool Matches(in InodeStatus status) => this == Of(status, isSettled: true);

    public bool IsSameInode(in InodeStatus status) => Mount == status.Mount && Number == status.Number;
}
