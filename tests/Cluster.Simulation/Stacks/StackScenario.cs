using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Stacks;

/// <summary>Releases, Git, clones, snapshots and rollbacks with data, in place of the usual workload.</summary>
internal sealed class StackScenario
{
    public static readonly TimeSpan Duration = TimeSpan.FromMinutes(10);

    private readonly SimulationWorld _world;
    private readonly Random _random;
    private readonly HoldChecks _holds;
    private readonly StackUser _gitUser;
    private readonly StackUser[] _users;
    private readonly Dictionary<ManagerProcess, StackLeader> _leaders = [];
    private readonly Dictionary<StackId, TimeSpan> _nodesFailUntil = [];

    public StackScenario(SimulationWorld world, Random random)
    {
        _world = world;
        _random = random;
        _holds = new(world);
        Programs = new(world, random);
        Releases = new(world, Programs);
        _gitUser = new(world, random, Programs, "site", followsGit: true);
        _users =
        [
            _gitUser,
            new(world, random, Programs, "shop", followsGit: false),
            new(world, random, Programs, "blog", followsGit: false),
        ];
    }

    public StackPrograms Programs { get; }

    public ReleaseChecks Releases { get; }

    public StackLeader? Leader => _world.Leader?.Process is { } process ? _leaders.GetValueOrDefault(process) : null;

    /// <summary>Some terms must outlast the leader's timeouts. Restores are left out, because they take verdicts back.</summary>
    public static SimulationPlan Adapt(SimulationPlan plan) =>
        plan with
        {
            Managers = 3,
            Seats = 3,
            Agents = 4,
            ChangesMembers = false,
            TickLength = TimeSpan.FromMilliseconds(100),
            FaultPeriod = plan.FaultPeriod * 3,
            ContainerEndPeriod = plan.ContainerEndPeriod * 4,
            FaultWeights = new Dictionary<FaultKind, int>(plan.FaultWeights)
            {
                [FaultKind.ForcedNewCluster] = 0,
                [FaultKind.RestoredBackup] = 0,
            },
        };

    public void Start()
    {
        if (_world.History.Head.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            _world.Queue.Schedule(TimeSpan.FromSeconds(1), Start);
            return;
        }

        Array.ForEach(_users, static user => user.Start());
        CheckHolds();
    }

    /// <summary>Runs the leader's side whenever this manager leads.</summary>
    public void Attach(ManagerProcess process)
    {
        LeaderTerm? term = null;
        process.Control.Core.LeadershipChanged += leads =>
        {
            term?.End();
            if (leads)
            {
                term = new(_world, process, _random);
                StackLeader leader = new(_world, term);
                _leaders[process] = leader;
                leader.Start();
                new GitFollower(_world, term, leader, _gitUser).Start();
            }
        };
    }

    /// <summary>Some failures of a stack's volumes outlast the leader's patience.</summary>
    public ClusterError? DrawNodeError(StackRecord stack)
    {
        TimeSpan now = _world.Queue.Elapsed;
        if (now >= _nodesFailUntil.GetValueOrDefault(stack.Id) && _random.OneIn(5))
        {
            _nodesFailUntil[stack.Id] = now + TimeSpan.FromSeconds(_random.Pick([1, 150]));
        }

        bool fails = !_world.IsCalm && now < _nodesFailUntil.GetValueOrDefault(stack.Id);
        return fails ? ClusterError.FailedPrecondition("the disk is full") : null;
    }

    /// <summary>Waits until all stacks are free, and then has the users finish. Returns what has yet to happen, or null.</summary>
    public string? Finish(StoreSnapshot state)
    {
        if (!_world.Workload.IsQuiet || state.Stacks.Any(stack => HoldChecks.IsHeld(state, stack)))
        {
            return "an operation on a stack has not ended";
        }

        string?[] waits = [.. _users.Select(user => user.Finish(state))];
        return Array.Find(waits, static wait => wait is not null);
    }

    private void CheckHolds()
    {
        _holds.Check(_world.History.Head, Leader);
        _world.Queue.Schedule(TimeSpan.FromSeconds(1), CheckHolds);
    }
}
