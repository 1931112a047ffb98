using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>The connections that are never redirected to a published port, wherever that port leads. Pure.</summary>
/// <param name="Ports">The cluster's own ports.</param>
/// <param name="IsLoopbackAnswered">Whether containers' replies can return to <c>::1</c>. They cannot if bridged
/// traffic passes through netfilter: the address is then restored before the kernel checks the packet, and the kernel
/// accepts no packet for that address from a device.</param>
internal sealed record MeshBypass(IReadOnlyList<int> Ports, bool IsLoopbackAnswered)
{
    /// <summary>Link-local addresses are not routed, so replies could not return to them either.</summary>
    private const string LinkLocal = "fe80::/10";

    public IEnumerable<string> Rules(IpVersion ip)
    {
        if (ip == IpVersion.V6) yield return $"ip6 daddr {{ {(IsLoopbackAnswered ? "" : ip.Loopback + ", ")}{LinkLocal} }} return";
        yield return $"meta l4proto {{ tcp, udp, sctp }} th dport {{ {string.Join(", ", Ports)} }} return";
    }
}
