using System.Globalization;
using Cluster.Network.Bpf;

namespace Cluster.Network.FastPath;

/// <summary>
/// All that the programs of the fast path know. A task is named by its ingress address. The name of the filter lists the
/// maps that the programs write, so the next process continues their connections.
/// </summary>
internal sealed class FastPathMaps : IDisposable
{
    /// <summary>The names of all our filters begin with this.</summary>
    public const string Owner = "cluster-fast-path";

    public const int MostRows = 65_536;

    /// <summary>Count it up when the rows of an inherited map change their meaning.</summary>
    private const string Format = "1";

    private const int MostConnections = 131_072, MostNodes = 4096;

    private readonly List<BpfMap> _inherited = [];

    /// <param name="previous">The <see cref="FilterName"/> that the device has, if any.</param>
    public FastPathMaps(string? previous)
    {
        Queue<string> ids = new(previous?.Split(' ') is [Owner, Format, .. var listed] ? listed : []);
        (Established, Passing, Clients) = (Inherit(MostConnections), Inherit(MostRows), Inherit(MostRows));
        (Senders, Answers) = (Inherit(MostNodes), Inherit(MostNodes));

        BpfMap Inherit(int capacity)
        {
            _inherited.Add(ids.TryDequeue(out string? id) ? BpfMap.Open(int.Parse(id, CultureInfo.InvariantCulture)) : BpfMap.Cache(capacity));
            return _inherited[^1];
        }
    }

    public string FilterName => $"{Owner} {Format} {string.Join(' ', _inherited.Select(static map => map.Id))}";

    /// <summary>The addresses of the other nodes.</summary>
    public BpfMap Nodes { get; } = BpfMap.Table(MostRows);

    /// <summary>Published port → a list in <see cref="Choices"/>, its length, whether clients beyond the subnet can be answered.</summary>
    public BpfMap Ports { get; } = BpfMap.Table(MostRows);

    /// <summary>List, position → task, its tag. The tag tells it from a later task with the same address.</summary>
    public BpfMap Choices { get; } = BpfMap.Table(MostRows);

    /// <summary>Task → hardware address of its node, its device if it is here, twice its tag plus 1 if it takes connections.</summary>
    public BpfMap Tasks { get; } = BpfMap.Table(MostRows);

    /// <summary>Hardware address, address and VNI of a task here → the shortcut of that network, the task's device behind it.</summary>
    public BpfMap Endpoints { get; } = BpfMap.Table(MostRows / 4);

    /// <summary>Hardware address and VNI of a task on a neighbour → hardware address and address of that node.</summary>
    public BpfMap RemoteEndpoints { get; } = BpfMap.Table(MostRows);

    /// <summary>Client's address, its port, published port → task, its tag, stage.</summary>
    public BpfMap Established { get; }

    /// <summary>The same for connections that open or close. They displace no established one.</summary>
    public BpfMap Passing { get; }

    /// <summary>Whom a task may answer: its device, the client's address, the address and port to which the client connected.</summary>
    public BpfMap Clients { get; }

    /// <summary>The same for clients that have sent only a SYN, so that a flood of these displaces no other.</summary>
    public BpfMap NewClients { get; } = BpfMap.Cache(MostRows / 4);

    /// <summary>Task's device, published port → when it last accepted a connection.</summary>
    public BpfMap Accepted { get; } = BpfMap.Cache(MostNodes);

    /// <summary>Hardware address of a node on this Ethernet → its address.</summary>
    public BpfMap Senders { get; }

    /// <summary>Address of a node → its hardware address, the time and the hops of the last probe that it sent back.</summary>
    public BpfMap Answers { get; }

    public void Dispose()
    {
        foreach (BpfMap map in (BpfMap[])[Nodes, Ports, Choices, Tasks, Endpoints, RemoteEndpoints, NewClients, Accepted, .. _inherited])
            map.Dispose();
    }
}
