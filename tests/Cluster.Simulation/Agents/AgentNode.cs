using System.Buffers.Binary;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.State;
using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes;
using Cluster.Control.CertificateAuthority;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.Volumes;
using Cluster.Simulation.World;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Agents;

/// <summary>
/// A machine with an agent: joins, runs what it is told, and when it finds itself removed from the cluster, leaves and joins as a new node.
/// </summary>
internal sealed class AgentNode
{
    private readonly SimulationWorld _world;
    private readonly AgentLink _link;
    private readonly Random _random;
    private SimulatedAgent? _agent;
    private SimulatedMachine _machine = new();
    private bool _isEndedFromOutside;
    private bool _isLeaving;
    private int _lives;

    /// <summary>The membership whose name the machine asks for.</summary>
    private int _nameOf;

    /// <summary>How long the machine stays off once its final sync has ended. Null unless it shuts down.</summary>
    private TimeSpan? _rebootTime;

    public AgentNode(SimulationWorld world, int number)
    {
        _world = world;
        _random = new Random(world.Random.Next());
        Endpoint = new Endpoint(IsManager: false, number);
        Name = Endpoint.ToString();
        bool makesPromises = world.Volumes is not null && number is not (3 or 5);
        Description = new NodeDescription
        {
            Hostname = $"host{number}",
            Os = "linux",
            Architecture = "amd64",

            // Only readiness checks and promises need it, and it would change the histories of the kept seeds.
            FeatureLevel = world.Stacks is not null || makesPromises ? world.FeatureLevel : 0,
            Resources = new Resources(_random.Next(1, 9) * 1_000_000_000L, _random.Next(1, 17) * (1L << 30)),

            // Not drawn, as in ServiceDrafts.
            Generic = (number % 3) switch { 0 => [new("gpu", 2)], 1 => [new("gpu", 0, ["a", "b", "c"])], _ => [] },

            // The sixth agent is of the last release, and the fourth has no file system for snapshots.
            CopiesVolumes = world.Volumes is not null && number != 5,
            IdentifiesVolumes = world.Volumes is not null && number != 5,
            SnapshotLack = world.Volumes is not null && number == 3 ? "no XFS" : "",
        };
        _link = new AgentLink(world, this);
    }

    public Endpoint Endpoint { get; }

    public string Name { get; }

    public NodeDescription Description { get; private set; }

    /// <summary>None until it has joined, and between two memberships.</summary>
    public NodeId Id { get; private set; }

    public bool IsMember => !Id.IsNone;

    public bool IsRunning => _agent is { IsRunning: true };

    /// <summary>The kernel answers path probes from the first start of the agent until the machine is off.</summary>
    public bool AnswersProbes { get; private set; }

    public bool HasSession => _link.HasSession;

    public SimulatedMachine Machine => _machine;

    /// <summary>Null in a world without volumes, and between two memberships.</summary>
    public SimulatedDisk? Disk { get; private set; }

    /// <summary>Empty in a world without volumes.</summary>
    public DiskContents Contents { get; private set; } = new();

    public bool IsShuttingDown => _rebootTime is not null;

    public AgentCore Core => _agent!.Core;

    /// <summary>What is on its disk.</summary>
    public AgentState Stored => _agent?.Stored ?? AgentState.Empty;

    /// <summary>What it asks to be called; only a machine in a world with volumes may ask for its former name.</summary>
    public string WantedName => $"{Description.Hostname}.{_nameOf}";

