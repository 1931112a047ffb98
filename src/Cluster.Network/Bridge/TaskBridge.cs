using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Cluster.Network.Encryption;
using Cluster.Network.Forwarding;
using Cluster.Network.Mesh;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Bridge;

/// <summary>
/// Attaches tasks to the node's bridge, each with an address, a default route and its host ports. The devices record
/// which task has which address. Used under the network driver's lock.
/// </summary>
internal sealed class TaskBridge
{
    private readonly NetworkOptions _options;
    private readonly RouteSocket _routes;
    private readonly NodeBridge _bridge;
    private readonly Dictionary<IpVersion, PacketForwarding> _forwarding;
    private readonly PortForwards _forwards;
    private readonly RuleList _rules = new();

    public TaskBridge(NetworkOptions options, MeshBypass bypass, RouteSocket routes)
    {
        (_options, _routes) = (options, routes);
        _bridge = new NodeBridge(options);
        _forwarding = IpVersion.Known.ToDictionary(ip => ip, ip => new PacketForwarding(options.RunDirectory, ip, routes));
        _forwards = new PortForwards(
            new BridgeRuleset(options.BridgeName, bypass, options.TunnelPort, MeshRuleset.Tunnel), ip => _forwarding[ip].Prepare(IsOurs), routes);
    }

    /// <summary>The tasks' host ports, as far as they are known since this process started.</summary>
    public IEnumerable<(PortProtocol Protocol, int Port)> Ports => _forwards.Current.Select(forward => (forward.Protocol, forward.Port));

    /// <summary>The tables and chains in the kernel, including those of other programs.</summary>
    public IReadOnlyList<string> Rules => _rules.Read();

    /// <summary>Returns the tables and chains that the kernel should have for these tasks.</summary>
    /// <param name="hasInternal">Whether one of the tasks is internal, and may only reply.</param>
    public IEnumerable<string> RulesOf(IEnumerable<TaskId> tasks, bool hasInternal) =>
    [
        .. _forwards.Tables, .. hasInternal ? (string[])[InternalRules.Name] : [],
        .. tasks.Where(Addresses().ContainsKey).Select(static task => EndpointRules.ChainOf(TaskDevice.NameOf(task))),
    ];

    /// <summary>Returns those of the tasks whose veth pair, or the bridge itself, is gone, down or disconnected.</summary>
    public TaskId[] FindUnplugged(IReadOnlyCollection<TaskId> tasks)
    {
        if (tasks.Count == 0 || _bridge.Find(_routes) is not { Link: { IsUp: true } bridge }) return [.. tasks];
        HashSet<string> plugged = [.. _routes.Links().Where(link => link.IsUp && link.Master == bridge.Index).Select(static link => link.Name)];
        return [.. tasks.Where(task => !plugged.Contains(TaskDevice.NameOf(task)))];
    }

    /// <summary>Restores rules that another program removed. <see cref="Plug"/> restores the per-task rules.</summary>
    public void Restore()
    {
        _forwards.Forget();
        if (_bridge.Find(_routes) is not null) Ensure();
    }

    public void FollowAddresses()
    {
        if (_forwards.IsOutdated()) Restore();
    }

    /// <summary>
    /// Switches forwarding on again if another program has switched it off, and returns those IP versions. The rules are
    /// rewritten first, because they must now confine forwarding to containers.
    /// </summary>
    public IReadOnlyList<IpVersion> RestoreForwarding()
    {
        IpVersion[] off = [.. _forwarding.Keys.Where(static ip => !DeviceSettings.IsForwarding(ip))];
        if (off.Length == 0 || _bridge.Find(_routes) is null) return [];
        Restore();
        return off;
    }

    /// <summary>Ensures that the bridge and its rules exist, and returns its subnet.</summary>
    public IPNetwork Ensure()
    {
        IPNetwork subnet = _bridge.Ensure(_routes).Subnet;
        _forwards.Ensure(subnet);
        DeviceSettings.MakeRoomForConnections();
        SwitchOnForwarding();
        return subnet;
    }

    /// <summary>Connects the task's namespace, and returns the task's address and the node's.</summary>
    /// <param name="isInternal">Whether the task may only reply, and not open connections.</param>
    public (IPAddress Task, IPAddress Node) Plug(
        Agent.Networking.NetworkRequest request, bool isInternal, RouteSocket inside, SafeFileHandle taskNamespace)
    {
        TaskId taskId = request.TaskId;
        (Link bridge, IPNetwork subnet) = _bridge.Ensure(_routes);
        IReadOnlyDictionary<TaskId, IPAddress> addresses = Addresses();
        if (!addresses.TryGetValue(taskId, out IPAddress? address) || !subnet.Contains(address))
            address = ChooseAddress(taskId, subnet, addresses.Values);
        TaskDevice device = new(taskId, address);
        (Link peer, bool hasIpv6) =
            VethPair.Plug(device, TaskDevice.PeerName, _routes, bridge, inside, taskNamespace, subnet.PrefixLength, Ipv6);
        // If bridged traffic passes through netfilter, a task's connection to its own published port never leaves the
        // bridge.
        _routes.EnableHairpin(_routes.GetLink(TaskDevice.NameOf(taskId)));
        IPAddress gateway = AddressPool.Gateway(subnet);
        inside.SetRoute(peer, RouteSettings.Default(gateway));
        if (hasIpv6) inside.SetRoute(peer, RouteSettings.Default(Ipv6.AddressOf(gateway)));
        if (isInternal) Nftables.Apply(InternalRules.Render());
        Nftables.Apply(EndpointRules.Render(device, gateway, Ipv6, isInternal, request.IsFirewalled));
        _forwards.Set(subnet, address, (request with { HostPorts = [.. request.HostPorts.Where(static port => port.Restrictions.IsEmpty)] }).Ports);
        SwitchOnForwarding();
        return (address, gateway);
    }

