using Cluster.Volumes.Checksums;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Transfer;

/// <summary>
/// Checks a snapshot that arrives against the sender's checksums. Of a changed file it reads only the changed blocks,
/// unless a move needs certainty about the rest. If the sender has no checksums, it makes them from what has arrived.
/// </summary>
/// <param name="shelf">Has the content of <paramref name="common"/>.</param>
/// <param name="common">The held base of the transfer, or null.</param>
internal sealed class IncomingSnapshot(SnapshotStore shelf, Manifest? common)
{
    private readonly Dictionary<Guid, TreeEntry> _base = (common?.Contents ?? []).ToDictionary(static file =>
        file.Content
    );
    private readonly Dictionary<Guid, ulong> _checksums = [];

    /// <summary>The files that must be fetched again.</summary>
    public List<DamagedFile> Damaged { get; } = [];

    /// <summary>Checks a file that was built from the base's content <paramref name="former"/> and the changes.</summary>
    public void CheckReceived(
        TreeEntry entry,
        SafeFileHandle file,
        Guid former,
        IReadOnlyList<FileRange> changes,
        CancellationToken ct
    )
    {
        ulong? expected = entry.Checksum;
        if (shelf.Health.FaultOf(former) is { } fault)
        {
            if (expected is null)
            {
                Damaged.Add(new DamagedFile(entry, fault));
                return;
            }
        }
        else if (Derive(file, former, changes, ct) is { } derived)
        {
            expected ??= derived;
            bool needsFullCheck = shelf.Health.IsMoving && !shelf.Health.IsVerified(former);
            if (derived == expected && !needsFullCheck)
            {
                Accept(entry, derived, shelf.Health.IsVerified(former));
                return;
            }
        }

        ulong? actual = TryRead(() => ContentChecksum.Of(file, ct));
        if (actual is null || (expected is not null && actual != expected))
        {
            Damaged.Add(new DamagedFile(entry, DamagedFile.WrongChecksum));
            return;
        }

        Accept(entry, actual.Value, isVerified: true);
    }

    /// <summary>Checks the files that the base already has, and returns the manifest with all checksums.</summary>
    public Manifest Finish(Manifest manifest, CancellationToken ct)
    {
        List<TreeEntry> unsure = [];
        foreach (TreeEntry entry in manifest.Contents.Where(file => _base.ContainsKey(file.Content)))
        {
            ulong? stored = _base[entry.Content].Checksum;
            string? fault = shelf.Health.FaultOf(entry.Content);
            if (entry.Checksum is null && stored is null && fault is not null)
            {
                Damaged.Add(new DamagedFile(entry, fault));
                continue;
            }

            ulong expected = entry.Checksum ?? stored ?? ReadStored(entry, ct);
            _checksums[entry.Content] = expected;
            bool isNewChecksum = entry.Checksum is not null && entry.Checksum != stored;
            bool needsFullCheck = shelf.Health.IsMoving && !shelf.Health.IsVerified(entry.Content);
            if (fault is not null || isNewChecksum || needsFullCheck)
            {
                unsure.Add(entry with { Checksum = expected });
            }
        }

        Damaged.AddRange(new ContentCheck(shelf).Mark(unsure, ct));
        return manifest with { Entries = [.. manifest.Entries.Select(WithChecksum)] };
    }

    private TreeEntry WithChecksum(TreeEntry entry)
    {
        if (entry.Checksum is null && _checksums.TryGetValue(entry.Content, out ulong checksum))
        {
            return entry with { Checksum = checksum };
        }

        return entry;
    }

    private void Accept(TreeEntry entry, ulong checksum, bool isVerified)
    {
        _checksums[entry.Content] = checksum;
        if (isVerified)
        {
            shelf.Health.MarkVerified(entry.Content);
        }
    }

    private ulong? Derive(SafeFileHandle file, Guid former, IReadOnlyList<FileRange> changes, CancellationToken ct)
    {
        if (_base.GetValueOrDefault(former)?.Checksum is not { } formerChecksum)
        {
            return null;
        }

        using SafeFileHandle before = shelf.Open(former);
        return TryRead(() => ContentChecksum.Derive(file, before, formerChecksum, changes, ct));
    }

    private ulong ReadStored(TreeEntry entry, CancellationToken ct)
    {
        using SafeFileHandle file = shelf.Open(entry.Content);
        return ContentChecksum.Of(file, ct);
    }

    /// <summary>Returns null if the disk fails to return a block, which a repair replaces.</summary>
    private static ulong? TryRead(Func<ulong> read)
    {
        try
        {
            return read();
        }
        catch (IOException)
        {
            return null;
        }
    }
}
