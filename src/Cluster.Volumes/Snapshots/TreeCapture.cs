using Cluster.Volumes.Pool;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Reads a live tree into a snapshot, in passes. Each pass looks at every name, but reads only the files that have
/// changed since the pass or the snapshot before. A pass during which nobody writes gives an exact picture. No link is
/// followed, whatever containers do to the tree meanwhile.
/// </summary>
internal sealed class TreeCapture : IDisposable
{
    /// <summary>
    /// A file up to this size is copied instead of shared if it keeps changing, or has a size of whole MiB. Such files
    /// are the logs of databases, where each commit would otherwise wait for a copy-on-write.
    /// </summary>
    public const long LargestBusyFile = 16 << 20;

    /// <summary>The hashes of smaller files are not worth their memory.</summary>
    public const long SmallestHashedFile = 256 << 10;

    /// <summary>The times of a file are coarse, and a write sets them before its data arrive.</summary>
    private const int UnsettledSeconds = 2;

    private const int MostBusyFiles = 256;

    private readonly SafeFileHandle _root, _work;
    private readonly SnapshotStore _shelf;
    private readonly VolumePool _pool;
    private readonly TimeProvider _time;
    private readonly ulong _mount;
    private readonly Dictionary<string, Guid> _former = new(StringComparer.Ordinal);
    private readonly Dictionary<ulong, ContentDraft> _drafts = [];
    private readonly List<SafeFileHandle> _busy = [];
    private readonly BlockHasher _hasher = new();
    private readonly byte[] _buffer = new byte[64 << 10];
    private readonly Dictionary<Guid, Guid> _origins = [];

    /// <summary>The first name of each inode with several, and its index in <see cref="Entries"/>.</summary>
    private readonly Dictionary<ulong, (int Index, ScannedEntry Scanned)> _links = [];
    private Dictionary<ulong, KnownFile> _before = [];
    private ScannedEntry? _tree;
    private int _pass;

    /// <param name="root">The tree.</param>
    /// <param name="work">The directory for new content files.</param>
    /// <param name="shelf">Has the content of <paramref name="former"/>.</param>
    /// <param name="former">A held snapshot of the volume, or null.</param>
    /// <param name="known">What the last snapshot or restore has seen of the tree's files.</param>
    /// <param name="pool">Has <paramref name="work"/> and the shelf.</param>
    /// <param name="time">The clock that the kernel also uses for the times of files.</param>
    public TreeCapture(
        string root, string work, SnapshotStore shelf, Manifest? former, IReadOnlyDictionary<ulong, KnownFile> known,
        VolumePool pool, TimeProvider time)
    {
        (_root, _work, _shelf, _time) = (Interop.OpenDirectoryPath(root), Interop.OpenDirectoryPath(work), shelf, time);
        InodeStatus top = Interop.InodeOf(_root, "")!.Value;
        (_mount, _pool) = (top.Mount, pool);
        SharesBlocks = pool.CanShare && top.FileSystem == Interop.InodeOf(_work, "")!.Value.FileSystem;
        foreach (TreeEntry file in (former?.Files ?? []).Where(file => !shelf.Health.IsDamaged(file.Content)))
            _former[file.Path] = file.Content;
        HashSet<Guid> held = [.. _former.Values];
        Known = known.Where(file => held.Contains(file.Value.Entry.Content)).ToDictionary();
    }

    public bool SharesBlocks { get; }

    /// <summary>If set, this raw name is the only entry of the root that is read.</summary>
    public string? OnlyName { get; init; }

    /// <summary>The result of the last pass.</summary>
    public List<TreeEntry> Entries { get; } = [];

    /// <summary>The regular files of the last pass, by inode.</summary>
    public Dictionary<ulong, KnownFile> Known { get; private set; }

    public void Pass(Writers writers, CancellationToken ct)
    {
        // The collections are reused, because large new ones would start a garbage collection during the pause.
        Dictionary<ulong, KnownFile> outdated = _before;
        _before = Known;
        Known = outdated;
        Known.Clear();
        Known.EnsureCapacity(_before.Count);
        Entries.Clear();
        _links.Clear();
        _pass++;
        CloseBusy();
        if (writers == Writers.Frozen && _tree is not null) ChangeScan.Confirm(_root, _tree, _pass, ct);
        _tree = Visit(_root, new TreeEntry(0, ".", "."), _tree, writers, ct);
    }

    /// <summary>Returns the content of the former snapshot from which new content was made, or empty.</summary>
    public Guid OriginOf(Guid content) => _origins.GetValueOrDefault(content);

    /// <summary>
    /// Writes what has changed in the busy files since the last pass, so that a frozen pass waits less for the disk.
    /// </summary>
    public void Flush()
    {
        foreach (SafeFileHandle file in _busy) LostWritesException.WriteBack(file);
    }

