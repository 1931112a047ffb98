using Cluster.Model.Addresses;
using Cluster.Network.Overlay;

namespace Cluster.Network.Mesh;

/// <summary>
/// The device over which nodes forward connections to published ports, in the node's own namespace. Its MAC address
/// contains the node's tag (<see cref="OverlayAddress.TagOf(IPAddress)"/>).
/// It has a route to each task on another node (the rest of the ingress subnet may be
/// used differently here), and one back to where a connection came from.
/// </summary>
internal static class MeshTunnel
{
    private const int ReplyTable = 0x6d65, RulePriority = 500;

    /// <summary>No device has this address. The rules set the MAC address of packets on this route.</summary>
    public static readonly IPAddress Gateway = IPAddress.Parse("169.254.77.1"), Ipv6Gateway = IPAddress.Parse("fe80::77:1");

    /// <summary>
    /// The address of the device on every node. Without one, reverse path filtering (rp_filter) would drop all its
    /// packets.
    /// </summary>
    public static readonly IPAddress Own = IPAddress.Parse(NodeDevices.MeshAddress);

    public static byte[] HardwareAddress(IPAddress node) => [0x02, 0x43, .. OverlayAddress.TagOf(node).GetAddressBytes()];

    public static string HardwareAddressText(IPAddress node) => Ipv4Subnet.Text(HardwareAddress(node));

    /// <summary>Returns the mark that identifies connections from a node.</summary>
    public static string MarkOf(IPAddress node) => $"0x{Ipv4Subnet.Number(OverlayAddress.TagOf(node)):x8}";

    /// <summary>Returns true if the device was created, in which case rules that name it must be reapplied.</summary>
    public static bool Ensure(RoutingMesh state, Underlay underlay, string bridge, RouteSocket routes)
    {
        VxlanSettings settings = new(state.Network.Vni, underlay.Source, underlay.Port, underlay.InnerMtu, HardwareAddress(underlay.Address));
        Link? device = routes.FindLink(MeshRuleset.Tunnel);
        bool isNew = device is null || !device.Alias.Equals(settings.Alias, StringComparison.Ordinal);
        if (isNew)
        {
            if (device is not null) routes.Delete(device);
            routes.AddVxlan(MeshRuleset.Tunnel, settings);
            device = routes.GetLink(MeshRuleset.Tunnel);
        }

        Configure();
        if (device!.Mtu != underlay.MeshMtu) routes.SetMtu(device, underlay.MeshMtu);
        routes.AddAddress(device!, Own, 32);
        routes.SwitchOn(device!);
        routes.SetNeighbour(device!, Neighbour.At(NeighbourTable.Address, HardwareAddress(IPAddress.Any), Gateway));
        routes.SetRoute(device!, RouteSettings.Default(Gateway) with { IsOnLink = true, Table = ReplyTable });
        // Add the rule only once a local task accepts mesh connections, because a routing rule slows down every
        // packet's route lookup.
        if (state.OpenPorts.Count > 0) routes.AddRule(Rule(NetlinkFamily.Ipv4, bridge));
        SetNodes(device!, [.. state.Nodes.Select(node => Neighbour.At(NeighbourTable.Tunnel, HardwareAddress(node), node))], routes);
        if (underlay.CarriesIpv6(state.Network)) EnsureIpv6(device!, bridge, routes);
        // Without a source, the kernel takes the machine's first address, which other nodes may have too. The rules
        // translate this one to the node's address. That cannot be the source itself: the kernel deletes a route when its
        // source is gone for a moment, and behind a NAT no device has it.
        foreach (IPNetwork task in TasksOf(state).Except(routes.Destinations(device!, Own)))
            routes.SetRoute(device!, Route(task) with { Source = Own });
        if (isNew) routes.SetAlias(device!, settings.Alias); // the last: it says that all of this is there
        return isNew;
    }

