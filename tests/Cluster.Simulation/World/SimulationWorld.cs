using Cluster.Model;
using System.Collections.Immutable;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Cluster.Raft;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.Managers;
using Cluster.Simulation.Production;
using Cluster.Simulation.Stacks;
using Cluster.Simulation.Volumes;
using Cluster.Simulation.Workload;
using Cluster.Store;
using Cluster.Testing.Agent;
using Cluster.Testing.Control;
using Cluster.Testing.Raft;

namespace Cluster.Simulation.World;

/// <summary>
/// A cluster under virtual time, all of it from one seed: managers and agents are the product's own code; clock, network, disks and
/// containers are simulated. First chaos, then calm, in which everything must come right. One thread.
/// </summary>
internal sealed class SimulationWorld
{
    /// <summary>
    /// From this seed on, agents copy volumes and people keep databases. Lower seeds draw nothing for that, so changes
    /// of
    /// it leave their histories alone.
    /// </summary>
    public const ulong FirstVolumeSeed = 1_000_000_000_000;

    /// <summary>From this seed up to those with volumes, people release canaries and blue-green updates.</summary>
    public const ulong FirstReleaseSeed = 990_000_000_000;

    private const int StepsBetweenFullChecks = 2_500;

    /// <summary>In a million seeds from this one on, services scale by their visitors.</summary>
    public const ulong FirstScalingSeed = 980_000_000_000;

    /// <summary>In a million seeds from this one on, people deploy a stack with a migration.</summary>
    public const ulong FirstMigrationSeed = 970_000_000_000;

    /// <summary>In a million seeds from this one on, the leader keeps the list of problems.</summary>
    public const ulong FirstProblemSeed = 960_000_000_000;

    /// <summary>A million seeds from this one on run the <see cref="StackScenario"/>.</summary>
    public const ulong FirstStackSeed = 950_000_000_000;

    /// <summary>In a million seeds from this one on, production is switched on and off. Every fourth has the stack with a migration.</summary>
    public const ulong FirstProductionSeed = 940_000_000_000;