    public void Dispose()
    {
        CloseBusy();
        _root.Dispose();
        _work.Dispose();
        _hasher.Dispose();
    }

    private void CloseBusy()
    {
        foreach (SafeFileHandle file in _busy) file.Dispose();
        _busy.Clear();
    }

    /// <summary>Returns null if the entry has vanished or was replaced, which the next pass sees.</summary>
    private ScannedEntry? Visit(
        SafeFileHandle above, TreeEntry place, ScannedEntry? previous, Writers writers, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        if (Interop.InodeOf(above, place.Name) is not { } status) return null;
        if ((status.Mode & TreeEntry.TypeMask) == TreeEntry.DirectoryType) return VisitDirectory(above, place, previous, writers, ct);
        if (previous is not null && previous.Stamp.Matches(status)) return Add(previous);
        if (status.Links > 1 && _links.TryGetValue(status.Number, out (int Index, ScannedEntry Scanned) first))
            return Add(first.Scanned with { Entry = At(place, first.Scanned.Entry), ConfirmedIn = 0 });
        return Read(above, place, status, writers, ct) is { } scanned ? Add(scanned) : null;
    }

    /// <summary>Adds an entry and its subtree to the result of the pass, without a system call.</summary>
    private ScannedEntry Add(ScannedEntry scanned)
    {
        TreeEntry entry = scanned.Entry;
        ulong inode = scanned.Stamp.Number;
        bool hasSeveralNames = scanned.Stamp.Links > 1 && !entry.IsDirectory;
        if (hasSeveralNames && !_links.TryAdd(inode, (Entries.Count, scanned)))
        {
            int first = _links[inode].Index;
            Entries.Add(new TreeEntry(entry.Depth, entry.Name, entry.Path) { LinkTo = first, Mode = Entries[first].Mode });
            return scanned;
        }

        Entries.Add(entry);
        if (scanned.File is { } file) Known[inode] = file;
        foreach (ScannedEntry child in scanned.Children) Add(child);
        return scanned;
    }

    private ScannedEntry? VisitDirectory(
        SafeFileHandle above, TreeEntry place, ScannedEntry? previous, Writers writers, CancellationToken ct)
    {
        if (place.Depth >= Manifest.MaxDepth)
            throw new IOException($"it has more than {Manifest.MaxDepth} levels of directories");
        long now = _time.GetUtcNow().ToUnixTimeSeconds();
        using SafeFileHandle? directory =
            Interop.OpenEntry(above, place.Name, Interop.OpenReadOnly | Interop.OpenDirectory);
        if (directory is null || Interop.InodeOf(directory, "") is not { } status) return null;
        TreeEntry entry = Describe(place, status, Interop.AttributesOf(directory, ".", _buffer));
        if (status.Mount != _mount) return Add(new ScannedEntry(entry, InodeStamp.Of(status, isSettled: false))); // not part of the volume

        entry = entry with { Flags = KeptFlags.Of(directory) };
        Entries.Add(entry);
        ScannedEntry[] before = previous?.Children ?? [];
        List<string> names = previous is not null && previous.Stamp.Matches(status)
            ? [.. before.Select(static child => child.Entry.Name)]
            : ListNames(directory, place);
        ScannedEntry[] children = VisitChildren(directory, place, names, before, writers, ct);

        // The next pass takes the names from the children, so these must be complete.
        bool isSettled = IsSettled(status, now, writers) && children.Length == names.Count;
        return new ScannedEntry(entry, InodeStamp.Of(status, isSettled))
        {
            Children = children,
            Count = 1 + children.Sum(static child => child.Count),
        };
    }

    private List<string> ListNames(SafeFileHandle directory, TreeEntry place) =>
        place.Depth == 0 && OnlyName is { } name ? [name] : Interop.ListNames(directory, _buffer);

    /// <summary>The names and the children of the pass before are both in ordinal order.</summary>
    private ScannedEntry[] VisitChildren(
        SafeFileHandle directory, TreeEntry place, List<string> names, ScannedEntry[] before, Writers writers, CancellationToken ct)
    {
        List<ScannedEntry> children = new(names.Count);
        int next = 0;
        foreach (string name in names)
        {
            while (next < before.Length && string.CompareOrdinal(before[next].Entry.Name, name) < 0) next++;
            ScannedEntry? previous = next < before.Length && before[next].Entry.Name == name ? before[next] : null;
            ScannedEntry? child = previous is not null && previous.ConfirmedIn == _pass
                ? Add(previous)
                : Visit(directory, new TreeEntry(place.Depth + 1, name, $"{place.Path}/{name}"), previous, writers, ct);
            if (child is not null) children.Add(child);
        }

        return [.. children];
    }