    /// <summary>
    /// Removes the rules first, because the device's alias must identify their owner as long as they exist.
    /// </summary>
    public void Unplug(TaskId taskId)
    {
        if (_routes.FindLink(TaskDevice.NameOf(taskId)) is not { } link) return;
        Close(link);
        Remove(link);
    }

    /// <summary>Stops forwarding host ports to the task. Established connections continue.</summary>
    public void Close(TaskId taskId)
    {
        if (_routes.FindLink(TaskDevice.NameOf(taskId)) is { } link) Close(link);
    }

    /// <summary>Returns the addresses of the tasks on the bridge.</summary>
    public IReadOnlyDictionary<TaskId, IPAddress> Addresses()
    {
        Dictionary<TaskId, IPAddress> addresses = [];
        foreach (Link link in _routes.Links())
        {
            if (TaskDevice.TryParse(link, out TaskDevice? device)) addresses[device.TaskId] = device.Address;
        }

        return addresses;
    }

    /// <summary>Removes the devices and ports of all other tasks, even if their namespaces are gone.</summary>
    public void RemoveOthers(IReadOnlySet<TaskId> wanted)
    {
        HashSet<IPAddress> addresses = [];
        HashSet<string> names = [.. wanted.Select(TaskDevice.NameOf)];
        foreach (Link link in _routes.Links().Where(link => TaskDevice.IsName(link.Name)))
        {
            bool isOurs = TaskDevice.TryParse(link, out TaskDevice? device);
            if (isOurs && wanted.Contains(device!.TaskId)) addresses.Add(device.Address);
            else if (isOurs || _bridge.Find(_routes) is { } found && link.Master == found.Link.Index
                || !names.Contains(link.Name) && link.Alias.Length == 0 && link.Master == 0)
            {
                Remove(link);
            }
        }

        InternalRules.TakeOver();
        _forwards.Forget();
        _bridge.RemoveOutdated(_routes);
        if (_bridge.Find(_routes) is { } bridge) _forwards.KeepOnly(bridge.Subnet, addresses);
        RemoveRulesWithoutEndpoint();
    }

    /// <summary>
    /// A veth pair also disappears with the namespace of its other end, which leaves its rules behind.
    /// </summary>
    public void RemoveRulesWithoutEndpoint()
    {
        if (_bridge.Find(_routes) is null) return;
        IEnumerable<string> cables = _routes.Links().Select(static link => link.Name);
        foreach (string cable in EndpointRules.Endpoints(Rules).Except(cables)) Nftables.Apply(EndpointRules.Removal(cable));
    }

    public void Remove()
    {
        _bridge.Remove(_routes);
        _forwards.RemoveTable();
        Nftables.Apply(EndpointRules.TableRemoval);
        foreach (PacketForwarding forwarding in _forwarding.Values) forwarding.GoBack(IsOurs);
    }

    private void Close(Link link)
    {
        if (TaskDevice.TryParse(link, out TaskDevice? device) && _bridge.Find(_routes) is { } bridge)
            _forwards.Set(bridge.Subnet, device.Address, []);
    }

    /// <summary>
    /// Removes a veth pair, its flows, and its rules, which not every kernel removes with it. It is switched off first:
    /// without <see cref="DeadBackendRules"/>, a dead task would refuse the connections that still arrive.
    /// </summary>
    private void Remove(Link link)
    {
        _routes.SwitchOff(link);
        Nftables.Apply(EndpointRules.Removal(link.Name));
        if (TaskDevice.TryParse(link, out TaskDevice? device))
        {
            using NetfilterSocket flows = new();
            flows.ForgetRemovedTasks([device.Address], DualStack.Bridge);
        }

        _routes.Delete(link);
    }

    /// <summary>None if the kernel has no IPv6.</summary>
    private static Model.Addresses.Subnet Ipv6 => DeviceSettings.HasIpv6 ? DualStack.Bridge : default;

    private void SwitchOnForwarding()
    {
        foreach (PacketForwarding forwarding in _forwarding.Values) forwarding.SwitchOn();
        ConnectionTimeouts.Keep();
    }

    private bool IsOurs(string device) =>
        device.Equals(_options.BridgeName, StringComparison.Ordinal) || device.Equals(MeshRuleset.Tunnel, StringComparison.Ordinal)
            || TaskDevice.IsName(device) || InnerAddress.IsDeviceName(device);

    private static IPAddress ChooseAddress(TaskId taskId, IPNetwork subnet, IEnumerable<IPAddress> taken) =>
        AddressPool.Choose(subnet, taskId, taken.ToHashSet())
            ?? throw new RuntimeException($"all addresses of the bridge's subnet {subnet} are in use on this node", IsTemporary: true);
}
