using Cluster.Control.Membership;
using Cluster.Control.NodeFailures;
using Cluster.Control.Problems;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Managers;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.Simulation.NodeFailures;

/// <summary>A simulated cluster with drawn nodes and services, in which only the test causes faults.</summary>
internal sealed class DrawnCluster
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(10);

    private readonly Random _random;

    public DrawnCluster(ulong seed, TextWriter? trace)
    {
        _random = Chance.FromSeed(seed);
        int managers = _random.Pick([1, 1, 1, 3, 3, 3, 5]);
        World = new(SimulationWorld.FirstVolumeSeed + seed, trace, plan =>
            plan with
            {
                Managers = managers,
                Seats = managers,
                PausePerSession = TimeSpan.Zero,
                LongestManagerLatency = Latency,
                LongestAgentLatency = Latency,
                LongestSync = Latency,
                TickLength = TimeSpan.FromMilliseconds(100),
                MessageLoss = 0,
                AnswerLoss = 0,
                SnapshotEntries = int.MaxValue,
                MaxUncommittedBytes = 64 << 20,
                Cluster = new(),
                Loops = new(),
                Sequencer = new(),
                Machines = SimulatedFaults.None,
            }
        );
    }

    public SimulationWorld World { get; }

    public StoreSnapshot State => World.History.Head;

    public AgentNode[] Living => [.. World.Agents.Where(static agent => agent.IsRunning)];

    /// <summary>Runs until the services are at rest, and returns the node that is to fail.</summary>
    public AgentNode Prepare()
    {
        Join();

        // Services that start on one node give it several volumes, whose failovers then compete.
        bool isCrowded = _random.OneIn(6);
        string first = World.Agents[2].WantedName;
        UpdateNodes(spec =>
            spec with
            {
                Labels = spec.Labels.With("zone", _random.Pick(DrawnServices.Zones)),
                Availability = isCrowded && spec.Name != first ? NodeAvailability.Pause : NodeAvailability.Active,
            }
        );
        foreach (ServiceSpec spec in new DrawnServices(_random).Draw().OrderBy(_ => _random.Next()))
        {
            World.Workload.CreateService(spec);
            RunUntil(() => State.FindServiceByName(spec.Name) is not null);
        }

        RunFor(TimeSpan.FromSeconds(1));
        UpdateNodes(spec =>
            spec with
            {
                Availability = _random.OneIn(12) ? NodeAvailability.Pause : NodeAvailability.Active,
            }
        );
        RunFor(TimeSpan.FromSeconds(15));
        if (_random.OneIn(5))
        {
            // The only manager must stay.
            Kill(_random.Pick(Living[1..4]));
            World.Counts.Add("cluster: a node is already down");

            // A lost replica is replaced after a minute.
            RunFor(TimeSpan.FromSeconds(45));
        }

        RunUntil(HaveTasksStarted);
        DeclareLocalImage();
        AgentNode victim = ChooseVictim();

        // Long waits are cheap only without the messages of Raft.
        bool mayWaitLong = World.Managers.Length == 1;
        if (State.VolumesOfNode(victim.Id).Any() && _random.OneIn(mayWaitLong ? 2 : 8))
        {
            // A primary that cannot take snapshots lets its replicas fall behind.
            victim.Disk!.IsFull = true;
            RunFor(TimeSpan.FromMinutes(mayWaitLong ? 12 : 1));
        }

        RunFor(_random.Between(1, 5));
        if (_random.OneIn(10))
        {
            PublishPrivately(victim);
        }

        RunUntil(IsLeaderInformed);
        return victim;
    }

    /// <summary>Cuts the power, and gives the cluster the time to do all that it can.</summary>
    public void Kill(AgentNode node)
    {
        bool hasVolumes = State.VolumesOfNode(node.Id).Any();
        World.Managers.ElementAtOrDefault(node.Endpoint.Number)?.Crash("power cut");
        node.LosePower();
        RunFor(TimeSpan.FromSeconds(hasVolumes ? 75 : 35));
    }

    /// <summary>The twin of what the product's <c>ForecastsService</c> reads.</summary>
    public LeaderView Capture()
    {
        ManagerProcess leader = World.Leader!.Process!;
        IEnumerable<ManagerSignal> managers = MembershipLoop
            .MembersOf(leader.Raft.Core.DescribeStatus())
            .Select(static member => new ManagerSignal(member.Id, member.IsVoter, member.IsActive));
        return LeaderView.Capture(
            leader.Control.Published,
            leader.Control.Core.Now,
            [.. managers],
            leader.Supervisor.Volumes
        );
    }

    /// <summary>Returns when the newest snapshot on the disks of these nodes was taken, or none.</summary>
    public static ClusterTime NewestSnapshot(string volume, IEnumerable<AgentNode> nodes) =>
        nodes
            .SelectMany(node => node.Contents.SnapshotsOf(volume).Values)
            .Select(static one => one.TakenAt)
            .DefaultIfEmpty()
            .Max();

    public void Join()
    {
        World.Volumes!.DisturbsMoves = false;
        World.StartCluster();
        RunUntil(() => World.Agents[0].HasSession);
        foreach (AgentNode agent in World.Agents.Skip(1))
        {
            World.Workload.JoinLater(agent, TimeSpan.Zero);
        }

        RunUntil(() => World.Agents.All(static agent => agent.HasSession) && HearsAllManagers());
    }

    private void UpdateNodes(Func<NodeSpec, NodeSpec> change)
    {
        foreach (NodeRecord node in State.Nodes)
        {
            World.Workload.Issue(World.Workload.UpdateNode(node, change(node.Spec)));
        }

        RunUntil(() => World.Workload.IsQuiet);
    }

    private AgentNode ChooseVictim()
    {
        AgentNode[] owners =
        [
            .. Living.Where(node => State.VolumesOfNode(node.Id).Any() || !node.Description.Images.IsEmpty),
        ];
        if (owners.Length > 0 && _random.OneIn(2))
        {
            return _random.Pick(owners);
        }

        return _random.Pick(Living);
    }

    /// <summary>The image is where its task runs, and perhaps on one other node.</summary>
    private void DeclareLocalImage()
    {
        if (State.FindServiceByName(DrawnServices.LocalImage) is not { } service)
        {
            return;
        }

        string local = service.Spec.Container.Image;
        AgentNode? second = _random.OneIn(2) ? _random.Pick(Living) : null;
        AgentNode[] holders =
        [
            .. Living.Where(node =>
                node == second || State.TasksOfService(service.Id).Any(task => task.NodeId == node.Id)
            ),
        ];
        foreach (AgentNode holder in holders)
        {
            holder.Change(holder.Description with { Images = [ImageReference.KeyOf(local)] });
        }

        // Only managers serve an image by its name.
        bool hasDigest = local.Contains('@', StringComparison.Ordinal);
        AgentNode[] sources = [.. holders.Where(node => hasDigest || node.Endpoint.Number < World.Managers.Length)];
        foreach (AgentNode node in Living.Except(holders))
        {
            node.Machine.CanGetImage = image => image != local || sources.Any(static source => source.IsRunning);
        }
    }

    /// <summary>The port's interface is on this node, and perhaps on one other.</summary>
    private void PublishPrivately(AgentNode owner)
    {
        NodeInterface device = new("eth1", [NetworkAddress.Parse("192.0.2.1")]);
        AgentNode second = _random.OneIn(2) ? _random.Pick(Living) : owner;
        foreach (AgentNode node in (AgentNode[])[owner, second])
        {
            node.Change(node.Description with { Interfaces = [device] });
            RunUntil(() => !State.GetNode(node.Id)!.Description.Interfaces.IsEmpty);
        }

        World.Workload.CreateService(
            new()
            {
                Name = "private",
                Replicas = 1,
                Container = new() { Image = "web:1" },
                Ports = PortSyntax.Parse($"{device.Name}:9000:80").Value,
            }
        );
        RunFor(TimeSpan.FromSeconds(15));
        RunUntil(HaveTasksStarted);
    }

    private bool HaveTasksStarted() =>
        Living.All(node => State.TasksOfNode(node.Id).All(static task => task.Status.State >= TaskState.Running));

    private bool HearsAllManagers() =>
        World.Leader is not null
        && Capture().Managers.Count(static member => member is { IsVoter: true, IsReachable: true })
            == World.Managers.Count(manager => World.AgentOf(manager).IsRunning);

    /// <summary>Replicas report once a second. No forecast knows of a snapshot that has arrived since.</summary>
    private bool IsLeaderInformed() =>
        HearsAllManagers()
        && Capture().Volumes.Values.All(health => Living.All(node => IsReported(health.Volume, node)));

    private static bool IsReported(VolumeRecord volume, AgentNode node) =>
        volume.FindHolder(node.Id) is not { } holder
        || (holder.Copy?.TakenAt ?? default) == NewestSnapshot(volume.Name, [node]);

    public void RunUntil(Func<bool> holds)
    {
        TimeSpan limit = World.Queue.Elapsed + TimeSpan.FromMinutes(3);
        while (!holds())
        {
            Assert.True(World.Queue.Elapsed < limit, "the simulated cluster does not get ready");
            RunFor(7 * Latency);
        }
    }

    public void RunFor(TimeSpan time)
    {
        ClusterTime end = World.Queue.Now + time;
        while (World.Queue.Step(end))
        {
            World.Trace.Step();
        }
    }
}
