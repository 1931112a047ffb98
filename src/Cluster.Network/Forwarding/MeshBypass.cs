using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>What connections to published ports are not taken from the node, wherever the port leads. Pure.</summary>
/// <param name="Ports">The cluster's own.</param>
/// <param name="IsLoopbackAnswered">
/// Whether answers of containers can come back to <c>::1</c>. Not where rules see packets that pass a bridge: the address is put back there before
/// the kernel looks at the packet, and it takes none for that address from a device.
/// </param>
internal sealed record UncaughtConnections(IReadOnlyList<int> Ports, bool IsLoopbackAnswered)
{
    /// <summary>Nothing is routed for a link-local address, so answers could not come back either.</summary>
    private const string LinkLocal = "fe80::/10";

    public IEnumerable<string> Rules(IpVersion ip)
    {
        if (ip == IpVersion.V6) yield return $"ip6 daddr {{ {(IsLoopbackAnswered ? "" : ip.Loopback + ", ")}{LinkLocal} }} return";
        yield return $"meta l4proto {{ tcp, udp, sctp }} th dport {{ {string.Join(", ", Ports)} }} return";
    }
}
