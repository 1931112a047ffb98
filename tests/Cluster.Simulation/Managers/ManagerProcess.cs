using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Membership;
using Cluster.Model.Time;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Managers;

/// <summary>One life of a manager: consensus, control and sessions as in the manager role, each on what would be its own thread.</summary>
internal sealed class ManagerProcess
{
    /// <summary>Both rarer than in the manager role, so that less of a run is spent on finding that nothing is to be done.</summary>
    private static readonly TimeSpan SessionTick = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan MembersTick = TimeSpan.FromSeconds(1);

    private readonly SimulationWorld _world;
    private readonly TimeSpan _handOver;
    private readonly Life _life = new();
    private readonly Action _membersTick;
    private readonly Action _sessionTick;
    private readonly Action _sessionTurn;

    public ManagerProcess(SimulationWorld world, ManagerMachine machine)
    {
        (_world, Machine, Group) = (world, machine, machine.Group);
        _handOver = world.Random.Between(0.00001, 0.002);
        Raft = new RaftDriver(world, this);
        Control = new ControlDriver(world, this);
        Leader = new LeaderCalls(world, this);
        Sessions = new AgentSessions(world.Ids, new Random(world.Random.Next()), new AssignmentBatcher(world.Plan.PausePerSession));
        Deliveries = new DeliveryChecks(world, this);
        Supervisor = new NodeSupervisor(
            (actor, command) =>
            {
                world.Counts.Add($"leader: {actor}");
                Control.Core.Submit(actor, command);
            },
            warning => world.Trace.Line(Name, warning))
        {
            ListAnsweringNodes = () => world.Agents.Where(static node => node.AnswersProbes).Select(static node => node.Id),
        };
        Problems = world.HasProblemLoop ? new ProblemDriver(world, this) : null;
        _membersTick = TickMembers;
        _sessionTick = TickSessions;
        _sessionTurn = TurnSessions;
    }

    public ManagerMachine Machine { get; }

    public ManagerGroup Group { get; }

    public string Name => Machine.Address;

    public RaftDriver Raft { get; }

    public ControlDriver Control { get; }

    public LeaderCalls Leader { get; }

    /// <summary>The product's own, in turns of <see cref="Control"/>, as the next.</summary>
    public AgentSessions Sessions { get; }

    public NodeSupervisor Supervisor { get; }

    /// <summary>Null but for the seeds of <see cref="SimulationWorld.HasProblemLoop"/>.</summary>
    public ProblemDriver? Problems { get; }

    public DeliveryChecks Deliveries { get; }

    /// <summary>Of agents, in the order in which they came.</summary>
    public List<SimulatedConnection> Connections { get; } = [];

    public bool IsAlive => !_life.IsOver;

    /// <summary>How long it still stands still.</summary>
    public TimeSpan Pause => _life.PausedUntil > _world.Queue.Now ? _life.PausedUntil - _world.Queue.Now : TimeSpan.Zero;

    /// <summary>The end of its latest pause, which may be over.</summary>
    public ClusterTime PausedUntil => _life.PausedUntil;

    public void Start()
    {
        (StoreSnapshot state, ulong appliedIndex) = Raft.Open();
        Control.Start(state, appliedIndex);
        Problems?.Start();
        _world.Stacks?.Attach(this);
        Raft.Start();
        PlanSessionTick();
        PlanMembersTick();
    }

    public void Die()
    {
        _life.End();
        foreach (SimulatedConnection connection in Connections) connection.EndByManager();
        Connections.Clear();
    }

    /// <summary>As a process that is stopped, or a machine that swaps: it goes on as if nothing had been.</summary>
    public void PauseFor(TimeSpan time) => _life.PauseUntil(_world.Queue.Now + time);

    /// <summary>Runs the action later, unless the process is dead by then.</summary>
    public void After(TimeSpan delay, Action action) => _world.Queue.Schedule(delay, action, _life);

    /// <summary>From one thread of the process to another: takes a moment, keeps the order.</summary>
    public void HandOver(Action action) => After(_handOver, action);

    private void PlanMembersTick() => After(MembersTick, _membersTick);

    private void TickMembers()
    {
        if (Control.IsLeading)
        {
            Raft.With(core =>
            {
                if (MembershipLoop.Run(core, Control.Leadership, Control.Published) is not { } step) return;
                _world.Counts.Add($"members: {(step as MembershipStep.Change)?.Wish.Kind.ToString() ?? step.GetType().Name}");
                _world.Trace.Line(Name, $"changes the group: {step}");
                if (step is MembershipStep.Release release)
                    Control.Post(() => Control.Core.Submit("members", tx => ManagerCommands.Release(tx, release.Node, release.Member)));
            });
        }

        PlanMembersTick();
    }

    private void PlanSessionTick() => After(SessionTick, _sessionTick);

    private void TickSessions()
    {
        Control.Post(_sessionTurn);
        PlanSessionTick();
    }

    private void TurnSessions()
    {
        (int silent, int leaderless) = Sessions.Tick(Control.Published, !Control.Leadership.Leader.IsNone, Control.Core.Elapsed);
        if (silent > 0) _world.Counts.Add("session: expired", silent);
        if (leaderless > 0) _world.Counts.Add("session: ended without a leader", leaderless);
        Supervisor.Tick(Control.Published, Control.Core.Now);
        Problems?.Turn();
        ReportSessions();
    }

    private void ReportSessions()
    {
        IReadOnlyList<SessionReport> sessions = Sessions.TakeReport(Control.Core.Elapsed, Control.Leadership.Term);
        if (sessions.Count == 0) return;
        DateTimeOffset wall = Machine.Clock.Wall;
        Leader.Call(
            (leader, reply) =>
            {
                TimeSpan ahead = wall - leader.Machine.Clock.Wall;
                reply(new LeaderAnswer(true, 0, leader.Supervisor.Take(
                    [.. sessions.Select(s => s with { ClockSkew = s.ClockSkew + ahead })], leader.Control.Published, leader.Control.Core.Now)));
            },
            answer =>
            {
                if (answer is null) Control.Post(Sessions.ReportLost);
                else if (answer is { Ended.Count: > 0 }) Control.Post(() => Sessions.End(sessions, answer.Ended));
            });
    }
}
