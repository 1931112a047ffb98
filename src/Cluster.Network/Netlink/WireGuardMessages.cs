namespace Cluster.Network.Netlink;

/// <summary>
/// Builds requests for WireGuard devices and for the routes to the IPv6 addresses behind them. Keys and peers are
/// configured elsewhere. Pure.
/// </summary>
internal static class WireGuardMessages
{
    /// <summary>Of two routes to the same addresses, the one with the lower metric wins.</summary>
    private const int Usual = 1024, Last = int.MaxValue;

    private const NetlinkFlags Change = NetlinkFlags.Request | NetlinkFlags.Acknowledge;

    public static byte[] AddDevice(uint sequence, string name) =>
        new NetlinkWriter(NetlinkType.NewLink, Change | NetlinkFlags.Create | NetlinkFlags.Exclude, sequence)
            .LinkHeader()
            .Text(NetlinkAttribute.LinkName, name)
            .Nest(NetlinkAttribute.LinkInfo, info => info.Text(NetlinkAttribute.InfoKind, "wireguard"))
            .Build();

    /// <summary>Atomically replaces any route through another device.</summary>
    /// <param name="source">The source address of packets on this route.</param>
    public static byte[] SetRoute(uint sequence, int index, IPNetwork destination, IPAddress source) =>
        Route(NetlinkType.NewRoute, Change | NetlinkFlags.Create | NetlinkFlags.Replace, sequence, destination, Usual)
            .Bytes(NetlinkAttribute.RouteSource, source.GetAddressBytes())
            .Number(NetlinkAttribute.RouteOutput, index)
            .Build();

    /// <summary>Adds a blocking route, which applies only if there is no other route to these addresses.</summary>
    public static byte[] AddBarrier(uint sequence, IPNetwork destination) =>
        Route(NetlinkType.NewRoute, Change | NetlinkFlags.Create | NetlinkFlags.Exclude, sequence, destination, Last).Build();

    public static byte[] DeleteBarrier(uint sequence, IPNetwork destination) =>
        Route(NetlinkType.DeleteRoute, Change, sequence, destination, Last).Build();

    private static NetlinkWriter Route(NetlinkType type, NetlinkFlags flags, uint sequence, IPNetwork destination, int priority) =>
        new NetlinkWriter(type, flags, sequence)
            .RouteHeader(
                NetlinkFamily.Ipv6, destination.PrefixLength,
                type: priority == Last ? RouteType.Unreachable : RouteType.Unicast,
                isDeletion: type == NetlinkType.DeleteRoute)
            .Bytes(NetlinkAttribute.RouteDestination, destination.BaseAddress.GetAddressBytes())
            .Number(NetlinkAttribute.RoutePriority, priority);
}
