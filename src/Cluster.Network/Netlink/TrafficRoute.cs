namespace Cluster.Network.Netlink;

/// <summary>A route of <see cref="TrafficRouteSocket"/>.</summary>
/// <param name="Node">The address of another node.</param>
/// <param name="Device">The index of a WireGuard device, or 0 for a barrier.</param>
internal sealed record TrafficRoute(IPAddress Node, int Device)
{
    /// <summary>A barrier stops packets when the WireGuard device has disappeared, and its routes with it.</summary>
    public bool IsBarrier => Device == 0;

    public static TrafficRoute Barrier(IPAddress node) => new(node, 0);
}
