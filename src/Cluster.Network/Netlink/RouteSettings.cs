namespace Cluster.Network.Netlink;

/// <summary>A route through a gateway.</summary>
/// <param name="IsOnLink">Treats the gateway as directly reachable on the device, regardless of other routes.</param>
/// <param name="Table">Null means the main table.</param>
internal sealed record RouteSettings(IPNetwork Destination, IPAddress Gateway, bool IsOnLink = false, int? Table = null)
{
    public static RouteSettings Default(IPAddress gateway) =>
        new(new IPNetwork(NetlinkFamily.Of(gateway) == NetlinkFamily.Ipv6 ? IPAddress.IPv6Any : IPAddress.Any, 0), gateway);
}
