using System.Text;
using Cluster.Network.Rules;

namespace Cluster.Network.Encryption;

/// <summary>
/// Rules that confine the packets of encrypted networks to the WireGuard devices, regardless of routes and neighbours,
/// and keep all other traffic off those devices. Pure.
/// </summary>
internal static class EncryptionRules
{
    public const string Removal = $"table inet {Table}\ndelete table inet {Table}\n";

    private const string Table = "cluster_encryption", Devices = $"\"{InnerAddress.DevicePrefix}*\"";

    /// <param name="port">The port for the traffic of encrypted networks inside the WireGuard tunnel.</param>
    public static string Render(int port)
    {
        StringBuilder text = new(Removal);
        NftText.Line(text, $"table inet {Table} {{");
        NftText.Chain(text, "cl_arrive", "type filter hook prerouting priority raw; policy accept;", [
            $"iifname {Devices} udp dport {port} accept",
            $"iifname {Devices} drop",
            $"ip6 daddr {InnerAddress.All} drop",
            // The node receives not only packets for its own addresses, but also multicast and router anycast packets.
            $"udp dport {port} fib daddr type != unicast drop"]);
        NftText.Chain(text, "cl_leave", "type filter hook output priority raw; policy accept;", [
            // Packets from a VXLAN device have no socket here, whereas packets from programs do.
            $"oifname {Devices} meta skuid >= 0 drop",
            $"oifname {Devices} udp dport {port} accept",
            $"oifname {Devices} drop",
            $"ip6 daddr {InnerAddress.All} drop",
            $"udp dport {port} drop"]);
        return text.Append("}\n").ToString();
    }
}
