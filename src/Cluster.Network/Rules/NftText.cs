using System.Globalization;
using System.Text;
using Cluster.Model;
using Cluster.Network.Bridge;

namespace Cluster.Network.Rules;

/// <summary>Building blocks shared by all our nftables rulesets. Pure.</summary>
internal static class NftText
{
    /// <summary>
    /// Begins the name of each chain, set and map. nft refuses a name that is one of its keywords, and new versions add
    /// keywords.
    /// </summary>
    public const string Prefix = "cl_";

    public static readonly (PortProtocol Protocol, string Name)[] Protocols =
        [(PortProtocol.Tcp, "tcp"), (PortProtocol.Udp, "udp"), (PortProtocol.Sctp, "sctp")];

    /// <summary>Prerouting rules that leave a packet alone if a local program listens for it.</summary>
    public static readonly string[] SkipOwnSockets = ["socket wildcard 0 return", "socket wildcard 1 return"];

    public static string NameOf(PortProtocol protocol) => Array.Find(Protocols, known => known.Protocol == protocol).Name;

    /// <summary>
    /// Parses a protocol in a listing, and returns null for other protocols. nft prints the number if there is no
    /// <c>/etc/protocols</c>, as on a minimal Debian.
    /// </summary>
    public static PortProtocol? ParseProtocol(string text) => text switch
    {
        "tcp" or "6" => PortProtocol.Tcp,
        "udp" or "17" => PortProtocol.Udp,
        "sctp" or "132" => PortProtocol.Sctp,
        _ => null,
    };

    /// <param name="hook">The chain's kernel hook. Empty if only other chains call it.</param>
    public static void Chain(StringBuilder text, string name, string hook, IEnumerable<string> rules)
    {
        Line(text, $"\tchain {Checked(name)} {{");
        if (hook.Length > 0) Line(text, "\t\t" + hook);
        foreach (string rule in rules) Line(text, "\t\t" + rule);
        Line(text, "\t}");
    }

    /// <param name="kind"><c>map</c> or <c>set</c>.</param>
    public static void Elements(StringBuilder text, string kind, string name, string type, IReadOnlyCollection<string> elements)
    {
        Line(text, $"\t{kind} {Checked(name)} {{");
        Line(text, $"\t\ttype {type}");
        if (elements.Count > 0) Line(text, $"\t\telements = {{ {string.Join(", ", elements)} }}");
        Line(text, "\t}");
    }

    /// <summary>Returns an expression that picks an address separately for each connection.</summary>
    public static string OneOf(IReadOnlyList<IPAddress> addresses)
    {
        if (addresses.Count == 1) return IpVersion.Of(addresses[0]) == IpVersion.V4 ? addresses[0].ToString() : $"[{addresses[0]}]";
        IEnumerable<string> choices = addresses.Select((address, i) => string.Create(CultureInfo.InvariantCulture, $"{i} : {address}"));
        return string.Create(CultureInfo.InvariantCulture, $"numgen random mod {addresses.Count} map {{ {string.Join(", ", choices)} }}");
    }

    /// <summary>
    /// Returns an expression that picks the same address for all connections of a client, on all nodes.
    /// </summary>
    public static string ByClient(IReadOnlyList<IPAddress> addresses)
    {
        IEnumerable<string> choices = addresses.Select((address, i) => string.Create(CultureInfo.InvariantCulture, $"{i} : {address}"));
        string source = $"{IpVersion.Of(addresses[0]).Name} saddr";
        return string.Create(CultureInfo.InvariantCulture, $"jhash {source} mod {addresses.Count} seed 1 map {{ {string.Join(", ", choices)} }}");
    }

    /// <summary>Sends a connection to an address.</summary>
    public static string Translate(string protocol, string address, int port) => $"meta l4proto {protocol} dnat to {address}:{port}";

    /// <summary>Returns expressions that together match packets to these ports of this machine.</summary>
    /// <param name="ports">A null address means all addresses.</param>
    public static IEnumerable<string> ToPorts(IpVersion ip, IEnumerable<(IPAddress? At, PortProtocol Protocol, int Port)> ports)
    {
        ILookup<bool, string> byKind = ports.Distinct().ToLookup(
            port => port.At is null, port => (port.At is null ? "" : $"{port.At} . ") + $"{NameOf(port.Protocol)} . {port.Port}");
        if (byKind[true].Any()) yield return $"fib daddr type local meta l4proto . th dport {{ {string.Join(", ", byKind[true])} }}";
        if (byKind[false].Any()) yield return $"{ip.Name} daddr . meta l4proto . th dport {{ {string.Join(", ", byKind[false])} }}";
    }

    /// <summary>Returns the tables that a ruleset creates, named as in <see cref="Nftables.Tables()"/>.</summary>
    public static IReadOnlyList<string> TablesOf(string ruleset)
    {
        const string before = "table ", after = " {";
        List<string> tables = [];
        foreach (ReadOnlySpan<char> line in ruleset.AsSpan().EnumerateLines())
        {
            if (line.StartsWith(before, StringComparison.Ordinal) && line.EndsWith(after, StringComparison.Ordinal))
                tables.Add(line[before.Length..^after.Length].ToString());
        }

        return tables;
    }

    /// <summary>Makes a table with one chain. If that exists, only its rules are replaced, so that no packet slips through.</summary>
    public static string ReplaceRules(string table, string chain, string hook, string[] rules)
    {
        StringBuilder text = new();
        Line(text, $"table {table} {{");
        Chain(text, chain, hook, []);
        Line(text, $"}}\nflush chain {table} {chain}\ntable {table} {{");
        Chain(text, chain, hook, rules);
        return text.Append("}\n").ToString();
    }

    public static void Line(StringBuilder text, string line) => text.Append(line).Append('\n');

    /// <summary>The chains and sets of a veth pair begin with its name, which has a prefix of its own.</summary>
    private static string Checked(string name)
    {
        string stem = name[..Math.Max(name.LastIndexOf('_'), 0)];
        bool isSafe = name.StartsWith(Prefix, StringComparison.Ordinal) || TaskDevice.IsName(name) || TaskDevice.IsName(stem);
        Invariant.Check(isSafe, $"the nftables name '{name}' must begin with {Prefix}");
        return name;
    }
}
