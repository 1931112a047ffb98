using Cluster.Api.Codec;
using Cluster.Store.Kinds;
using Cluster.Store.Rows;

namespace Cluster.Store.Replication;

/// <summary>
/// One member's copy of the committed state. Entries are applied on one thread, in log order. All public reads are safe
/// on any thread and see a consistent pair of state and history. Replicas that have applied the same entries are equal.
/// </summary>
public sealed class StoreReplica
{
    private readonly StoreReplicaOptions _options;
    private volatile ReplicaState _state;

    public StoreReplica(StoreReplicaOptions options)
        : this(options, StoreSnapshot.Empty)
    {
    }

    public StoreReplica(StoreReplicaOptions options, StoreSnapshot start)
    {
        _options = options;
        _state = new(start, ChangeHistory.StartingAt(start.Version));
    }

    /// <summary>The newest committed state.</summary>
    public StoreSnapshot Committed => _state.Snapshot;

    /// <summary>
    /// Returns the committed changes after the version; <see cref="WatchWindow"/> says how to continue.
    /// </summary>
    public WatchWindow WatchFrom(ulong afterVersion) => _state.After(afterVersion, _options.MaxWindowBatches);

    /// <summary>
    /// Returns the version after which the retained changes are those since the given time.
    /// <paramref name="isComplete"/> is true if none of them was dropped.
    /// </summary>
    public ulong VersionBefore(ClusterTime since, out bool isComplete) => _state.Before(since, out isComplete);

    /// <summary>The size of the history kept for watchers.</summary>
    public HistorySize History => _state.History;

    /// <summary>
    /// Applies a committed entry, or rejects it if it is not based on the last applied one. Empty data changes nothing.
    /// </summary>
    /// <exception cref="CodecException">A newer version wrote the entry, and this member cannot continue.</exception>
    public ApplyResult Apply(ReadOnlyMemory<byte> data)
    {
        if (data.IsEmpty) return ApplyResult.Skipped;
        StoreEntry entry = EntryCodec.Decode(data.Span);
        StoreSnapshot last = Committed;
        if (entry.PreviousVersion != last.Version || entry.Version <= last.Version || entry.Incarnation < last.Incarnation)
            return ApplyResult.Skipped;

        PerTable<TableRows> tables = last.CopyTables();
        List<Change> changes = EntryRows.Apply(ref tables, entry.Puts, entry.Deletes);
        ChangeOrder.Sort(changes);
        return Advance(new StoreSnapshot(entry.Version, entry.Incarnation, entry.Time, tables), entry.Actor, changes, data.Length);
    }

    /// <summary>Replaces the state with a snapshot. Watchers of older versions have to list again.</summary>
    public void Restore(StoreSnapshot snapshot) => _state = new(snapshot, ChangeHistory.StartingAt(snapshot.Version));

    /// <summary>
    /// Adopts a state that was built on this member and is now committed, instead of decoding its entry again.
    /// </summary>
    internal ApplyResult Adopt(StoreSnapshot sealedState, ulong previousVersion, string actor, IReadOnlyList<Change> changes, int entryBytes)
    {
        Invariant.Check(previousVersion == Committed.Version, "a sealed transaction follows the last committed one");
        return Advance(sealedState, actor, changes, entryBytes);
    }

    private ApplyResult Advance(StoreSnapshot next, string actor, IReadOnlyList<Change> changes, int entryBytes)
    {
        Invariant.Check(next.Time >= Committed.Time, "cluster time does not go backwards");
        long formerBytes = changes.Sum(static change => change.Before is SecretRecord secret ? secret.Content.Length : 0L);
        ChangeBatch batch = new(Committed.Version, next.Version, next.Time, actor, changes) { Bytes = entryBytes + formerBytes };
        _state = _state.Append(next, batch, _options);
        return new(batch);
    }

    /// <summary>A state and the history that leads to it, which are always replaced together.</summary>
    private sealed class ReplicaState(StoreSnapshot snapshot, ChangeHistory history)
    {
        private ChangeHistory _history = history;

        public StoreSnapshot Snapshot => snapshot;

        public HistorySize History => _history.Size;

        public WatchWindow After(ulong version, int maxBatches) => _history.After(version, maxBatches);

        public ulong Before(ClusterTime since, out bool isComplete) => _history.Before(since, out isComplete);

        public ReplicaState Append(StoreSnapshot next, ChangeBatch batch, StoreReplicaOptions options) =>
            new(next, _history.Append(batch, options));
    }
}

/// <summary>
/// The result of applying a committed entry. <see cref="Batch"/> is null if the entry was empty (a leader's first
/// entry), or was rejected because its predecessor is not the last applied entry. Every replica rejects the same
/// entries.
/// </summary>
public readonly record struct ApplyResult(ChangeBatch? Batch)
{
    public static readonly ApplyResult Skipped;

    public bool Applied => Batch is not null;
}

/// <summary>Limits on the history that a replica keeps for watchers. The first limit reached applies.</summary>
public sealed record StoreReplicaOptions
{
    public int MaxHistoryBatches { get; init; } = 10_000;

    /// <summary>
    /// The maximum number of changed records. Each may retain the old and new record, about half a KiB of memory.
    /// </summary>
    public int MaxHistoryRows { get; init; } = 20_000;

    /// <summary>The maximum total size of the batches, since some records, such as secrets, are large.</summary>
    public long MaxHistoryBytes { get; init; } = 8L << 20;

    /// <summary>The maximum number of batches in one response to a watcher.</summary>
    public int MaxWindowBatches { get; init; } = 256;
}

/// <summary>The order of net changes: by table, then key.</summary>
internal static class ChangeOrder
{
    /// <summary>The changes of an entry without deletes are in order already.</summary>
    public static void Sort(List<Change> changes)
    {
        int next = 1;
        while (next < changes.Count && Compare(changes[next - 1], changes[next]) < 0) next++;
        if (next < changes.Count) changes.Sort(Compare);
    }

    public static int Compare(Change a, Change b)
    {
        int order = ((int)a.Table).CompareTo((int)b.Table);
        return order == 0 ? Schema.Of(a.Table).Compare(a.Row, b.Row) : order;
    }
}
