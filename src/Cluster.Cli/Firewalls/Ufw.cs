using System.Text.RegularExpressions;
using Cluster.Model.Addresses;
using Cluster.Model.Routes;
using static Cluster.Cli.Firewalls.FirewallOpening;

namespace Cluster.Cli.Firewalls;

/// <summary>
/// Configures ufw. The ports are application profiles, which keeps these rules apart from the administrator's own rules
/// for the same ports.
/// </summary>
internal sealed partial class Ufw : IHostFirewall
{
    private const string Program = "ufw";
    private const string Profiles = "/etc/ufw/applications.d/cluster";
    private const string AfterRules = "/etc/ufw/after.rules";

    /// <summary>
    /// ufw's commands cannot express this rule. It comes after the administrator's rules, so these can deny a client.
    /// </summary>
    private const string PublishedPorts = $"""
        # BEGIN cluster: published ports with tasks on other nodes. 'cluster firewall revoke' removes this block.
        *filter
        -I ufw-after-input -m conntrack --ctstate DNAT --ctreplsrc {NodeDevices.MeshAddress} -j ACCEPT
        COMMIT
        # END cluster

        """;

    private static readonly string[] DeviceRules =
    [
        $"route allow in on {NodeDevices.Bridge}",
        $"route allow out on {NodeDevices.Bridge}",
        $"route allow in on {NodeDevices.Mesh}",
        $"route allow out on {NodeDevices.Mesh}",
        $"allow in on {NodeDevices.EncryptedPrefix}+",
    ];

    /// <summary>Needed only where ufw denies outgoing traffic.</summary>
    private static readonly string[] OutgoingRules =
    [
        $"allow out on {NodeDevices.Bridge}",
        $"allow out on {NodeDevices.Mesh}",
        $"allow out on {NodeDevices.EncryptedPrefix}+",
        $"allow out {NodesName}",
    ];

    public string Name => Program;

    public bool IsInstalled => AdminProgram.Find(Program) is not null && File.Exists(AfterRules);

    public async Task<List<FirewallStep>> PlanAllowAsync(FirewallOpening opening, CancellationToken ct)
    {
        List<string> present = await OurRulesAsync(ct);
        List<string> wanted =
        [
            .. present
                .Where(IsForSource)
                .Union(opening.Sources.Select(RuleForSource))
                .DefaultIfEmpty($"allow {NodesName}"),
            .. DeviceRules,
        ];
        if (opening.HasRoutes)
            wanted.Add($"allow {RoutesName}");
        if (!File.ReadLines("/etc/default/ufw").Contains("DEFAULT_OUTPUT_POLICY=\"ACCEPT\""))
            wanted.AddRange(OutgoingRules);

        List<FirewallStep> steps = FirewallStep.Write(Profiles, ProfilesOf(opening));
        if (steps.Count > 0 && File.Exists(Profiles))
            steps.Add(FirewallStep.Run(Program, "app", "update", NodesName));

        // A new rule is in place before the one that it replaces is deleted.
        steps.AddRange(wanted.Except(present).Select(static rule => FirewallStep.Run(Program, rule.Split(' '))));
        steps.AddRange(present.Except(wanted).Select(Delete));
        steps.AddRange(await ChangeAfterRulesAsync(PublishedPorts, ct));
        return steps;
    }

    public async Task<List<FirewallStep>> PlanRevokeAsync(CancellationToken ct) =>
        [
            .. (await OurRulesAsync(ct)).Select(Delete),
            .. FirewallStep.Delete(Profiles),
            .. await ChangeAfterRulesAsync("", ct),
        ];

    private static string ProfilesOf(FirewallOpening opening) =>
        $"""
            # Written by 'cluster firewall allow'.
            [{NodesName}]
            title=Cluster: traffic between nodes
            description=Management, overlay networks (VXLAN) and WireGuard
            ports={string.Join(',', opening.TcpPorts)}/tcp|{opening.DataPathPort}:{opening.LastWireGuardPort}/udp

            [{RoutesName}]
            title=Cluster: HTTP routes
            description=The proxy of each node
            ports={RouteSpec.HttpPort},{RouteSpec.HttpsPort}/tcp

            """;

    /// <summary>Returns the rules in the words of the commands that add them.</summary>
    private static async Task<List<string>> OurRulesAsync(CancellationToken ct)
    {
        string[] known = [.. DeviceRules, .. OutgoingRules, $"allow {NodesName}", $"allow {RoutesName}"];
        string[] lines = await AdminProgram.RunAsync(Program, ["show", "added"], ct);
        return
        [
            .. lines
                .Where(static line => line.StartsWith($"{Program} ", StringComparison.Ordinal))
                .Select(static line => line[(Program.Length + 1)..].Split(" comment ")[0])
                .Where(rule => known.Contains(rule) || IsForSource(rule))
                .Distinct(),
        ];
    }

    private static string RuleForSource(string source) => $"allow from {source} to any app {NodesName}";

    private static bool IsForSource(string rule) =>
        rule.Split(' ') is [_, _, string source, ..] && rule == RuleForSource(source);

    private static FirewallStep Delete(string rule) =>
        rule.Split(' ') switch
        {
            ["route", .. string[] rest] => FirewallStep.Run(Program, ["route", "delete", .. rest]),
            string[] words => FirewallStep.Run(Program, ["delete", .. words]),
        };

    /// <summary>A block that is there already is loaded too, since an earlier run may have ended before it did that.</summary>
    private static async Task<List<FirewallStep>> ChangeAfterRulesAsync(string block, CancellationToken ct)
    {
        string others = OurBlock().Replace(await File.ReadAllTextAsync(AfterRules, ct), "");
        List<FirewallStep> steps = FirewallStep.Write(
            AfterRules,
            others.EndsWith('\n') ? others + block : $"{others}\n{block}"
        );
        bool isActive = (await AdminProgram.RunAsync(Program, ["status"], ct)).Contains("Status: active");
        if (isActive && (steps.Count > 0 || block.Length > 0))
            steps.Add(FirewallStep.Run(Program, "reload"));
        return steps;
    }

    [GeneratedRegex(@"^# BEGIN cluster:.*?^# END cluster\n?", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex OurBlock();
}
