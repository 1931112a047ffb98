using Cluster.Volumes.Snapshots;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Checksums;

/// <summary>
/// Adds the checksums to a snapshot that was just captured. It reads only content files, so the containers run again
/// by then, and of a changed file only the changed blocks.
/// </summary>
/// <param name="shelf">Has the content of <paramref name="former"/>.</param>
/// <param name="former">The held snapshot on which the capture has built, or null.</param>
/// <param name="capture">Has finished its last pass.</param>
/// <param name="work">The directory with the new content files.</param>
internal sealed class CapturedChecksums(SnapshotStore shelf, Manifest? former, TreeCapture capture, string work)
{
    private readonly Dictionary<Guid, TreeEntry> _former = (former?.Contents ?? []).ToDictionary(static file =>
        file.Content
    );

    public List<TreeEntry> Add(CancellationToken ct)
    {
        List<TreeEntry> entries = new(capture.Entries.Count);
        foreach (TreeEntry entry in capture.Entries)
        {
            entries.Add(entry.HasContent ? entry with { Checksum = ChecksumOf(entry, ct) } : entry);
        }

        return entries;
    }

    private ulong ChecksumOf(TreeEntry entry, CancellationToken ct)
    {
        TreeEntry? unchanged = _former.GetValueOrDefault(entry.Content);
        if (unchanged?.Checksum is { } known)
        {
            return known;
        }

        using SafeFileHandle file = unchanged is null
            ? Interop.OpenFile(Path.Combine(work, SnapshotStore.FileNameOf(entry.Content)))
            : shelf.Open(entry.Content);
        TreeEntry? origin = _former.GetValueOrDefault(capture.OriginOf(entry.Content));
        if (origin?.Checksum is not { } originChecksum || IsComparedInFull(origin))
        {
            ulong checksum = ContentChecksum.Of(file, ct);
            shelf.Health.MarkVerified(entry.Content);
            return checksum;
        }

        // The file may be a patched copy of its origin, so a checksum of all its bytes could cover old damage.
        using SafeFileHandle before = shelf.Open(origin.Content);
        ulong derived = ContentChecksum.Derive(file, before, originChecksum, FileRanges.Changes(file, before, ct), ct);
        if (shelf.Health.IsVerified(origin.Content))
        {
            shelf.Health.MarkVerified(entry.Content);
        }

        return derived;
    }

    /// <summary>The capture reads such an origin again, and replaces each block that differs from the live file.</summary>
    private static bool IsComparedInFull(TreeEntry origin) => origin.Size < TreeCapture.SmallestHashedFile;
}
