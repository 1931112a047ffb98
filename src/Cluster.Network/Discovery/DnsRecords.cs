using System.Globalization;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Members;

namespace Cluster.Network.Discovery;

/// <summary>
/// The DNS names of one network, in lower case. A service's name and aliases resolve to its virtual IP, or to its
/// active tasks if it has none; with the prefix <c>tasks.</c> they always resolve to the tasks. Each task resolves by
/// its own name and by its short id, the container's default host name. Any name may have the network's name as a
/// suffix, as in <c>db.shop_default</c>. If stacks on a shared network use the same service name, a query resolves
/// within the caller's own stack, and other stacks do not get a name that the managers made private. Pure and immutable.
/// </summary>
internal sealed class DnsRecords
{
    private const string TasksPrefix = "tasks.";

    private readonly Dictionary<string, List<IPAddress>> _addresses = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IPAddress> _tasks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<(IPAddress Address, bool IsActive)>> _hosts = new(StringComparer.Ordinal);
    private readonly Model.Addresses.Subnet _ipv6;
    private readonly string _suffix;
    private readonly Dictionary<IPAddress, string> _names = [];
    private readonly Dictionary<TaskId, string> _stacks = [];
    private readonly List<VirtualService> _services = [];

    /// <summary>The names of the services. One whose names are private shares none of these by an alias.</summary>
    private readonly HashSet<string> _fullNames = new(StringComparer.OrdinalIgnoreCase);

    private DnsRecords(NetworkAssignment network) => (_ipv6, _suffix) = (network.Ipv6Subnet, "." + network.Name.ToLowerInvariant());

    public bool IsDualStack => !_ipv6.IsNone;

    /// <summary>
    /// The services that have a virtual IP, ordered by id. Services with an IPv6 address appear a second time with that
    /// address.
    /// </summary>
    public IReadOnlyList<VirtualService> Services => _services;

    public static IReadOnlyDictionary<NetworkId, DnsRecords> Read(NetworkTable table)
    {
        Dictionary<NetworkId, DnsRecords> names =
            table.Networks.Where(network => !network.IsIngress).ToDictionary(network => network.Id, network => new DnsRecords(network));
        ILookup<ServiceId, TaskEndpoint> tasks = table.Tasks.ToLookup(task => task.ServiceId);
        foreach (ServiceEndpoint service in table.Services)
        {
            foreach (NetworkAttachment attachment in service.Networks) names.GetValueOrDefault(attachment.Id)?._fullNames.Add(service.Name);
        }

        foreach (ServiceEndpoint service in table.Services)
        {
            foreach (NetworkAttachment attachment in service.Networks)
                names.GetValueOrDefault(attachment.Id)?.Add(attachment.Id, service, attachment, tasks[service.Id]);
        }

        return names;
    }

    /// <summary>Returns the stack whose services the task resolves first, or null if the task is in no stack.</summary>
    public string? StackOf(TaskId task) => _stacks.GetValueOrDefault(task);

    /// <summary>Returns the name that a task of this stack means, if the stack has such a service.</summary>
    public static string InStack(string stack, string name) =>
        name.StartsWith(TasksPrefix, StringComparison.Ordinal) ? TasksPrefix + stack + name[TasksPrefix.Length..] : stack + name;

    /// <summary>Returns null if the name is unknown on this network, and an empty list if no task backs it.</summary>
    public IReadOnlyList<IPAddress>? Find(string name) =>
        FindShort(name) ?? (name.EndsWith(_suffix, StringComparison.Ordinal) ? FindShort(name[..^_suffix.Length]) : null);

    /// <summary>Like <see cref="Find"/>, for IPv6. Also returns an empty list if the network has no IPv6.</summary>
    public IReadOnlyList<IPAddress>? FindIpv6(string name) => Find(name) is { } addresses ? IsDualStack ? InIpv6(addresses) : [] : null;

    /// <summary>Returns the name for an address (reverse lookup).</summary>
    public string? FindName(IPAddress address) => _names.GetValueOrDefault(address);

    private IReadOnlyList<IPAddress>? FindShort(string name) =>
        _addresses.GetValueOrDefault(name) ?? (_tasks.TryGetValue(name, out IPAddress? task) ? [task] : FindHost(name));

