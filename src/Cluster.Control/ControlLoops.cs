using System.Collections.Immutable;
using Cluster.Control.Allocator;
using Cluster.Control.CertificateAuthority;
using Cluster.Control.Csi;
using Cluster.Control.Membership;
using Cluster.Control.Orchestrator;
using Cluster.Control.Releases;
using Cluster.Control.Routes;
using Cluster.Control.Scaling;
using Cluster.Control.Scheduler;
using Cluster.Control.Volumes;

namespace Cluster.Control;

/// <summary>
/// Turns the desired state into tasks. Runs the control loops in a fixed order on one working transaction, each seeing
/// the writes of the earlier ones, until no work is left or the budget runs out. One owner calls it on one thread, and
/// it has no clock. The owner must call <see cref="OnEvent"/> for every sequenced transaction, in order;
/// <see cref="Run"/> with a transaction on the newest state; and <see cref="Rebuild"/> when leadership begins or
/// speculative state was dropped. An instance rebuilds itself when the versions show that it missed a transaction or
/// that one of its passes was not sequenced.
/// </summary>
public sealed class ControlLoops
{
    private const int MaxRounds = 4;

    private readonly ControlLoopOptions _options;
    private readonly ControlLoopCaches _caches = new();
    private readonly ClusterLoad _load = new();
    private readonly ScalingLoop _scaling = new();
    private readonly ChangeBacklog _backlog = new();
    private readonly TaskIds _taskIds = new();
    private readonly LoopState[] _loops;
    private bool _built;
    private ulong _version;
    private ClusterTime _nextFullPass;
    private bool _fullPassWanted;
    private TaskId? _sweepAfter;
    private ClusterTime? _nextWake;

    public ControlLoops(ControlLoopOptions? options = null)
    {
        _options = options ?? new ControlLoopOptions();
        _loops =
        [
            new(new FeatureLevelLoop(), 0.1),
            new(new Encryption.EncryptionLoop(), 0.15),
            new(new NodeNameLoop(), 0.2),
            new(new Teams.PersonalTeamLoop(), 0.21),
            new(new Teams.ShortNameLoop(), 0.215),
            new(new BackupJobLoop(), 0.22),
            new(new OneOffs.OneOffLoop(), 0.23),
            new(new DependencyGateLoop(), 0.24),
            new(new JobScheduleLoop(_caches), 0.25),
            new(_scaling, 0.28),
            new(new VolumeClaimLoop(), 0.3),
            new(new VolumeIdentityLoop(), 0.35),
            new(new Volumes.VolumeLoop(_caches), 0.4),
            new(new ServiceOrchestrator(_caches), 0.5),
            new(new Updater(_caches), 0.6),
            new(new StuckTaskLoop(), 0.65),
            new(new UnhealthyTaskLoop(), 0.67),
            new(new RestartSupervisor(_caches), 0.7),
            new(new StandInLoop(), 0.71),
            new(new RebalanceLoop(), 0.72),
            new(new ConstraintEnforcementLoop(), 0.75),
            new(new DrainLoop(), 0.8),
            new(new CsiUserLoop(), 0.82),
            new(new SlotAddressLoop(), 0.83),
            new(new TaskAddressLoop(_caches.Load), 0.85),
            new(new RouteAddressLoop(), 0.9),
            new(new SchedulerLoop(_caches), 0.95),
            new(new CsiVolumeLoop(), 0.97),
            new(new TaskReaper(_caches), 1.0),
            new(new Members.MemberStatusLoop(), 1.0),
            new(new SecretRevisionLoop(), 1.0),
            new(new Clones.CloneExpiryLoop(), 1.0),
            new(new StackPresenceLoop(), 1.0),
            new(new StackLoop(), 1.0),
            new(new FirstResponseLoop(), 1.0),
            new(new StackReleaseLoop(), 1.0),
            new(new RootRotationLoop(), 1.0),
            new(new Alerts.AlertLoop(), 1.0),
        ];
    }

    /// <summary>Whether <see cref="Run"/> has work to do before the wake-up time that the last pass returned.</summary>
    public bool HasWork => !IsBuilt || _fullPassWanted || _sweepAfter is not null || _loops.Any(static l => !l.Queue.IsEmpty);

    /// <summary>
    /// Whether the caches describe the state at <see cref="Version"/>. If not, the next passes rebuild them.
    /// </summary>
    public bool IsBuilt => _built && _backlog.IsEmpty;

    /// <summary>The version of the state that the caches describe.</summary>
    public ulong Version => _version;

    /// <summary>
    /// The number of cache rebuilds. More than one per leadership means that the loops missed transactions.
    /// </summary>
    public int Rebuilds { get; private set; }

    /// <summary>
    /// Discards all cached state and rereads the store, treating every record as changed. A large store is read in the
    /// following passes, which decide nothing until then, so that a new leader can answer commands meanwhile.
    /// </summary>
    /// <param name="view">Must not change afterwards.</param>
    public void Rebuild(StoreView view)
    {
        Clear();

        // Table order puts templates before tasks, which take their reservations from them.
        _backlog.Add(from table in StoreView.Tables from row in view.RowsOf(table) select new Change(table, null, row));
        _backlog.Take(_options.RebuildRows, Written);
        (_built, _version, _fullPassWanted, _sweepAfter, _nextWake, _nextFullPass) = (true, view.Version, false, null, null, ClusterTime.Zero);
        Rebuilds++;
    }

    /// <summary>Frees the caches of a manager that no longer leads.</summary>
    public void Clear()
    {
        _built = false;
        _backlog.Clear();
        _caches.Clear();
        _load.Clear();
        foreach (LoopState loop in _loops)
        {
            loop.Queue.Clear();
            loop.Loop.Reset();
        }
    }