    /// <summary>Names a part that is missing since <see cref="Ensure"/>, or returns null.</summary>
    public static string? FindDamage(RoutingMesh state, RouteSocket routes)
    {
        if (routes.FindLink(MeshRuleset.Tunnel) is not { IsUp: true } device) return $"the device {MeshRuleset.Tunnel}";
        if (state.OpenPorts.Count > 0 && !routes.HasRuleFor(ReplyTable)) return $"the routing rule {RulePriority}";

        // The kernel also deletes these when the device goes down for a moment, or loses its address.
        bool lacksRoute = !routes.HasRouteIn(ReplyTable) || TasksOf(state).Except(routes.Destinations(device)).Any();
        return lacksRoute ? $"the routes of {MeshRuleset.Tunnel}" : null;
    }

    /// <summary>
    /// Removes the flows and routes to all other tasks. Call it after removing the rules that lead to them, or a client
    /// connecting to a task that has just died would get "no route" and give up instead of retrying.
    /// </summary>
    public static void KeepOnly(RoutingMesh state, RouteSocket routes)
    {
        Link device = routes.GetLink(MeshRuleset.Tunnel);
        IPNetwork[] removed = [.. routes.Destinations(device).Except(TasksOf(state))];
        if (removed.Length == 0) return;
        using NetfilterSocket flows = new();
        flows.ForgetRemovedTasks([.. removed.Select(static task => task.BaseAddress)], DualStack.Ingress);
        foreach (IPNetwork task in removed) routes.DeleteRoute(device, Route(task));
    }

    public static void Remove(string bridge, RouteSocket routes)
    {
        if (routes.FindLink(MeshRuleset.Tunnel) is not { } device) return;
        routes.DeleteRule(Rule(NetlinkFamily.Ipv4, bridge));
        if (DeviceSettings.HasIpv6) routes.DeleteRule(Rule(NetlinkFamily.Ipv6, bridge));
        if (DeviceSettings.HasIpv6) routes.DeleteRule(ReversePathRule);
        routes.Delete(device);
    }

    /// <summary>
    /// Routes the whole ingress subnet into the device, because its IPv6 addresses are used nowhere else.
    /// </summary>
    private static void EnsureIpv6(Link device, string bridge, RouteSocket routes)
    {
        LoopbackAnswers.Enable(device, routes);
        routes.SetNeighbour(device, Neighbour.At(NeighbourTable.Address, HardwareAddress(IPAddress.Any), Ipv6Gateway));
        routes.SetRoute(device, RouteSettings.Default(Ipv6Gateway) with { Table = ReplyTable });
        routes.SetRoute(device, new RouteSettings(Ipv4Subnet.Of(DualStack.Ingress), Ipv6Gateway));
        routes.AddRule(Rule(NetlinkFamily.Ipv6, bridge));
        routes.AddRule(ReversePathRule);
    }

    private static void SetNodes(Link device, HashSet<Neighbour> wanted, RouteSocket routes)
    {
        IReadOnlyList<Neighbour> present = routes.TunnelEntries(device);
        foreach (Neighbour node in present.Where(node => !wanted.Contains(node))) routes.DeleteNeighbour(device, node);
        foreach (Neighbour node in wanted.Except(present)) routes.SetNeighbour(device, node);
    }

    private static IEnumerable<IPNetwork> TasksOf(RoutingMesh state) => state.RemoteTasks.Select(task => new IPNetwork(task.Address, 32));

    private static RouteSettings Route(IPNetwork task) => new(task, Gateway, IsOnLink: true);

    /// <summary>firewalld drops an IPv6 packet unless the node itself would answer through the device on which it came.</summary>
    private static RoutingRule ReversePathRule => new(NetlinkFamily.Ipv6, RulePriority, "lo", MeshRuleset.ArrivalMark, ReplyTable);

    private static RoutingRule Rule(byte family, string bridge) => new(family, RulePriority, bridge, MeshRuleset.ReplyMark, ReplyTable);

    private static void Configure()
    {
        // Clients may have any address, including this node's own, and replies for its loopback return here.
        DeviceSettings.Set(MeshRuleset.Tunnel, "rp_filter", "2");
        DeviceSettings.Set(MeshRuleset.Tunnel, "accept_local", "1");
        // The filter finds the way back by the packet's mark, because a node with only IPv6 has no other route to clients.
        DeviceSettings.Set(MeshRuleset.Tunnel, "src_valid_mark", "1");
        DeviceSettings.Set(MeshRuleset.Tunnel, "route_localnet", "1");
    }
}
