using System.Text;
using Cluster.Network.Rules;

namespace Cluster.Network.Resets;

/// <summary>Rules that answer the packets of listed connections with a TCP reset. Pure.</summary>
internal static class ResetRules
{
    public const string Table = "inet cluster_resets";
    public const string Removal = $"table {Table}\ndelete table {Table}\n";

    /// <summary>The elements expire, so a table that a killed daemon has left does nothing.</summary>
    private const string SetOptions = "flags dynamic,timeout; timeout 30s; size 1048576";

    /// <summary>Returns a ruleset that adds the connections to those already listed.</summary>
    public static string Render(IReadOnlyCollection<Connection> connections)
    {
        // A flush removes the rules and keeps the sets.
        StringBuilder text = new($"table {Table}\nflush table {Table}\ntable {Table} {{\n");
        List<string> rules = [];
        foreach (IpVersion ip in IpVersion.Known)
        {
            string set = $"cl_{ip.Name}_connections";
            string end = $"{ip.AddressType} . inet_service";
            IEnumerable<Connection> own = connections.Where(one => IpVersion.Of(one.Peer.Address) == ip);
            NftText.Elements(text, "set", set, $"{end} . {end}; {SetOptions}", [.. own.Select(ElementOf)]);

            // A SYN begins a new connection between the same ports, which must be left alone.
            string key = $"{ip.Name} saddr . tcp sport . {ip.Name} daddr . tcp dport";
            rules.Add($"tcp flags & syn == syn delete @{set} {{ {key} }}");
            rules.Add($"tcp flags & (syn | rst) == 0 {key} @{set} reject with tcp reset");
        }

        foreach (string hook in (string[])["prerouting", "output"])
            NftText.Chain(text, $"cl_{hook}", $"type filter hook {hook} priority raw; policy accept;", rules);
        return text.Append("}\n").ToString();
    }

    private static string ElementOf(Connection connection) =>
        $"{connection.Survivor.Address} . {connection.Survivor.Port} . {connection.Peer.Address} . {connection.Peer.Port}";
}
