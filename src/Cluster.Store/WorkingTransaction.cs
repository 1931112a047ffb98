using Cluster.Store.Kinds;
using Cluster.Store.Rows;

namespace Cluster.Store;

/// <summary>
/// Changes on top of a snapshot that are not yet visible to others. One thread owns it until it is sealed. Reads see
/// its own writes. A put stamps the record's <see cref="ObjectMeta"/> at once, ignoring the caller's value. A record
/// that is put as it was before the transaction counts as unchanged. Invalid keys and unique index violations are bugs
/// (<see cref="InvariantException"/>), since commands check first.
/// </summary>
public sealed class WorkingTransaction : StoreView
{
    private readonly StoreSnapshot _basis;

    // A mutable struct, as the tables are.
    private PerTable<TableChanges> _delta = Schema.NoChanges;
    private List<Change>? _changes;
    private StoreSnapshot? _sealed;

    public WorkingTransaction(StoreSnapshot basis, ClusterTime now)
        : this(basis, now, basis.Version + 1)
    {
    }

    internal WorkingTransaction(StoreSnapshot basis, ClusterTime now, ulong nextVersion)
        : base(basis.Version, basis.Incarnation, basis.Time)
    {
        Invariant.Check(now >= basis.Time, "cluster time does not go backwards");
        Invariant.Check(nextVersion > basis.Version, "versions grow");
        _basis = basis;
        _tables = basis.CopyTables();
        Now = now;
        NextVersion = nextVersion;
    }

    /// <summary>The version that the state gets when this transaction is committed.</summary>
    public ulong NextVersion { get; }

    /// <summary>The requester, for records that store it.</summary>
    public string Actor { get; init; } = "";

    /// <summary>The cluster time of the transaction.</summary>
    public ClusterTime Now { get; }

    /// <summary>The leader's wall clock, or none if it is unknown.</summary>
    public ClusterTime WallClock { get; init; }

    /// <summary>The time that schedules follow. It differs from <see cref="Now"/> only after a large clock correction.</summary>
    public ClusterTime ScheduleNow => Sequencing.ClusterClock.ForSchedules(Now, WallClock);

    /// <summary>Returns a cluster time that is reached no later than this time of a schedule.</summary>
    public ClusterTime WakeFor(ClusterTime scheduled)
    {
        if (ScheduleNow == Now) return scheduled;

        // Cluster time runs slow while it is ahead.
        TimeSpan left = scheduled - ScheduleNow;
        return Now + (left - left / Sequencing.ClusterClock.SlewDivisor);
    }

    public bool IsEmpty
    {
        get
        {
            foreach (TableChanges table in _delta.All) if (table.Count > 0) return false;
            return true;
        }
    }

    /// <summary>
    /// The net changes, ordered by table and key, as a copy taken at the call. A record that was created and deleted
    /// again is not included.
    /// </summary>
    public IReadOnlyList<Change> Changes => _changes ??= ListChanges();

    public Savepoint Mark()
    {
        CheckOpen();
        return new(this, _tables.Freeze(), _delta.Freeze());
    }

    /// <summary>Undoes everything since the savepoint.</summary>
    public void RollbackTo(Savepoint savepoint)
    {
        CheckOpen();
        Invariant.Check(ReferenceEquals(savepoint.Owner, this), "a savepoint belongs to its transaction");
        _tables = savepoint.Tables;
        _delta = savepoint.Delta;
        _changes = null;
    }

    /// <summary>
    /// Ends the transaction and returns the resulting state, which is the base state if the transaction is empty.
    /// </summary>
    public StoreSnapshot Seal() =>
        _sealed ??= IsEmpty ? _basis : new StoreSnapshot(NextVersion, Incarnation, Now, _tables);

    private void CheckOpen() => Invariant.Check(_sealed is null, "a sealed transaction is not written to");

    private List<Change> ListChanges()
    {
        List<Change> list = [];
        foreach (TableChanges table in _delta.All) table.AddTo(list);
        return list;
    }

    /// <summary>
    /// Creates or replaces a record of any kind. An allocation of another owner must be released (deleted) first.
    /// </summary>
    public void Put<TRow>(TRow row) where TRow : class, IEquatable<TRow> => Schema.OfRow(row).Put(this, row);