    /// <summary>
    /// A host name resolves before its task is healthy, since members of a cluster look for each other first. Where
    /// several tasks have the same one, as during an update, those that take connections are preferred.
    /// </summary>
    private List<IPAddress>? FindHost(string name)
    {
        if (!_hosts.TryGetValue(name, out List<(IPAddress Address, bool IsActive)>? tasks)) return null;
        bool isAnyActive = tasks.Exists(static task => task.IsActive);
        return [.. tasks.Where(task => task.IsActive == isAnyActive).Select(static task => task.Address)];
    }

    private void AddHost(string name, IPAddress address, bool isActive)
    {
        if (!_hosts.TryGetValue(name, out List<(IPAddress, bool)>? tasks)) _hosts.Add(name, tasks = []);
        tasks.Add((address, isActive));
    }

    private void Add(NetworkId network, ServiceEndpoint service, NetworkAttachment attachment, IEnumerable<TaskEndpoint> tasks)
    {
        List<IPAddress> active = [], opening = [];
        List<(string Name, IPAddress Address)> waiting = [];
        string? stack = StackOf(service.Name, attachment.Aliases);
        bool isPrivate = service.PrivateNameOn.Contains(network);
        bool IsShared(string name) => !isPrivate || !service.Name.EndsWith("_" + name, StringComparison.OrdinalIgnoreCase);
        foreach (TaskEndpoint task in tasks)
        {
            if (stack is not null) _stacks[task.Id] = stack;
            if (AddressOn(network, task.Addresses) is not { } address) continue;
            if (task.TakesConnections) active.Add(address);
            else if (task.IsOpening) opening.Add(address);
            string name = NameOf(task, service);
            Name(address, task is { Role: not MemberRole.None, Hostname.Length: > 0 } ? task.Hostname : name);
            _tasks[name.ToLowerInvariant()] = address; // also before it takes connections: those of one service may have to find each other first
            _tasks[task.Id.ShortText] = address;
            if (task.Hostname.Length == 0 || task.Absence == EndpointAbsence.Replaced) continue;
            if (task is { Role: not MemberRole.None, IsOpening: true }) waiting.Add((task.Hostname.ToLowerInvariant(), address));
            if (IsShared(task.Hostname)) AddHost(task.Hostname.ToLowerInvariant(), address, task.TakesConnections);
            if (stack is not null) AddHost(stack + task.Hostname.ToLowerInvariant(), address, task.TakesConnections);
        }

        IPAddress? own = AddressOn(network, service.Addresses);
        if (own is not null)
        {
            _services.Add(new VirtualService(own, active.ToValueList()));
            if (IsDualStack) _services.Add(new VirtualService(_ipv6.AddressOf(own), InIpv6(active)));
            Name(own, service.Name);
        }

        IEnumerable<string> names = attachment.Aliases.Where(alias => !isPrivate || !_fullNames.Contains(alias)).Prepend(service.Name)
            .Select(static name => name.ToLowerInvariant());
        if (stack is not null) names = names.SelectMany(name => (string[])[name, stack + name]);
        foreach (string name in names.Where(IsShared).Distinct(StringComparer.Ordinal))
        {
            // Members with a service each find one another before they are ready, if their host names are the services' names.
            IPAddress[] hosts = [.. waiting.Where(one => name == one.Name || name == stack + one.Name).Select(static one => one.Address)];
            if (active.Count == 0 && hosts.Length > 0) Add(name, hosts);
            else Add(name, own is null ? active : [own]);
            Add(TasksPrefix + name, active.Concat(opening)); // peers look for each other before they serve others
        }
    }

    /// <summary>A service <c>shop_db</c> with the alias <c>db</c> belongs to the stack <c>shop</c>.</summary>
    private static string? StackOf(string service, ValueList<string> aliases) =>
        aliases.FirstOrDefault(alias => service.EndsWith("_" + alias, StringComparison.Ordinal)) is { } own
            ? service[..^own.Length].ToLowerInvariant()
            : null;

    /// <summary>A standalone container counts as a service of its own.</summary>
    private static string NameOf(TaskEndpoint task, ServiceEndpoint service) => task switch
    {
        { Slot: > 0 } => $"{service.Name}.{task.Slot.ToString(CultureInfo.InvariantCulture)}.{task.Id}",
        { IsStandalone: true } => service.Name,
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
