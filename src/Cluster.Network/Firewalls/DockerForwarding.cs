using System.Text.RegularExpressions;

namespace Cluster.Network.Firewalls;

/// <summary>
/// Docker sets the policy of the chain FORWARD to DROP if it is the first to switch forwarding on, so the order of a
/// boot would decide whether containers have a network. These rules accept their traffic at the end of that chain: they
/// override the policy, but no rule of Docker or of the administrator. With ufw they are not added, because the policy
/// is then the administrator's choice. Pure.
/// </summary>
internal static partial class DockerForwarding
{
    public const string Chain = "CLUSTER-FORWARD";

    private const string Jump = $"FORWARD -j {Chain}";

    /// <summary>Returns the commands for iptables-restore that bring the table up to date. Empty if it is.</summary>
    /// <param name="saved">The lines of iptables-save.</param>
    /// <param name="devices">The devices of containers. None removes the rules.</param>
    public static List<string> Change(IReadOnlyList<string> saved, IReadOnlyCollection<string> devices)
    {
        List<string> wanted = Wanted(saved, devices);
        bool hasJump = saved.Contains($"-A {Jump}");
        if (wanted.Count == 0)
        {
            List<string> removal = hasJump ? [$"-D {Jump}"] : [];
            return HasChain(saved, Chain) ? [.. removal, $"-F {Chain}", $"-X {Chain}"] : [];
        }

        if (hasJump && saved.Where(IsOurRule).SequenceEqual(wanted))
            return [];

        // Declaring the chain empties it.
        List<string> commands = [$":{Chain} - [0:0]", .. wanted];
        return hasJump ? commands : [.. commands, $"-A {Jump}"];
    }

    /// <summary>Returns the table as it is once the rules are added.</summary>
    public static IEnumerable<string> WithRules(IReadOnlyList<string> saved, IReadOnlyCollection<string> devices) =>
        HasChain(saved, Chain) ? saved : saved.Concat(Change(saved, devices));

    private static List<string> Wanted(IReadOnlyList<string> saved, IReadOnlyCollection<string> devices)
    {
        bool dropsByPolicy = saved.Any(static line => line.StartsWith(":FORWARD DROP ", StringComparison.Ordinal));
        bool hasUfw = HasChain(saved, "ufw-user-forward") || HasChain(saved, "ufw6-user-forward");
        if (devices.Count == 0 || !dropsByPolicy || !HasChain(saved, "DOCKER-USER") || hasUfw)
            return [];

        // Before version 28, only the policy protects the ports that Docker's containers do not publish.
        IEnumerable<string> dockerBridges = saved
            .Select(static line => DockerBridge().Match(line))
            .Where(static match => match.Success)
            .Select(static match => match.Groups[1].Value)
            .Distinct();
        return
        [
            .. dockerBridges.Select(static bridge => $"-A {Chain} -o {bridge} -j RETURN"),
            .. devices.Select(static device => $"-A {Chain} -i {device} -j ACCEPT"),
            .. devices.Select(static device => $"-A {Chain} -o {device} -j ACCEPT"),
        ];
    }

    private static bool HasChain(IReadOnlyList<string> saved, string chain) =>
        saved.Any(line => line.StartsWith($":{chain} ", StringComparison.Ordinal));

    private static bool IsOurRule(string line) => line.StartsWith($"-A {Chain} ", StringComparison.Ordinal);

    [GeneratedRegex(@"^-A \S+ -o (\S+) -j DOCKER$")]
    private static partial Regex DockerBridge();
}
