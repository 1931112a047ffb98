using System.Globalization;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;

namespace Cluster.Network.Names;

/// <summary>
/// The names of one network, in lower case: a service's name and its aliases stand for the service's address, or for its active tasks where it has
/// none; with <c>tasks.</c> before them for the tasks always. Each task has its own name, and what its container calls itself. The network's name
/// may stand behind all of them, as in <c>db.shop_default</c>. Stacks may call their services the same, and share a network: who asks means that of
/// its own stack. Pure, and does not change once it is made.
/// </summary>
internal sealed class NetworkNames
{
    private const string TasksPrefix = "tasks.";

    private readonly Dictionary<string, List<IPAddress>> _addresses = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IPAddress> _tasks = new(StringComparer.Ordinal);
    private readonly Model.Addresses.Subnet _ipv6;
    private readonly string _suffix;
    private readonly Dictionary<IPAddress, string> _names = [];
    private readonly Dictionary<TaskId, string> _stacks = [];
    private readonly List<VirtualService> _services = [];

    private NetworkNames(NetworkAssignment network) => (_ipv6, _suffix) = (network.Ipv6Subnet, "." + network.Name.ToLowerInvariant());

    public bool IsDualStack => !_ipv6.IsNone;

    /// <summary>Services with an address of their own, in the order of their ids; once more with their IPv6 addresses where there are some.</summary>
    public IReadOnlyList<VirtualService> Services => _services;

    public static IReadOnlyDictionary<NetworkId, NetworkNames> Read(NetworkTable table)
    {
        Dictionary<NetworkId, NetworkNames> names =
            table.Networks.Where(network => !network.IsIngress).ToDictionary(network => network.Id, network => new NetworkNames(network));
        ILookup<ServiceId, TaskEndpoint> tasks = table.Tasks.ToLookup(task => task.ServiceId);
        foreach (ServiceEndpoint service in table.Services)
        {
            foreach (NetworkAttachment attachment in service.Networks)
                names.GetValueOrDefault(attachment.Id)?.Add(attachment.Id, service, attachment, tasks[service.Id]);
        }

        return names;
    }

    /// <summary>Before the names of the services that this task means first; null: it is in no stack.</summary>
    public string? StackOf(TaskId task) => _stacks.GetValueOrDefault(task);

    /// <summary>What somebody of this stack means by the name, if the stack has it.</summary>
    public static string InStack(string stack, string name) =>
        name.StartsWith(TasksPrefix, StringComparison.Ordinal) ? TasksPrefix + stack + name[TasksPrefix.Length..] : stack + name;

    /// <summary>Null when the name is none of this network's; empty when nothing runs behind it.</summary>
    public IReadOnlyList<IPAddress>? Find(string name) =>
        FindShort(name) ?? (name.EndsWith(_suffix, StringComparison.Ordinal) ? FindShort(name[..^_suffix.Length]) : null);

    /// <summary>The same for IPv6; empty also where the network has none.</summary>
    public IReadOnlyList<IPAddress>? FindIpv6(string name) => Find(name) is { } addresses ? IsDualStack ? InIpv6(addresses) : [] : null;

    /// <summary>Who has this address.</summary>
    public string? FindName(IPAddress address) => _names.GetValueOrDefault(address);

    private IReadOnlyList<IPAddress>? FindShort(string name) =>
        _addresses.GetValueOrDefault(name) ?? (_tasks.TryGetValue(name, out IPAddress? task) ? [task] : null);

    private void Add(NetworkId network, ServiceEndpoint service, NetworkAttachment attachment, IEnumerable<TaskEndpoint> tasks)
    {
        List<IPAddress> active = [], opening = [];
        string? stack = StackOf(service.Name, attachment.Aliases);
        foreach (TaskEndpoint task in tasks)
        {
            if (stack is not null) _stacks[task.Id] = stack;
            if (AddressOn(network, task.Addresses) is not { } address) continue;
            if (task.TakesConnections) active.Add(address);
            else if (task.IsOpening) opening.Add(address);
            string name = NameOf(task, service);
            Name(address, name);
            _tasks[name.ToLowerInvariant()] = address; // also before it takes connections: those of one service may have to find each other first
            _tasks[task.Id.ShortText] = address;
        }

        IPAddress? own = AddressOn(network, service.Addresses);
        if (own is not null)
        {
            _services.Add(new VirtualService(own, active.ToValueList()));
            if (IsDualStack) _services.Add(new VirtualService(_ipv6.AddressOf(own), InIpv6(active)));
            Name(own, service.Name);
        }

        IEnumerable<string> names = attachment.Aliases.Prepend(service.Name).Select(static name => name.ToLowerInvariant());
        if (stack is not null) names = names.SelectMany(name => (string[])[name, stack + name]);
        foreach (string name in names.Distinct(StringComparer.Ordinal))
        {
            Add(name, own is null ? active : [own]);
            Add(TasksPrefix + name, active.Concat(opening)); // peers look for each other before they serve others
        }
    }

    /// <summary>A service <c>shop_db</c> that is also called <c>db</c> is that of the stack <c>shop</c>.</summary>
    private static string? StackOf(string service, ValueList<string> aliases) =>
        aliases.FirstOrDefault(alias => service.EndsWith("_" + alias, StringComparison.Ordinal)) is { } own
            ? service[..^own.Length].ToLowerInvariant()
            : null;

    /// <summary>A container that is no task is a service by itself.</summary>
    private static string NameOf(TaskEndpoint task, ServiceEndpoint service) => task switch
    {
        { Slot: > 0 } => $"{service.Name}.{task.Slot.ToString(CultureInfo.InvariantCulture)}.{task.Id}",
        _ when task.Id.Value == service.Id.Value => service.Name,
        _ => $"{service.Name}.{task.NodeId}.{task.Id}",
    };

    /// <summary>Services may share an alias.</summary>
    private void Add(string name, IEnumerable<IPAddress> addresses)
    {
        if (!_addresses.TryGetValue(name, out List<IPAddress>? all)) _addresses.Add(name, all = []);
        all.AddRange(addresses);
    }

    private void Name(IPAddress address, string name)
    {
        _names.TryAdd(address, name);
        if (IsDualStack) _names.TryAdd(_ipv6.AddressOf(address), name);
    }

    private ValueList<IPAddress> InIpv6(IEnumerable<IPAddress> addresses) => addresses.Select(address => _ipv6.AddressOf(address)).ToValueList();

    private static IPAddress? AddressOn(NetworkId network, ValueList<AttachedAddress> addresses)
    {
        foreach (AttachedAddress address in addresses)
        {
            if (address.NetworkId == network && address.Address.IsV4) return address.Address.ToIPAddress();
        }

        return null;
    }
}
