using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Control.EventLoop;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Raft;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.Store.Sequencing;

namespace Cluster.Simulation.Managers;

/// <summary>When a simulated manager's <see cref="EventLoopCore"/> has its turns, and the way from there to its consensus and back.</summary>
internal sealed class ControlDriver(SimulationWorld world, ManagerProcess process) : IEventLoopHost
{
    private readonly TimeSpan _startedAt = process.Machine.Clock.Monotonic;
    private readonly Random _random = new(world.Random.Next());
    private List<Action> _work = [];
    private List<Action> _spareWork = [];
    private EventLoopCore? _core;
    private bool _isTurnPlanned;
    private long _wakeTicket;
    private Action? _turn;

    public EventLoopCore Core => _core ?? throw new InvalidOperationException("not started");

    public StoreSnapshot Published { get; private set; } = StoreSnapshot.Empty;

    public Leadership Leadership { get; private set; } = Leadership.None;

    public bool IsLeading => Leadership.IsHere;

    public void Start(StoreSnapshot state, ulong appliedIndex)
    {
        Published = state;
        process.Sessions.Restored(state);
        _core = new EventLoopCore(state, appliedIndex, world.Plan.Sequencer, world.Plan.Loops, world.Ids, _random, this);
        _core.EntryApplied += Note;
        _core.LeadershipChanged += NoteLeadership;
        _core.LeadershipChanged += leads => process.Supervisor.LeadershipChanged(leads, Published, Core.Now);
        _core.BatchCommitted += process.Sessions.Committed;
        _core.BatchCommitted += (_, changes) => process.Supervisor.Committed(changes, Core.Now);
        _core.Applied += process.Raft.Applied;
        _core.Applied += applied => process.Sessions.Published(applied.State);
        _core.Applied += _ => process.Deliveries.Published();
        _core.Readable += _ => Core.WakeAt(process.Sessions.SendAssignments(Core.Elapsed));
        _core.Restored += restored => world.History.CheckRestored(process.Name, restored.State);
        _core.Restored += restored => process.Sessions.Restored(restored.State);
        _core.Restored += _ => process.Deliveries.Published();
    }

    /// <summary>Runs the action in the next turn.</summary>
    public void Post(Action action)
    {
        if (!process.IsAlive) return;
        _work.Add(action);
        PlanTurn();
    }

    /// <summary>In a turn only.</summary>
    public void Submit<T>(
        string actor,
        Func<WorkingTransaction, Result<T>> command,
        Action<SubmitOutcome, Result<T>> answer,
        RequestId request = default,
        RequestKind<T>? kind = null) =>
        Core.Submit(actor, request, kind, command, (outcome, value) =>
        {
            if (outcome.Fault is not null) Fail(actor, outcome);
            answer(outcome, value);
        });

    public void ReadIndex(ulong token) => process.HandOver(() => process.Raft.With(core => core.ReadIndex(token)));

    public void Propose(ulong term, IReadOnlyList<ReadOnlyMemory<byte>> entries, Action dropped) =>
        process.Raft.Propose(term, entries, () => process.HandOver(() => Post(dropped)));

    public void Publish(StoreSnapshot committed) => Published = committed;

    public void Publish(Leadership leadership) => Leadership = leadership;

    public void Explain(Report report)
    {
    }

    public void Fail(string actor, SubmitOutcome outcome) =>
        throw new BreachException(Breach.Product, $"{process.Name}: a command of {actor} failed: {outcome.Error?.Message}{outcome.Fault}");

    private void PlanTurn()
    {
        if (_isTurnPlanned) return;
        _isTurnPlanned = true;
        process.HandOver(_turn ??= Turn);
    }

    private void Turn()
    {
        _isTurnPlanned = false;
        (List<Action> work, _work) = (_work, _spareWork);
        TimeSpan? next = Core.Run(work, process.Machine.Clock.Monotonic - _startedAt, process.Machine.Clock.Wall);
        work.Clear();
        _spareWork = work;
        long ticket = ++_wakeTicket;
        if (next is not { } delay) return;
        process.After(delay, () =>
        {
            if (ticket == _wakeTicket) PlanTurn();
        });
    }

    private void Note(LogEntry entry, ApplyResult result)
    {
        if (result.Batch is { } batch) world.History.Applied(process.Name, batch, Core.Replica.Committed);
        else if (!entry.Data.IsEmpty && entry.Kind == EntryKind.Data) world.Counts.Add("store: entry skipped");
    }

    private void NoteLeadership(bool leads)
    {
        world.Trace.Line(process.Name, leads ? $"leads in term {Leadership.Term} at v{Published.Version}" : "leads no more");
        world.Counts.Add(leads ? "raft: leadership won" : "raft: leadership lost");
    }
}
