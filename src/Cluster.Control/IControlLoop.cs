using System.Collections.Immutable;

namespace Cluster.Control;

/// <summary>
/// A controller for one concern of the control plane. It is synchronous and deterministic: time, ids and randomness
/// come from the context. It holds no authoritative state: its data is in the transaction, in caches that can be
/// rebuilt from a snapshot (<see cref="ControlLoopCaches"/>), or in its work queue, which holds only keys. It is
/// level-triggered, so reconciling too often is never wrong.
/// </summary>
internal interface IControlLoop
{
    /// <summary>
    /// Enqueues the keys that a change may affect. During a rebuild it is also called for every record, with no
    /// previous record.
    /// </summary>
    void OnEvent(Change change, WorkQueue queue);

    /// <summary>
    /// Says that <see cref="ReconcileContext.Load"/> has new figures of a watched service: at most once a second, and
    /// whenever a request waits for it.
    /// </summary>
    void OnLoad(ServiceId service, WorkQueue queue)
    {
    }

    /// <summary>
    /// Processes the work queue. Keys that do not fit into the budget stay queued and all others are removed, so an
    /// idle loop has an empty queue. Writes go through the context, which counts them and passes them to the other
    /// loops.
    /// </summary>
    ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context);

    /// <summary>Drops all state other than the work queue, because the store is about to be reread.</summary>
    void Reset()
    {
    }
}

/// <summary>
/// The keys that a control loop has to reconcile. It holds no data, so it can be discarded and refilled at any time.
/// The keys are sorted, because they determine the order of decisions.
/// </summary>
internal sealed class WorkQueue
{
    public SortedSet<ServiceId> Services { get; } = [];

    public SortedSet<SlotKey> Slots { get; } = [];

    public SortedSet<TaskId> Tasks { get; } = [];

    public SortedSet<NodeId> Nodes { get; } = [];

    public SortedSet<TemplateId> Templates { get; } = [];

    public SortedSet<NetworkId> Networks { get; } = [];

    public SortedSet<Model.Csi.CsiVolumeId> CsiVolumes { get; } = [];

    /// <summary>Stacks are keyed by name, since their members refer to them by name.</summary>
    public SortedSet<string> Stacks { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the loop has work that no key describes.</summary>
    public bool Other { get; set; }

    public bool IsEmpty =>
        Services.Count == 0 && Slots.Count == 0 && Tasks.Count == 0 && Nodes.Count == 0 && Templates.Count == 0 && Networks.Count == 0
        && CsiVolumes.Count == 0
        && Stacks.Count == 0 && !Other;

    public void Clear()
    {
        Services.Clear();
        Slots.Clear();
        Tasks.Clear();
        Nodes.Clear();
        Templates.Clear();
        Networks.Clear();
        CsiVolumes.Clear();
        Stacks.Clear();
        Other = false;
    }

    public static SlotKey SlotOf(TaskRecord task) => new(task.ServiceId, task.Slot);
}

/// <summary>
/// Gives a control loop its inputs for one pass: time, ids, randomness, the budget, and a way to write. Every write
/// goes to the transaction, counts against the budget, and is passed at once to the caches and loops. An instance
/// serves one pass on one thread.
/// </summary>
internal sealed class ReconcileContext : IRowWriter
{
    private readonly WorkingTransaction _transaction;
    private readonly IIdSource _ids;
    private readonly ControlLoopOptions _options;
    private readonly Action<Change> _written;
    private readonly HashSet<TaskId> _touchedTasks = [];
    private double _share = 1;
    private int _rows;
    private int _bytes;
    private int _examined;

    public ReconcileContext(WorkingTransaction transaction, IIdSource ids, Random random, ControlLoopOptions options, Action<Change> written)
    {
        (_transaction, _ids, Random, _options, _written) = (transaction, ids, random, options, written);
    }

    public ClusterTime Now => _transaction.Now;

    /// <summary>The state with the writes of this pass so far.</summary>
    public StoreView View => _transaction;

    /// <summary>What the store stamps on a record that this pass creates. A record that has it already is not copied.</summary>
    public ObjectMeta NewMeta => new(_transaction.NextVersion, _transaction.NextVersion, Now, Now);

    public Random Random { get; }

    public ControlLoopOptions Options => _options;

    /// <summary>The load that the nodes have reported to this leader.</summary>
    public Scaling.ClusterLoad Load { get; init; } = new();

