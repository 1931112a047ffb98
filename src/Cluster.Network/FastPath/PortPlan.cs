using Cluster.Agent.Networking;
using Cluster.Network.Bpf;

namespace Cluster.Network.FastPath;

/// <summary>
/// Decides which published ports take the fast path, as rows of the <see cref="FastPathMaps"/>. A port takes it only if
/// it reaches all active tasks, so that each keeps its share of the connections. Pure.
/// </summary>
internal sealed class PortPlan
{
    private readonly NetworkTable _table;
    private readonly NetworkId? _ingress;
    private readonly IReadOnlyDictionary<TaskId, Link> _devices;
    private readonly IReadOnlyDictionary<IPAddress, ProbeAnswer?> _answers;
    private readonly bool _hasDefaultRoute;

    /// <param name="devices">The devices of the tasks on this node.</param>
    /// <param name="answers">What the <see cref="NodesOfTasks"/> have answered.</param>
    /// <param name="taken">TCP ports that have another use on this node.</param>
    public PortPlan(
        NetworkTable table, IReadOnlyDictionary<TaskId, Link> devices, IReadOnlyDictionary<IPAddress, ProbeAnswer?> answers, IReadOnlySet<int> taken,
        bool hasDefaultRoute)
    {
        (_table, _devices, _answers, _hasDefaultRoute) = (table, devices, answers, hasDefaultRoute);
        _ingress = table.FindIngress()?.Id;
        ILookup<ServiceId, TaskEndpoint> tasks = table.Tasks.Where(task => NameOf(task) != 0).ToLookup(static task => task.ServiceId);
        foreach (ServiceEndpoint service in table.Services)
        {
            ValueList<PortSpec> ports = service.PublishedPorts.Where(IsSuited).ToValueList();
            if (ports.IsEmpty) continue;
            foreach (TaskEndpoint task in tasks[service.Id]) AddTask(task, ports);
            foreach (IGrouping<bool, PortSpec> alike in ports.Where(port => !taken.Contains(port.PublishedPort)).GroupBy(port => port.IsLocalOnly))
                AddPorts([.. alike], [.. tasks[service.Id].Where(task => task.TakesConnections && (IsHere(task) || (!alike.Key && IsRemote(task))))]);
        }
    }

    public Dictionary<BpfRow, BpfRow> Ports { get; } = [];

    public Dictionary<BpfRow, BpfRow> Choices { get; } = [];

    public Dictionary<BpfRow, BpfRow> Tasks { get; } = [];

    /// <summary>The ports for which each task of this node must be prepared.</summary>
    public Dictionary<TaskId, ValueList<PortSpec>> Served { get; } = [];

    /// <summary>The nodes whose silence keeps a port on the usual path.</summary>
    public SortedSet<Model.Addresses.NetworkAddress> Silent { get; } = [];

    /// <summary>Returns the other nodes that run a task behind a published port.</summary>
    public static List<IPAddress> NodesOfTasks(NetworkTable table)
    {
        HashSet<ServiceId> services = [.. table.Services.Where(service => service.PublishedPorts.Any(IsSuited)).Select(service => service.Id)];
        return [.. table.Tasks.Where(task => services.Contains(task.ServiceId)).Select(static task => task.NodeAddress).Distinct()
            .Where(node => node.IsV4 && node != table.NodeAddress).Select(static node => node.ToIPAddress())];
    }

    private static bool IsSuited(PortSpec port) =>
        port is { Protocol: PortProtocol.Tcp, Mode: PublishMode.Ingress, PublishedPort: > 0, IsPublic: true, KeepsClients: false };

    private static int TagOf(TaskEndpoint task) => (int)(task.Id.Value & 0x3fffffff);

    private void AddTask(TaskEndpoint task, ValueList<PortSpec> ports)
    {
        if (_devices.TryGetValue(task.Id, out Link? device))
        {
            Served[task.Id] = ports;
            Tasks[new(NameOf(task))] = new(0, 0, device.Index, 2 * TagOf(task) + (task.TakesConnections ? 1 : 0));
        }
        else if (AnswerOf(task) is { } answer)
        {
            Tasks[new(NameOf(task))] = answer.Hardware with { Fourth = 2 * TagOf(task) + (task.TakesConnections ? 1 : 0) };
        }
    }

    /// <summary>The ports share one list of tasks, which is named after the first.</summary>
    private void AddPorts(List<PortSpec> ports, List<TaskEndpoint> active)
    {
        List<TaskEndpoint> beyond = active.FindAll(task => !IsHere(task) && AnswerOf(task) is not { IsRecent: true });
        Silent.UnionWith(beyond.Select(static task => task.NodeAddress));
        if (active.Count == 0 || beyond.Count > 0) return;
        int list = ports[0].PublishedPort;
        bool answersAll = active.TrueForAll(task => IsHere(task) ? _hasDefaultRoute : AnswerOf(task) is { HasDefaultRoute: true });
        foreach ((int position, TaskEndpoint task) in active.Index()) Choices[new(list, position)] = new(NameOf(task), TagOf(task));
        foreach (PortSpec port in ports) Ports[new(BpfRow.Short(port.PublishedPort))] = new(list, active.Count, answersAll ? 1 : 0);
    }

    private bool IsHere(TaskEndpoint task) => _devices.ContainsKey(task.Id);

    private bool IsRemote(TaskEndpoint task) => task.NodeAddress.IsV4 && task.NodeAddress != _table.NodeAddress;

    private ProbeAnswer? AnswerOf(TaskEndpoint task) => IsRemote(task) ? _answers.GetValueOrDefault(task.NodeAddress.ToIPAddress()) : null;

    /// <summary>Returns the task's ingress address, or 0 if it has none.</summary>
    private int NameOf(TaskEndpoint task) => task.Addresses.Where(own => own.NetworkId == _ingress && own.Address.IsV4)
        .Select(static own => BpfRow.Address(own.Address.ToIPAddress())).FirstOrDefault();
}