    /// <summary>Puts a task without looking up its kind, because most records are tasks.</summary>
    public void Put(TaskRecord row) => Put(TaskRows.Kind, row);

    /// <summary>
    /// Deletes the record with this record's key. Like the other delete methods, it returns whether the record existed.
    /// </summary>
    public bool Delete<TRow>(TRow row) where TRow : class, IEquatable<TRow> => Schema.OfRow(row).Delete(this, row);

    public bool DeleteNode(NodeId id) => Delete(NodeRows.Kind, id);

    public bool DeleteService(ServiceId id) => Delete(ServiceRows.Kind, id);

    public bool DeleteTemplate(TemplateId id) => Delete(TemplateRows.Kind, id);

    public bool DeleteTask(TaskId id) => Delete(TaskRows.Kind, id);

    public bool DeletePortClaim(PortClaimKey key) => Delete(PortClaimRows.Kind, key);

    public bool DeleteRestartHistory(SlotKey key) => Delete(RestartHistoryRows.Kind, key);

    public bool DeleteRequest(RequestId id) => Delete(RequestRows.Kind, id);

    internal void Put<TKey, TRow>(RowKind<TKey, TRow> kind, TRow row)
        where TKey : struct, IComparable<TKey>
        where TRow : class, IEquatable<TRow>
    {
        TableRows<TKey, TRow> rows = Changing(kind, out TableChanges<TKey, TRow> changes);
        TKey key = kind.KeyOf(row);
        if (!changes.TryGetBefore(key, out TRow? before)) before = rows.Get(key);
        row = AsStored(kind, row, before);
        rows.Put(key, row);
        changes.Note(key, before, row);
    }

    internal bool Delete<TKey, TRow>(RowKind<TKey, TRow> kind, TKey key)
        where TKey : struct, IComparable<TKey>
        where TRow : class, IEquatable<TRow>
    {
        TableRows<TKey, TRow> rows = Changing(kind, out TableChanges<TKey, TRow> changes);
        if (rows.Delete(key) is not { } deleted) return false;
        changes.Note(key, changes.TryGetBefore(key, out TRow? before) ? before : deleted, null);
        return true;
    }

    private TableRows<TKey, TRow> Changing<TKey, TRow>(RowKind<TKey, TRow> kind, out TableChanges<TKey, TRow> changes)
        where TKey : struct, IComparable<TKey>
        where TRow : class, IEquatable<TRow>
    {
        CheckOpen();
        _changes = null;
        changes = (TableChanges<TKey, TRow>)_delta.Writable(kind.Table);
        return (TableRows<TKey, TRow>)_tables.Writable(kind.Table);
    }

    /// <summary>
    /// Returns the instance from before the transaction if the new record differs only in its metadata. Otherwise
    /// returns the new record, stamped.
    /// </summary>
    private TRow AsStored<TKey, TRow>(RowKind<TKey, TRow> kind, TRow row, TRow? before)
        where TKey : struct, IComparable<TKey>
        where TRow : class, IEquatable<TRow>
    {
        if (kind.Meta is not { } meta) return before is not null && before.Equals(row) ? before : row;
        if (before is null) return meta.With(row, new(NextVersion, NextVersion, Now, Now));
        ObjectMeta last = meta.Of(before);
        if (before.Equals(meta.Of(row) == last ? row : meta.With(row, last))) return before;
        return meta.With(kind.Stamp?.Invoke(this, row, before) ?? row, last with { Version = NextVersion, UpdatedAt = Now });
    }
}

/// <summary>A point to which a <see cref="WorkingTransaction"/> can roll back. It may be used more than once.</summary>
public sealed class Savepoint
{
    internal Savepoint(WorkingTransaction owner, PerTable<TableRows> tables, PerTable<TableChanges> delta)
    {
        Owner = owner;
        Tables = tables;
        Delta = delta;
    }

    internal WorkingTransaction Owner { get; }

    internal PerTable<TableRows> Tables { get; }

    internal PerTable<TableChanges> Delta { get; }
}