    private ScannedEntry? Read(
        SafeFileHandle above, TreeEntry place, InodeStatus seen, Writers writers, CancellationToken ct)
    {
        if (_before.GetValueOrDefault(seen.Number) is { } same && same.Matches(seen))
            return new ScannedEntry(At(place, same.Entry), InodeStamp.Of(seen, isSettled: true)) { File = same };

        long now = _time.GetUtcNow().ToUnixTimeSeconds();

        // Opened as a path first, because opening a device or a pipe has effects.
        using SafeFileHandle? path = Interop.OpenEntry(above, place.Name, Interop.OpenPath);
        if (path is null || Interop.InodeOf(path, "") is not { } status || status.Number != seen.Number) return null;
        TreeEntry entry = Describe(place, status, Interop.AttributesOf(above, place.Name, _buffer));
        bool isSettled = IsSettled(status, now, writers);
        InodeStamp stamp = InodeStamp.Of(status, isSettled);
        if (entry.IsSymbolicLink) return new ScannedEntry(entry with { Target = Interop.TargetOf(path, _buffer) }, stamp);
        if (!entry.IsFile) return entry.IsDirectory ? null : new ScannedEntry(entry, stamp);

        using SafeFileHandle live = Interop.OpenFile(Interop.PathOf(path));
        ContentDraft draft = DraftOf(entry, status);
        if (writers == Writers.Running && (isSettled || draft.SharesBlocks)) LostWritesException.WriteBack(live);
        if (writers == Writers.Running && !isSettled && draft.SharesBlocks && _busy.Count < MostBusyFiles)
            _busy.Add(Interop.OpenFile(Interop.PathOf(path)));
        draft.Update(live, status.Size, _hasher, isLast: writers != Writers.Running, ct);
        if (draft.Content != draft.Origin) _origins[draft.Content] = draft.Origin;
        entry = entry with
        {
            Size = status.Size,
            Content = draft.Content,
            Flags = KeptFlags.Of(live),
            IsAllocated = Preallocation.IsComplete(status),
        };
        KnownFile known = new(entry, isSettled ? status.Changed : null, status.Size < SmallestHashedFile ? null : draft.Hashes);
        return new ScannedEntry(entry, stamp) { File = known };
    }

    /// <param name="now">The time before the status was read.</param>
    private static bool IsSettled(InodeStatus status, long now, Writers writers) =>
        writers != Writers.Frozen && now - status.Changed.Seconds >= UnsettledSeconds;

    private static TreeEntry At(TreeEntry place, TreeEntry inode) => inode with { Depth = place.Depth, Name = place.Name, Path = place.Path };

    private ContentDraft DraftOf(TreeEntry entry, InodeStatus status)
    {
        // A file that was moved during a pass can be met twice, and a draft has only one state.
        if (_drafts.TryGetValue(status.Number, out ContentDraft? draft) && !Known.ContainsKey(status.Number))
            return draft;
        KnownFile? known = draft is null ? _before.GetValueOrDefault(status.Number) : null;
        Guid former = known?.Entry.Content ?? _former.GetValueOrDefault(entry.Path);
        bool isLikeLog = former != Guid.Empty || status.Size % FileRanges.ChunkBytes == 0;
        bool clonesWhole = SharesBlocks && _pool.IsReserveLent && status.Size <= LargestBusyFile;
        bool shares = clonesWhole || (SharesBlocks && status.Size > (isLikeLog ? LargestBusyFile : SharedFile.Alignment));
        if (!shares && former == Guid.Empty && status.Size > FileRanges.ChunkBytes)
            _pool.RequireRoom(status.Blocks * 512);
        return _drafts[status.Number] = new ContentDraft(_work, _shelf, entry.Path, former, known?.Hashes, shares)
        {
            ClonesWhole = clonesWhole,
        };
    }

    private static TreeEntry Describe(TreeEntry place, InodeStatus status, List<(string Name, byte[] Value)> attributes)
    {
        // XFS shows each ACL a second time in its own format, and SELinux labels belong to a machine.
        attributes.RemoveAll(static attribute =>
            attribute.Name.StartsWith("trusted.SGI_ACL_", StringComparison.Ordinal)
                || attribute.Name == "security.selinux");
        return place with
        {
            Mode = status.Mode,
            Uid = status.Uid,
            Gid = status.Gid,
            DeviceMajor = status.DeviceMajor,
            DeviceMinor = status.DeviceMinor,
            Accessed = status.Accessed,
            Modified = status.Modified,
            Attributes = attributes,
        };
    }
}

/// <summary>The state of the containers that use a tree during a pass.</summary>
internal enum Writers
{
    None,
    Running,
    Frozen,
}

/// <summary>A live file as it was last seen, and the content that it had then.</summary>
/// <param name="Changed">The inode's change time. Null if the file can have changed without getting another.</param>
internal sealed record KnownFile(TreeEntry Entry, FileTime? Changed, BlockHashes? Hashes)
{
    public bool Matches(InodeStatus status) => Changed == status.Changed && Entry.Modified == status.Modified
        && Entry.Size == status.Size && Entry.Mode == status.Mode;
}
