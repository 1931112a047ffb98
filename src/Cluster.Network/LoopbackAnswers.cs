namespace Cluster.Network;

/// <summary>
/// Enables IPv6 on a host device through which containers reply. The node's own connections may come from <c>::1</c>,
/// and the kernel looks for that address only on the device that received the packet, so each such device gets a route
/// to it. IPv4 has <c>route_localnet</c> for this. Packets that already contain <c>::1</c> on arrival are dropped
/// before any rule.
/// </summary>
internal static class LoopbackAnswers
{
    public static void Enable(Link device, RouteSocket routes)
    {
        DeviceSettings.SetIpv6(device.Name, "accept_ra", "0");
        DeviceSettings.SetIpv6(device.Name, "accept_dad", "0");
        DeviceSettings.EnableIpv6(device.Name);
        routes.SetLocal(device, IPAddress.IPv6Loopback);
    }
}
