using System.Text.RegularExpressions;

namespace Cluster.Network.Firewalls;

/// <summary>
/// Reads the output of <c>iptables-save</c>. nft does not list legacy tables, and of most conditions in a table of
/// iptables-nft it lists only the name of their module. Pure.
/// </summary>
internal static partial class IptablesReader
{
    /// <param name="family"><c>ip</c> or <c>ip6</c>.</param>
    /// <param name="name">The table's display name.</param>
    /// <param name="lines">The lines of one table.</param>
    public static FirewallTable Read(string family, string name, IEnumerable<string> lines)
    {
        Dictionary<string, FirewallChain> chains = [];
        foreach (string line in lines)
        {
            string[] words = [.. Word().Matches(line).Select(static word => word.Value)];
            if (words is [[':', .. string chain], string policy, ..])
                chains[chain] = new FirewallChain(chain, HookOf(chain), policy == "DROP");
            else if (words is ["-A", string own, .. string[] options] && RuleOf(options) is { } rule)
                chains.GetValueOrDefault(own)?.Rules.Add(rule);
        }

        return new FirewallTable(family, name, chains);
    }

    private static string HookOf(string chain) =>
        chain switch
        {
            "INPUT" => Probe.Input,
            "FORWARD" => Probe.Forward,
            _ => "",
        };

    /// <summary>A target such as LOG becomes a jump to a chain that does not exist, and so has no effect.</summary>
    private static FirewallRule? RuleOf(string[] words)
    {
        List<FirewallCondition> conditions = [];
        for (int at = 0; at < words.Length - 1; at++)
        {
            string option = words[at];
            string value = words[at + 1];
            if (option is "-j" or "-g")
                return new FirewallRule(conditions, VerdictOf(option, value), value);

            // A module matters only through its options.
            if (option.StartsWith('-') && option is not ("-m" or "--comment"))
                conditions.Add(ConditionOf(option, value) with { IsNegated = at > 0 && words[at - 1] == "!" });
        }

        return null;
    }

    private static Verdict VerdictOf(string option, string target) =>
        target switch
        {
            "ACCEPT" or "QUEUE" or "NFQUEUE" => Verdict.Accept,
            "DROP" or "REJECT" => Verdict.Drop,
            "RETURN" => Verdict.Return,
            _ => option == "-g" ? Verdict.Goto : Verdict.Jump,
        };

    private static FirewallCondition ConditionOf(string option, string value) =>
        option switch
        {
            "-i" => new(PacketField.InDevice, [value.Replace('+', '*')]),
            "-o" => new(PacketField.OutDevice, [value.Replace('+', '*')]),
            "-s" => new(PacketField.Source, [value]),
            "-p" => new(PacketField.Protocol, [value]),
            "--dport" or "--dports" => new(PacketField.Port, value.Replace(':', '-').Split(',')),
            "--ctstate" or "--state" => new(PacketField.State, value.ToLowerInvariant().Split(',')),
            "--mark" => new(PacketField.Mark, [value]),
            _ => FirewallCondition.Unknown,
        };

    [GeneratedRegex(@"""(\\.|[^""\\])*""|\S+")]
    private static partial Regex Word();
}
