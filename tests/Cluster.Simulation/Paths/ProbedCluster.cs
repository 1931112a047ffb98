using Cluster.Agent.Networking;
using Cluster.Agent.Paths;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Members;
using Cluster.Model.Objects;

namespace Cluster.Simulation.Paths;

/// <summary>What one direction of a link does to packets.</summary>
internal enum LinkFault
{
    None,
    Blocked,
    DropsLarge,
    Lossy,
}

/// <summary>
/// Nodes with the product's <see cref="PathMonitor"/>, in virtual time and without managers. Each runs one task of the
/// same service. Kernels answer probes whatever their daemons do.
/// </summary>
internal sealed class ProbedCluster
{
    public static readonly PathMtus Mtus = new(1500, 1450, 0);

    private static readonly NetworkAssignment Ingress = new(
        new NetworkId(1),
        "ingress",
        4096,
        default,
        IsIngress: true
    );

    private readonly Random _random;
    private readonly PriorityQueue<(Node From, Node To, PathMessage Message), (long Due, long Order)> _inFlight = new();
    private long _now;

    public ProbedCluster(int size, Random random, int daemons = int.MaxValue)
    {
        _random = random;
        Nodes = [.. Enumerable.Range(0, size).Select(static number => new Node(number))];
        foreach (Node node in Nodes.Take(daemons))
            StartDaemon(node);
    }

    public Node[] Nodes { get; }

    public Dictionary<(Node From, Node To), LinkFault> Faults { get; } = [];

    /// <summary>The ticks that a packet takes in each direction.</summary>
    public int Latency { get; set; }

    /// <summary>The MTU that the tasks' network was created with, or 0.</summary>
    public int NetworkMtu { get; set; }

    public long Packets { get; private set; }

    public void StartDaemon(Node node)
    {
        node.Inbox.Clear();
        node.Monitor = new PathMonitor((ulong)_random.NextInt64(), (path, message) =>
            Send(node, Nodes[(int)(path.Peer.Value - Nodes[0].Address.Value)], message)
        );
        node.SetReady(node.IsReady);
        Tell(node);
    }

    /// <summary>Gives a node the table that managers would send.</summary>
    public void Tell(Node node)
    {
        NetworkTable table = new([Ingress with { Mtu = NetworkMtu }], [], [.. Nodes.Select(EndpointOf)])
        {
            NodeAddress = node.Address,
            Nodes =
            [
                .. Nodes.Select(static one => new NodeEndpoint(one.Id, one.Address)
                {
                    AnswersProbes = !one.IsReleased,
                }),
            ],
        };
        node.Monitor?.UseTable(table, Mtus with { Plain = node.Mtu });
        node.Decide();
    }

    public void TellAll() => Array.ForEach(Nodes, Tell);

    public void Run(double seconds, Action? afterTick = null)
    {
        for (int i = 0; i < seconds * PathMonitor.TicksPerSecond; i++)
        {
            foreach (Node node in Nodes)
                node.Tick();
            while (_inFlight.TryPeek(out var packet, out var at) && at.Due <= _now)
            {
                _inFlight.Dequeue();
                Deliver(packet.From, packet.To, packet.Message);
            }

            _now++;
            afterTick?.Invoke();
        }
    }

    private static TaskEndpoint EndpointOf(Node node) =>
        new()
        {
            Id = node.Task,
            ServiceId = new ServiceId(1_000_000),
            NodeId = node.Id,
            NodeAddress = node.Address,
            Addresses = [new AttachedAddress(Ingress.Id, node.Address)],
            TakesConnections = !node.IsDown && node.ListedRole != MemberRole.Standby,
            IsOpening = !node.IsDown && node.ListedRole == MemberRole.Standby,
            Role = node.ListedRole,
            Absence =
                node.IsDown && node.ListedRole != MemberRole.Standby
                    ? EndpointAbsence.ServesIfReachable
                    : EndpointAbsence.None,
        };

    private bool Send(Node from, Node to, PathMessage message)
    {
        Packets++;
        int size = message.Kind == PathMessageKind.Report ? 0 : message.FullSize;
        bool isLost = Faults.GetValueOrDefault((from, to)) switch
        {
            LinkFault.Blocked => true,
            LinkFault.DropsLarge => size > 1000,
            LinkFault.Lossy => _random.Next(10) == 0,
            _ => size > to.Mtu,
        };
        if (!isLost && !to.IsReleased)
            _inFlight.Enqueue((from, to, message), (_now + Latency, Packets));
        return true;
    }

    private void Deliver(Node from, Node to, PathMessage message)
    {
        to.Inbox.Enqueue((new PathKey(from.Address, IsEncrypted: false), message));
        if (message.Kind == PathMessageKind.Probe)
            Send(to, from, message with { Kind = PathMessageKind.Echo });
    }

    internal sealed class Node(int number)
    {
        public NodeId Id { get; } = new((UInt128)(number + 1));

        public NetworkAddress Address { get; } = NetworkAddress.FromV4(0x0a000001 + (uint)number);

        public TaskId Task { get; set; } = new((UInt128)(number + 1));

        public Queue<(PathKey From, PathMessage Message)> Inbox { get; } = new();

        /// <summary>Null while the daemon is down.</summary>
        public PathMonitor? Monitor { get; set; }

        /// <summary>The daemon gets no CPU time for so many ticks.</summary>
        public int StalledTicks { get; set; }

        public int Mtu { get; set; } = Mtus.Plain;

        public bool IsReleased { get; set; }

        /// <summary>Whether the managers have lost the node.</summary>
        public bool IsDown { get; set; }

        public bool IsReady { get; private set; } = true;

        public bool IsPrimary { get; private set; }

        /// <summary>The task's role in the managers' table.</summary>
        public MemberRole ListedRole { get; set; }

        /// <summary>The nodes to which the kernel's rules lead. They change only when the monitor announces news.</summary>
        public NodeId[] Uses { get; private set; } = [];

        public void SetReady(bool isReady)
        {
            IsReady = isReady;
            if (Monitor?.UseReadyTasks(isReady ? [Task] : [], IsPrimary ? [Task] : []) == true)
                Decide();
        }

        public void SetPrimary(bool isPrimary)
        {
            IsPrimary = isPrimary;
            SetReady(IsReady);
        }

        public void Tick()
        {
            if (Monitor is null || StalledTicks-- > 0)
                return;
            while (Inbox.TryDequeue(out var packet))
                Monitor.Receive(packet.From, packet.Message);
            if (Monitor.Tick())
                Decide();
        }

        public void Decide()
        {
            if (Monitor?.Decide().Table is { } table)
                Uses = [.. table.Tasks.Where(static task => task.TakesConnections).Select(static task => task.NodeId)];
        }
    }
}