    /// <summary>
    /// Applies the net changes of the transaction that led from <paramref name="previousVersion"/> to
    /// <paramref name="version"/>. The loops' own passes are recognized by their version and skipped.
    /// </summary>
    public void OnEvent(ulong previousVersion, ulong version, IReadOnlyList<Change> changes)
    {
        if (!_built || version <= _version) return;
        if (previousVersion != _version)
        {
            _built = false;
            return;
        }

        // A task's reservations come from its template, so templates are added before tasks and deleted after them.
        _backlog.Add(changes.Where(static change => change.Table == Table.Templates && change.After is not null));
        _backlog.Add(changes.Where(static change => change.Table != Table.Templates));
        _backlog.Add(changes.Where(static change => change.Table == Table.Templates && change.After is null));

        // It takes more than it has added, so that no flood of changes keeps a rebuild from ending.
        _backlog.Take(changes.Count + 1, Written);
        _version = version;
    }

    /// <summary>Takes a node's report on load. <paramref name="view"/> is the newest state.</summary>
    public void TakeLoad(StoreView view, NodeId node, Model.Scaling.LoadReport report, ClusterTime now)
    {
        if (!_backlog.IsEmpty) return;
        foreach (ServiceId service in _load.Take(view, node, report, now))
            foreach (LoopState loop in _loops) loop.Loop.OnLoad(service, loop.Queue);
    }

    /// <summary>Says why a service with a range of replicas has its count.</summary>
    public ScalingExplanation ExplainScaling(StoreView view, ServiceRecord service, ClusterTime now, ClusterTime? scheduleNow = null) =>
        _scaling.Explain(view, service, _load, now, scheduleNow ?? now);

    /// <summary>
    /// Runs one pass. All decisions use the transaction's time. The result says whether to run again at once (the
    /// budget ran out) and the latest time to run again if nothing changes.
    /// </summary>
    public ReconcileResult Run(WorkingTransaction transaction, IIdSource ids, Random random)
    {
        if (!_built || transaction.Version != _version) Rebuild(transaction);
        else _backlog.Take(_options.RebuildRows, Written);
        if (!IsBuilt) return new(true, null, []);
        ClusterTime now = transaction.Now;
        if (_nextFullPass.IsNone) _nextFullPass = now + _options.FullPassPeriod;
        bool fullPassDue = _fullPassWanted || now >= _nextFullPass;
        if (!HasWork && !fullPassDue && (_nextWake is not { } wake || now < wake))
            return new(false, ReconcileResult.Earlier(_nextWake, _nextFullPass), []);

        if (fullPassDue) BeginFullPass(transaction, now);
        if (_sweepAfter is { } after) Sweep(transaction, after);

        ReconcileContext context = new(transaction, ids, random, _options, Written) { Load = _load, TaskIds = _taskIds };
        ImmutableArray<Report>.Builder reports = ImmutableArray.CreateBuilder<Report>();
        _nextWake = null;
        for (int round = 0; round < MaxRounds; round++)
        {
            ClusterTime? roundWake = null;
            foreach (LoopState loop in _loops)
            {
                context.LimitTo(loop.Share);
                ReconcileResult decision = loop.Loop.Reconcile(transaction, loop.Queue, context);
                roundWake = ReconcileResult.Earlier(roundWake, decision.NextWake);
                reports.AddRange(decision.Reports);
                if (decision.EndsRound) break;
            }

            _nextWake = roundWake;
            if (_loops.All(static l => l.Queue.IsEmpty) || !context.HasRoom(1)) break;
        }

        if (!transaction.IsEmpty) _version = transaction.NextVersion;
        return new(HasWork, ReconcileResult.Earlier(_nextWake, _nextFullPass), reports.ToImmutable());
    }

    /// <summary>
    /// Returns the content of all caches as sorted text. It equals that of loops rebuilt from the same state.
    /// </summary>
    public string CacheFingerprint() => _caches.Fingerprint();

    /// <summary>Starts a resync. Tasks are enqueued in batches, and everything else at once.</summary>
    private void BeginFullPass(StoreView view, ClusterTime now)
    {
        _fullPassWanted = false;
        _nextFullPass = now + _options.FullPassPeriod;
        foreach (Table table in StoreView.Tables)
        {
            if (IsMarkedAtOnce(table)) foreach (object row in view.RowsOf(table)) Mark(new Change(table, null, row));
        }

        _sweepAfter = default(TaskId);
    }

    /// <summary>There may be as many claims as tasks, and nothing waits for a claim that exists.</summary>
    private static bool IsMarkedAtOnce(Table table) => table is not (Table.Tasks or Table.PortClaims or Table.AddressClaims or Table.Requests
        or Table.Identities or Table.AuditEntries);

    private void Sweep(StoreView view, TaskId after)
    {
        int seen = 0;
        foreach (TaskRecord task in view.TasksAfter(after))
        {
            if (seen++ == _options.FullPassTasks) return;
            Mark(new Change(Table.Tasks, null, task));
            _sweepAfter = task.Id;
        }

        _sweepAfter = null;
    }

    private void Written(Change change)
    {
        _caches.Apply(change);
        _load.Apply(change);
        Mark(change);

        // Settings such as the history limit also apply to existing objects.
        if (change is { Before: ClusterRecord before, After: ClusterRecord after } && before.Spec != after.Spec) _fullPassWanted = true;
    }

    private void Mark(Change change)
    {
        foreach (LoopState loop in _loops) loop.Loop.OnEvent(change, loop.Queue);
    }

    /// <summary>
    /// A loop with its work queue, and the cumulative share of the budget that may be used by the time it has run.
    /// </summary>
    private sealed record LoopState(IControlLoop Loop, double Share)
    {
        public WorkQueue Queue { get; } = new();
    }
}
