using System.Text;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// The kernel goes from chain to chain and from map to map, and looks at each as it is at that moment: a packet that is among them when a table
/// is replaced may meet neither the old rules nor the new. So nobody is refused at a port that leads somewhere: what was not translated is
/// dropped, and who tries to connect sends it again. Not for the node's own connections: the kernel would send their next packet the same way.
/// Pure.
/// </summary>
internal static class MissedConnections
{
    /// <param name="ports">Where a connection is translated, or belongs to a program of the node. Without an address: at all of them.</param>
    public static void Render(
        StringBuilder text, IpVersion ip, UncaughtConnections uncaught, IEnumerable<(IPAddress? At, PortProtocol Protocol, int Port)> ports)
    {
        string[] missed = [.. NftText.ToPorts(ip, ports).Select(static packets => $"{packets} drop")];
        if (missed.Length == 0) return;
        // After IPVS, which takes its connections here at 98. Only first packets go through a chain of this type.
        NftText.Chain(text, "missed", "type nat hook input priority 110; policy accept;", [
            "iifname \"lo\" return", "ct status dnat return",
            // Of a connection that is lost: its client waits for an answer, and is to hear that none will come.
            "tcp flags & (syn | ack) != syn return",
            .. NftText.SkipOwnSockets, .. uncaught.Rules(ip), .. missed]);
    }
}
