namespace Cluster.Network.Netlink;

/// <summary>
/// A VXLAN device, which carries one network's (<paramref name="Vni"/>) packets between nodes over UDP. Address
/// learning is off.
/// </summary>
/// <param name="Local">The source address. 0.0.0.0 and :: mean the source address of the route to each node, in that IP
/// version.</param>
/// <param name="Port">The destination port on every node.</param>
/// <param name="HardwareAddress">Null lets the kernel choose.</param>
/// <param name="AnswersForNeighbours">Whether the device itself answers ARP requests for the IPv4 addresses that it
/// knows.</param>
internal sealed record VxlanSettings(int Vni, IPAddress Local, int Port, int Mtu, byte[]? HardwareAddress = null, bool AnswersForNeighbours = false)
{
    /// <summary>Stored as the device's alias, to check later whether its settings are still current.</summary>
    public string Alias => $"cluster network {Vni} from {Local} port {Port} mtu {Mtu}";
}