    private static readonly ClusterTime Epoch = ClusterTime.FromUtc(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private static readonly TimeSpan CalmStep = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ShortestElection = TimeSpan.FromMilliseconds(500);

    private readonly FaultInjector _faults;
    private readonly RowChecks _rows;
    private StoreSnapshot? _checked;
    private readonly ControlLoopChecks _kernels;
    private readonly AssignmentChecks _assignments;
    private readonly ConvergenceCheck _convergence;

    public SimulationWorld(ulong seed, TextWriter? trace, Func<SimulationPlan, SimulationPlan>? changePlan = null)
    {
        Seed = seed;
        Random = Chance.FromSeed(seed);
        Plan = SimulationPlan.Draw(Random);
        if (seed % 3 == 0) Plan = Plan with { PausePerSession = TimeSpan.FromMilliseconds(400) };
        if (changePlan is not null) Plan = changePlan(Plan);
        if (HasStackScenario) Plan = StackScenario.Adapt(Plan);
        if (seed >= FirstVolumeSeed)
            (Plan, Data, Volumes) =
                (Plan.ForVolumes(failsOverSoon: Random.OneIn(4)), new DataChecks(this), new VolumeFaults(this, new Random(Random.Next())));

        Queue = new EventQueue(Epoch);
        Trace = new SimulationTrace(Queue, trace);
        Ids = new SeededIds(new Random(Random.Next()));
        Network = new SimulatedNetwork(this, new Random(Random.Next())) { Loss = Plan.MessageLoss };
        MachineFaults = Plan.Machines;
        int electionTicks = (int)(ShortestElection / Plan.TickLength);
        RaftOptions = new RaftOptions
        {
            ElectionTicks = electionTicks,
            HeartbeatTicks = electionTicks / 5,
            StorageStallTicks = 4 * electionTicks,
            TrailingEntries = Plan.TrailingEntries,
            MaxUncommittedBytes = Plan.MaxUncommittedBytes,
        };
        MachineChecks = new MachineChecks(this);
        StackChecks = new StackChecks(this);
        if (HasStackScenario) Stacks = new StackScenario(this, new Random(Random.Next()));
        _rows = new RowChecks(this);
        History = new CommittedHistory(this, _rows);
        Acknowledgements = new Acknowledgements(this);
        Histories = new ClientHistories(this);
        Managers = [.. Enumerable.Range(0, Plan.Seats).Select(n => new ManagerMachine(this, n))];
        Managers[0].TakeRole(isFounder: true);
        ManagerAddresses = Managers.Select(m => m.Address).ToValueList();
        Agents = [.. Enumerable.Range(0, Plan.Agents).Select(n => new AgentNode(this, n))];
        Workload = new WorkloadDriver(this, new Random(Random.Next()));
        _faults = new FaultInjector(this, new Random(Random.Next()));
        if (Scales) Traffic = new SiteTraffic(this, new Random(Random.Next()));
        if (HasProduction) Production = new ProductionOperator(this, new Random(Random.Next()));
        _kernels = new ControlLoopChecks(this);
        _assignments = new AssignmentChecks(this);
        _convergence = new ConvergenceCheck(this, _assignments);
    }

    public ulong Seed { get; }

    /// <summary>What its managers can read: in a part of all runs no more than the first release.</summary>
    public int FeatureLevel =>
        Seed % 4 == 0 && Volumes is null && !HasReleases && !Scales && !HasMigrations && !HasProblemLoop && !HasStackScenario && !HasProduction
            ? FeatureLevels.First
            : FeatureLevels.Supported;

    public bool HasReleases => Seed is >= FirstReleaseSeed and < FirstVolumeSeed;

    public bool HasMigrations => Seed is >= FirstMigrationSeed and < FirstMigrationSeed + 1_000_000 || (HasProduction && Seed % 4 == 3);

    public bool HasProduction => Seed is >= FirstProductionSeed and < FirstProductionSeed + 1_000_000;

    public bool HasProblemLoop => Seed is >= FirstProblemSeed and < FirstProblemSeed + 1_000_000;

    private bool HasStackScenario => Seed is >= FirstStackSeed and < FirstStackSeed + 1_000_000;

    private bool Scales => Seed is >= FirstScalingSeed and < FirstScalingSeed + 1_000_000;

    public Random Random { get; }

    public SimulationPlan Plan { get; }

    public EventQueue Queue { get; }

    public SimulationTrace Trace { get; }

    public SimulationCounts Counts { get; } = new();

    public SeededIds Ids { get; }

    public SimulatedNetwork Network { get; }

    public SimulatedFaults MachineFaults { get; private set; }

    public RaftOptions RaftOptions { get; }

    /// <summary>The managers of the present incarnation.</summary>
    public ManagerGroup Group { get; private set; } = new(1);

    public CommittedHistory History { get; }

    public Acknowledgements Acknowledgements { get; }

    public ClientHistories Histories { get; }

    public MachineChecks MachineChecks { get; }

    /// <summary>Null below <see cref="FirstVolumeSeed"/>.</summary>
    public DataChecks? Data { get; }

    /// <summary>Null below <see cref="FirstVolumeSeed"/>.</summary>
    public VolumeFaults? Volumes { get; }

    /// <summary>Null but for the seeds from <see cref="FirstScalingSeed"/> on.</summary>
    public SiteTraffic? Traffic { get; }

    /// <summary>Null but for the seeds from <see cref="FirstStackSeed"/> on.</summary>
    public StackScenario? Stacks { get; }

    /// <summary>Null but for the seeds from <see cref="FirstProductionSeed"/> on.</summary>
    public ProductionOperator? Production { get; }

    public StackChecks StackChecks { get; }

    public ImmutableArray<ManagerMachine> Managers { get; }

    public ValueList<string> ManagerAddresses { get; }

    public ImmutableArray<AgentNode> Agents { get; }

    public WorkloadDriver Workload { get; }

    public bool IsCalm { get; private set; }

    /// <summary>The node of the machine.</summary>
    public AgentNode AgentOf(ManagerMachine manager) => Agents[manager.Endpoint.Number];

    /// <summary>Of those that believe that they lead, the one of the latest term.</summary>
    public ManagerMachine? Leader => Managers.Where(m => m.Process is { Control.IsLeading: true }).MaxBy(m => m.Process!.Control.Core.Sequencer.Term);

    public ManagerMachine? MachineOf(MemberId member, ManagerGroup group)
    {
        if (member.IsNone) return null;
        foreach (ManagerMachine machine in Managers)
        {
            if (machine.Member == member && machine.Group == group) return machine;
        }

        return null;
    }

    public ManagerMachine ManagerAt(string address) => Managers.First(machine => address.Split(':')[0] == machine.Address);

    public DurableLog? DurableOf(MemberId member, ManagerGroup group) => MachineOf(member, group)?.Disk.Durable ?? group.LostDiskOf(member);

    public void BeginGroup(ulong incarnation) => Group = new ManagerGroup(incarnation);

    /// <summary>Founds the cluster and lets the nodes join. Starts no workload and no faults.</summary>
    public void StartCluster()
    {
        Trace.Line("world", $"seed {Seed}: {Plan}");
        Managers[0].Start();
        foreach (ManagerMachine manager in Managers) new RoleKeeper(this, manager, Workload).Start();
        Workload.FoundAndJoin();
    }

    /// <summary>Runs to the end, or throws what was broken.</summary>
    public void Run()
    {
        StartCluster();
        if (Stacks is null) Workload.Start();
        else Stacks.Start();
        _faults.Start();
        Volumes?.Start();
        VolumeOperator? volumeOperator = Volumes is null ? null : new(this, new Random(Random.Next()));
        volumeOperator?.Start();
        if (Volumes is not null) new RecoveryFaults(this, new Random(Random.Next())).Start();
        Traffic?.Start();
        Production?.Start();
        while (Queue.Elapsed < SimulationPlan.LeastTime || HasWorkLeft()
            || _faults.Struck < SimulationPlan.LeastFaults)
            Advance(CalmStep);
        MakeCalm();
        TimeSpan calmSince = Queue.Elapsed;
        AdvanceUntilRight(() => Stacks?.Finish(History.Head), SimulationPlan.MostCalm);
        AdvanceUntilRight(FindWrong, SimulationPlan.MostCalm);
        if (volumeOperator is not null)
        {
            Trace.Line("world", "the operator gets every service running");
            RecoveryChecks recovery = new(this, Data!, volumeOperator);
            AdvanceUntilRight(() => recovery.Find(History.Head) ?? FindWrong(), 2 * SimulationPlan.MostCalm);
        }

        CheckAll();
        foreach (ManagerMachine manager in Managers.Where(m => m.HasRole))
            History.CheckBytes(manager.Address, manager.Process!.Control.Core.Replica.Committed);
        Histories.Check();
        Data?.CheckKept();
        foreach (AgentNode agent in Agents) agent.CollectCounts();
        Counts.Add("run: seeds");
        Counts.Add("run: operations", Workload.Operations);
        Counts.Add("run: faults", _faults.Struck);
        Counts.Add("run: virtual seconds", (long)Queue.Elapsed.TotalSeconds);
        Counts.Add("run: steps", Queue.Executed);
        Trace.Line("world", $"has converged {(Queue.Elapsed - calmSince).TotalSeconds:0} s after the last fault, at v{History.Head.Version}");
    }

    /// <param name="find">Says what has yet to come right, or returns null.</param>
    private void AdvanceUntilRight(Func<string?> find, TimeSpan limit)
    {
        TimeSpan since = Queue.Elapsed;
        while (find() is { } wrong)
        {
            BreachException.Require(Queue.Elapsed - since < limit, Breach.NotConverged, $"after {limit.TotalSeconds:0} s of calm {wrong}");
            Advance(CalmStep);
        }
    }

    private bool HasWorkLeft() => Stacks is null ? Workload.Operations < SimulationPlan.LeastOperations : Queue.Elapsed < StackScenario.Duration;

    private string? FindWrong() => _convergence.Find() ?? Data?.Find(History.Head) ?? Traffic?.Find(History.Head)
        ?? Leader?.Process?.Problems?.FindWrong(History.Head);

    private void Advance(TimeSpan time)
    {
        ClusterTime end = Queue.Now + time;
        while (Queue.Step(end))
        {
            Trace.Step();
            if (Queue.Executed % StepsBetweenFullChecks == 0) CheckAll();
        }
    }

    private void CheckAll()
    {
        if (_checked != History.Head) _rows.CheckAll(_checked = History.Head);
        foreach (ManagerMachine manager in Managers)
        {
            _kernels.Check(manager);
            _assignments.Check(manager);
            if (manager.Process is { } process) History.CheckState(manager.Address, process.Control.Core.Replica.Committed);
        }

        foreach (AgentNode agent in Agents) AssignmentChecks.CheckDisk(agent);
    }

    private void MakeCalm()
    {
        Trace.Line("world", "all that is broken is mended");
        IsCalm = true;
        MachineFaults = SimulatedFaults.None;
        Network.HealAll();
        (Network.Loss, Network.Slowness) = (0, 1);
        foreach (ManagerMachine manager in Managers)
        {
            (manager.Disk.IsFull, manager.Disk.FailsNext, manager.ExtraSync, manager.ProposalLoss, manager.Clock.Rate) =
                (false, false, TimeSpan.Zero, 0, 1);
            manager.Start();
        }

        foreach (AgentNode agent in Agents)
        {
            agent.SetFaults(SimulatedFaults.None);
            agent.Start();
        }
    }
}