    /// <summary>A key of its own for each membership.</summary>
    public byte[] Key
    {
        get
        {
            byte[] key = new byte[16];
            BinaryPrimitives.WriteInt32BigEndian(key, Endpoint.Number + 1);
            BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(4), _lives);
            return key;
        }
    }

    /// <summary>Sends a message that does not come from the core, if there is a session.</summary>
    public void Say(AgentMessage message) => _link.Say(message);

    public void Joined(NodeId id)
    {
        if (IsMember) return;
        Id = id;
        _world.Trace.Line(Name, $"is node {Short.Of(id)}");
        _machine = new SimulatedMachine();
        _machine.Ended += (taskId, _) =>
        {
            if (!_isEndedFromOutside) _world.MachineChecks.EndedByAgent(this, taskId);
        };
        _machine.Started += taskId => _world.MachineChecks.Started(this, taskId);
        _machine.Started += taskId => _world.Stacks?.Programs.Started(this, taskId);
        _agent = new SimulatedAgent(
            new AgentCoreOptions { NodeId = id, ParallelStarts = _random.Next(1, 5) }, _machine, _world.Queue, new Random(_random.Next()))
        {
            Faults = _world.MachineFaults,
        };
        if (_world.Volumes is not null)
        {
            Disk = new SimulatedDisk(_world, this, _machine, new Random(_random.Next()));
            _agent.Asked += Disk.Perform;
            _agent.Asked += OnFinalSync;
        }

        _agent.Said += _link.Say;
        _agent.Closed += (session, reason) =>
        {
            _world.Trace.Line(Name, $"gives up its session: {reason}");
            _link.Close(session);
        };
        Start();
    }

    public void Start()
    {
        if (_agent is null || _agent.IsRunning) return;
        Disk?.Describe();
        AnswersProbes = true;
        _agent.Start();
        _link.Start();
    }

    /// <summary>The agent dies; containers go on.</summary>
    public void Kill(bool losesState)
    {
        if (!IsRunning) return;
        _world.Trace.Line(Name, losesState ? "agent dies and loses its state" : "agent dies");
        _agent!.Kill(losesState);
        _rebootTime = null;
        Disk?.AgentEnded();

        // After it: what was under way has reached the runtime.
        if (losesState) _world.MachineChecks.StateLost(this);
        _link.Stop();
    }

    /// <summary>The machine dies: processes are gone, what is on its disk stays.</summary>
    public void LosePower()
    {
        if (_agent is null) return;
        Kill(losesState: false);
        _world.Trace.Line(Name, "loses power");
        AnswersProbes = false;
        Disk?.LosePower();
        _machine.Restart();
    }

    /// <summary>The machine shuts down in order, and starts again after this time.</summary>
    public void Reboot(TimeSpan offTime)
    {
        if (!IsRunning || IsShuttingDown) return;
        _world.Trace.Line(Name, "shuts down");
        _rebootTime = offTime;
        if (Core.NeedsFinalSync) Give(new AgentEvent.MachineStopping());
        else SwitchOff();
    }

    /// <summary>The machine stops, and its volume disk has these contents from now on.</summary>
    public void ReplaceDisk(DiskContents contents)
    {
        LosePower();
        _world.Data!.Lineage.DiskReplaced(Contents, contents);
        Contents = contents;
    }

    public void ResetConnection() => _link.Reset();

    public void SetFaults(SimulatedFaults faults)
    {
        if (_agent is not null) _agent.Faults = faults;
    }

    /// <summary>A container ends by itself.</summary>
    public void EndContainer(TaskId taskId, int exitCode, bool outOfMemory)
    {
        _world.Trace.Line(Name, $"container of {Short.Of(taskId)} ends by itself with {exitCode}");
        if (exitCode == 0) _world.Stacks?.Programs.Completed(_machine.Containers[taskId]);
        if (exitCode != 0) Invariants.LocalRestartChecks.Crashed(_world, this, taskId);
        _isEndedFromOutside = true;
        _machine.End(taskId, new ContainerExit(exitCode, new DateTimeOffset(_world.Queue.Now.Ticks, TimeSpan.Zero), outOfMemory));
        _isEndedFromOutside = false;
    }

    public SessionHello Hello() => _agent!.Hello(Description);

    public void Give(AgentEvent happened)
    {
        if (happened is AgentEvent.Received { Message: ManagerMessage.VolumeAnswer answer }) Disk?.Answered(answer);
        _agent?.Give(happened);
        if (IsRunning && happened is AgentEvent.Received { Message: ManagerMessage.Assignments assignments })
            Disk?.Assigned(assignments.Put);
        if (_isLeaving && IsRunning) _link.Depart(Core.IsIdle);
    }

    /// <summary>Images come and go, and ports are opened and closed, on the machine itself.</summary>
    public void Change(NodeDescription description)
    {
        Description = description;
        _link.Announce();
    }

    /// <summary>Its operator wants it out of the cluster: it goes when its tasks have ended.</summary>
    public void Leave()
    {
        _world.Trace.Line(Name, "is to leave the cluster");
        _isLeaving = true;
        if (IsRunning) _link.Depart(Core.IsIdle);
    }

    /// <summary>Is out of the cluster, by its own wish or because it was removed. At most its volumes stay, and it joins again.</summary>
    public void Left(string how)
    {
        _world.Trace.Line(Name, how);
        _world.Counts.Add($"agent: {how}");
        GiveUpMembership();
        _world.Workload.JoinLater(this, _random.Between(1, 20));
    }

    /// <summary>Leaves whatever it was part of; its node is a new one from now on, the first of a cluster that is restored.</summary>
    public NodeRecord BeginAnew(ManagerInfo manager)
    {
        GiveUpMembership();
        return new NodeRecord
        {
            Id = new NodeId(_world.Ids.Next()),
            Spec = new NodeSpec { Name = WantedName, Role = NodeRole.Manager },
            Description = Description,
            Certificate = new NodeCertificate(PublicKeyDigest.Of(Key), [.. Key], NodeRole.Manager),
            Manager = manager,
        };
    }

    private void GiveUpMembership()
    {
        // A join that is still being tried keeps its name.
        bool mayKeepName = _world.Volumes is not null && IsMember;
        CollectCounts();
        _agent?.Kill(losesState: true);
        _link.Stop();
        Disk?.AgentEnded();
        Disk?.LosePower();
        Disk = null;
        (_agent, Id, _isLeaving, _rebootTime) = (null, default, false, null);
        _lives++;
        if (!mayKeepName || _random.OneIn(2)) _nameOf = _lives;
        if (_world.Volumes is not null) DecideAboutDisk();
    }

    private void DecideAboutDisk()
    {
        // An agent without identities could not say that its volumes are copies of others.
        if (!Description.IdentifiesVolumes || _random.OneIn(4)) ReplaceDisk(new());
        Description = Description with { Inventory = Model.Volumes.NodeInventory.OfNames(Contents.Volumes.Keys) };
        if (Contents.Volumes.Count > 0) _world.Counts.Add($"data: rejoins with its volumes under {(_nameOf == _lives ? "a new" : "its")} name");
    }

    private void OnFinalSync(AgentEffect effect)
    {
        if (effect is not AgentEffect.FinalSyncEnded ended) return;
        foreach (FinalSyncResult result in ended.Results.Where(static result => result.Outcome == FinalSyncOutcome.Replicated))
            _world.Data!.Synced(this, result.Volume);

        // Posted, because the agent is in the middle of an event.
        _world.Queue.Schedule(TimeSpan.Zero, SwitchOff);
    }

    private void SwitchOff()
    {
        if (_rebootTime is not { } offTime) return;
        LosePower();
        _world.Queue.Schedule(offTime, Start);
    }

    public void CollectCounts()
    {
        if (_agent is null) return;
        foreach ((string what, int times) in _agent.Counts) _world.Counts.Add($"agent: {what}", times);
        _agent.Counts.Clear();
    }
}