    public TaskIds TaskIds { get; init; } = new();

    public TaskId NewTaskId(int replicas) => TaskIds.Next(_ids, replicas);

    public StackId NewStackId() => new(_ids.Next());

    /// <summary>
    /// Sets the share of the budget that may be used until the next call, which leaves some for the later loops of the
    /// pass.
    /// </summary>
    public void LimitTo(double share)
    {
        _share = share;
        _examined = 0;
    }

    /// <summary>
    /// Whether this many more rows fit; a loop asks before each step that must not be torn apart. The first step of a
    /// pass always fits: a service may have more ports than a pass has rows.
    /// </summary>
    public bool HasRoom(int rows) => _rows == 0
        || _rows + rows <= _options.MaxRows * _share && _bytes + rows * RowSize.Typical <= _options.MaxBytes * _share;

    /// <summary>Whether a loop may start on its next key, which writes at least this many records.</summary>
    public bool MayStart(int rows) => HasRoom(rows) && _examined <= _options.MaxExamined;

    /// <summary>Counts records that the loop has read from lists.</summary>
    public void Examined(int rows) => _examined += rows;

    public void Put(TaskRecord? before, TaskRecord after)
    {
        _transaction.Put(after);
        if (_touchedTasks.Add(after.Id)) Count(RowSize.Of(after));
        _written(new Change(Table.Tasks, before, after));
    }

    public void Delete(TaskRecord task)
    {
        _transaction.DeleteTask(task.Id);
        if (_touchedTasks.Add(task.Id)) Count(RowSize.Typical);
        _written(new Change(Table.Tasks, task, null));
    }

    /// <summary>
    /// Writes a record of any kind. Tasks have their own overload, because they are counted only once.
    /// </summary>
    public void Put<TRow>(TRow? before, TRow after) where TRow : class, IEquatable<TRow>
    {
        _transaction.Put(after);
        Count(RowSize.Of(after));
        _written(Change.Of(before, after));
    }

    /// <summary>Writes a new record.</summary>
    public void Put<TRow>(TRow created) where TRow : class, IEquatable<TRow> => Put(null, created);

    public void Delete<TRow>(TRow row) where TRow : class, IEquatable<TRow>
    {
        _transaction.Delete(row);
        Count(RowSize.Typical);
        _written(Change.Of(row, null));
    }

    /// <summary>Releases the ports and addresses of a task that has terminated or is about to be deleted.</summary>
    public void ReleaseClaims(TaskRecord task) => Allocator.TaskClaims.Release(_transaction, task, this);

    private void Count(int bytes)
    {
        _rows++;
        _bytes += bytes;
    }
}

/// <summary>
/// The result of a pass, or of one loop in it: whether more work can be done at once, when to run again, and reports on
/// work that was not done.
/// </summary>
public readonly record struct ReconcileResult(bool MoreWork, ClusterTime? NextWake, ImmutableArray<Report> Reports)
{
    internal static readonly ReconcileResult Done = new(false, null, []);

    /// <summary>Whether the later loops must wait until this one has finished its work.</summary>
    internal bool EndsRound { get; init; }

    internal static ClusterTime? Earlier(ClusterTime? a, ClusterTime? b) => a is null ? b : b is null || a <= b ? a : b;
}

/// <summary>
/// Describes an action that a loop could not or would not take, and why. Used for logs and to explain a service's
/// state.
/// </summary>
public sealed record Report(string Loop, string Subject, string Message);

/// <summary>
/// The destination for allocations made by commands and by loops. In a pass, it counts the writes and passes them to
/// the other loops.
/// </summary>
internal interface IRowWriter
{
    /// <param name="before">Null if the record is new.</param>
    void Put<TRow>(TRow? before, TRow after) where TRow : class, IEquatable<TRow>;

    void Delete<TRow>(TRow row) where TRow : class, IEquatable<TRow>;
}

/// <summary>Writes directly to the transaction, for commands and status updates.</summary>
internal readonly struct TransactionWriter(WorkingTransaction transaction) : IRowWriter
{
    public void Put<TRow>(TRow? before, TRow after) where TRow : class, IEquatable<TRow> => transaction.Put(after);

    public void Delete<TRow>(TRow row) where TRow : class, IEquatable<TRow> => transaction.Delete(row);
}
