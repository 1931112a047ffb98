using Cluster.Volumes.Checksums;
using Cluster.Volumes.Pool;

namespace Cluster.Volumes.Snapshots;

/// <summary>The snapshot of one volume, from before its <see cref="GroupCapture"/> until it is stored. The methods block on the disk.</summary>
internal sealed class SnapshotDraft : IDisposable
{
    private readonly SnapshotStore _shelf;
    private readonly HeldSnapshot? _former;
    private readonly WorkDirectory _work;

    /// <param name="volume">The volume's name.</param>
    /// <param name="root">Its directory.</param>
    /// <param name="shelf">Gets the snapshot.</param>
    /// <param name="former">The snapshot on which this one builds, or null. The draft ends the hold.</param>
    /// <param name="known">What that snapshot has seen of the live files.</param>
    /// <param name="pool">Has the shelf.</param>
    /// <param name="time">The clock.</param>
    public SnapshotDraft(
        string volume,
        string root,
        SnapshotStore shelf,
        HeldSnapshot? former,
        IReadOnlyDictionary<ulong, KnownFile> known,
        VolumePool pool,
        TimeProvider time
    )
    {
        _shelf = shelf;
        _former = former;
        try
        {
            _work = pool.Begin();
            Member = new GroupMember(
                volume,
                new TreeCapture(root, _work.Path, shelf, former?.Manifest, known, pool, time)
            );
        }
        catch
        {
            former?.Dispose();
            _work?.Dispose();
            throw;
        }
    }

    public GroupMember Member { get; }

    public Labels Labels { get; init; } = Labels.Empty;

    /// <summary>Stores the result of the capture under the name.</summary>
    public Manifest Commit(string name, DateTimeOffset at, bool addsChecksums, CancellationToken ct)
    {
        Manifest manifest = Member.ToManifest(at, Labels);
        if (addsChecksums)
        {
            manifest = manifest with
            {
                Entries = new CapturedChecksums(_shelf, _former?.Manifest, Member.Capture, _work.Path).Add(ct),
            };
        }

        _shelf.Commit(name, manifest, _work.Path);
        return manifest;
    }

    public void Dispose()
    {
        using (_work)
        using (_former)
        {
            Member.Capture.Dispose();
        }
    }
}
