using System.Text.RegularExpressions;
using Cluster.Network.Rules;
using Cluster.Network.Verification;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Detects firewalls, such as Docker's and ufw's, that drop the node's forwarded traffic. Our rules cannot override
/// them. A table that names our devices is assumed to let them through.
/// </summary>
internal static partial class OtherFirewalls
{
    private const string Hook = ": type filter hook forward ";

    /// <summary>Describes the chains that block these devices, in the calling thread's network namespace.</summary>
    public static IReadOnlyList<string> Find(IReadOnlyCollection<string> devices)
    {
        IEnumerable<string> tables =
            RulesetText.Lines(Nftables.List("chains")).Where(IsOfOthers).Select(static line => line.Split(": ")[0]).Distinct();
        return [.. tables.SelectMany(table => Find([.. RulesetText.Lines(Nftables.List(table))], devices))];
    }

    /// <param name="table">The table's lines, as <see cref="RulesetText"/> returns them.</param>
    /// <param name="devices">The devices that must be let through.</param>
    public static IEnumerable<string> Find(IReadOnlyCollection<string> table, IReadOnlyCollection<string> devices)
    {
        if (devices.All(device => table.Any(line => line.Contains($"\"{device}\"", StringComparison.Ordinal)))) yield break;
        foreach (string line in table.Where(IsOfOthers))
        {
            string chain = line[..line.IndexOf(Hook, StringComparison.Ordinal)], rule = chain + ": ";
            if (line.EndsWith("policy drop;", StringComparison.Ordinal)
                || table.Any(one => one.StartsWith(rule, StringComparison.Ordinal) && ForAll().IsMatch(one[rule.Length..])))
            {
                yield return $"{chain} drops forwarded container traffic: allow {string.Join(" and ", devices)} there, in both directions";
            }
        }
    }

    /// <summary>
    /// Whether the line is another program's chain for forwarded packets. Our chains drop only what they name.
    /// </summary>
    private static bool IsOfOthers(string line) => line.Contains(Hook, StringComparison.Ordinal) && Routed().IsMatch(line);

    [GeneratedRegex("^table (ip|ip6|inet) (?!cluster_)")]
    private static partial Regex Routed();

    /// <summary>Matches an unconditional rule, such as firewalld's last one.</summary>
    [GeneratedRegex(@"^(counter( packets \d+ bytes \d+)? )?(drop|reject.*)$")]
    private static partial Regex ForAll();
}
