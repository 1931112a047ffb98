namespace Cluster.Network.Netlink;

/// <summary>A route through a gateway.</summary>
/// <param name="IsOnLink">Treats the gateway as directly reachable on the device, regardless of other routes.</param>
/// <param name="Table">Null means the main table.</param>
internal sealed record RouteSettings(IPNetwork Destination, IPAddress Gateway, bool IsOnLink = false, int? Table = null)
{
    /// <summary>The source address of this node's own connections. Null leaves the choice to the kernel.</summary>
    public IPAddress? Source { get; init; }

    public static RouteSettings Default(IPAddress gateway) =>
        new(new IPNetwork(NetlinkFamily.Of(gateway) == NetlinkFamily.Ipv6 ? IPAddress.IPv6Any : IPAddress.Any, 0), gateway);
}
