using System.Text;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Prevents connections from being refused while a table is replaced. The kernel reads each chain and map as it is at
/// that moment, so a packet in flight may match neither the old rules nor the new ones. These rules drop untranslated
/// packets to forwarded ports, and the client retransmits. The node's own connections are exempt, because the kernel
/// would send their next packet the same way. Pure.
/// </summary>
internal static class RuleSwapGuard
{
    /// <param name="ports">The ports on which a connection is either translated or belongs to a local program. A null
    /// address means all addresses.</param>
    public static void Render(
        StringBuilder text, IpVersion ip, MeshBypass bypass, IEnumerable<(IPAddress? At, PortProtocol Protocol, int Port)> ports)
    {
        string[] missed = [.. NftText.ToPorts(ip, ports).Select(static packets => $"{packets} drop")];
        if (missed.Length == 0) return;
        // Runs after IPVS, which hooks in here at priority 98. Only the first packet of a connection passes through a
        // chain of this type.
        NftText.Chain(text, "cl_missed", "type nat hook input priority 110; policy accept;", [
            "iifname \"lo\" return", "ct status dnat return",
            // The packet belongs to a lost connection. Its client is waiting, and should learn that no reply will come.
            "tcp flags & (syn | ack) != syn return",
            .. NftText.SkipOwnSockets, .. bypass.Rules(ip), .. missed]);
    }
}
