using System.Collections.Immutable;
using Cluster.Store.Maps;

namespace Cluster.Store.Replication;

/// <summary>
/// The most recent committed changes, within the limits of <see cref="StoreReplicaOptions"/>. It is immutable, except
/// for <see cref="Append"/> on the owner's copy.
/// </summary>
internal struct ChangeHistory
{
    private SortedMap<ulong, ChangeBatch> _batches;
    private ulong _floor;
    private int _rows;
    private long _bytes;

    /// <summary>Creates an empty history that will cover all changes after <paramref name="version"/>.</summary>
    public static ChangeHistory StartingAt(ulong version) => new() { _floor = version };

    public readonly HistorySize Size => new(_batches.Count, _rows, _bytes);

    /// <summary>
    /// Returns this history with one more batch. The oldest batches are dropped when a limit is exceeded; the newest is
    /// always kept.
    /// </summary>
    public ChangeHistory Append(ChangeBatch batch, StoreReplicaOptions limits)
    {
        ChangeHistory next = this;
        next._batches = _batches.Freeze();
        next._batches.Set(batch.Version, batch);
        next._rows += batch.Changes.Count;
        next._bytes += batch.Bytes;
        if (!next.Size.IsWithin(limits)) next.Trim(_batches.All(), limits);
        next._batches.Freeze();
        return next;
    }

    /// <summary>
    /// Returns the version before the first retained change at or after the given time. Time grows with the version, so
    /// dropped changes matter only if the oldest retained change is at or after that time.
    /// </summary>
    public ulong Before(ClusterTime since, out bool isComplete)
    {
        ulong version = _floor;
        isComplete = _floor == 0;
        foreach (ChangeBatch batch in _batches.All())
        {
            if (batch.Time >= since) return version;
            (version, isComplete) = (batch.Version, true);
        }

        return version;
    }

    public WatchWindow After(ulong version, int maxBatches)
    {
        if (version < _floor) return new(true, []);
        if (version == ulong.MaxValue) return new(false, []);
        return new(false, [.. _batches.Range(version + 1, null).Take(maxBatches)]);
    }

    /// <summary>Drops the oldest of <paramref name="batches"/> until the rest is within the limits.</summary>
    private void Trim(MapRange<ulong, ChangeBatch> batches, StoreReplicaOptions limits)
    {
        foreach (ChangeBatch oldest in batches)
        {
            if (Size.IsWithin(limits)) break;
            _batches.Remove(oldest.Version);
            _rows -= oldest.Changes.Count;
            _bytes -= oldest.Bytes;
            _floor = oldest.Version;
        }
    }
}

/// <summary>The changes of one committed entry, ordered by table and key.</summary>
public sealed record ChangeBatch(ulong PreviousVersion, ulong Version, ClusterTime Time, string Actor, IReadOnlyList<Change> Changes)
{
    /// <summary>About the memory that its records take: the size of the entry in the log, and of secrets that it replaced or removed.</summary>
    public long Bytes { get; init; }
}

/// <summary>The size of the history that a replica keeps for watchers.</summary>
public readonly record struct HistorySize(int Batches, int Rows, long Bytes)
{
    internal bool IsWithin(StoreReplicaOptions limits) =>
        Batches <= limits.MaxHistoryBatches && Rows <= limits.MaxHistoryRows && Bytes <= limits.MaxHistoryBytes;
}

/// <summary>
/// The committed changes after a version, oldest first and each once; empty if there is nothing newer yet. If
/// <paramref name="Compacted"/> is set, the version is older than the history, and the watcher must list again and
/// continue from the list's version.
/// </summary>
public readonly record struct WatchWindow(bool Compacted, ImmutableArray<ChangeBatch> Batches);
