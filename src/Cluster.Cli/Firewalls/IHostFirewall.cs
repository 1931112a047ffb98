namespace Cluster.Cli.Firewalls;

/// <summary>A program that manages this machine's firewall and keeps its rules across reboots.</summary>
internal interface IHostFirewall
{
    string Name { get; }

    bool IsInstalled { get; }

    /// <summary>
    /// Returns the steps that are missing. Sources that were allowed earlier stay, so that a repetition without any
    /// does not open the ports to everybody.
    /// </summary>
    Task<List<FirewallStep>> PlanAllowAsync(FirewallOpening opening, CancellationToken ct);

    Task<List<FirewallStep>> PlanRevokeAsync(CancellationToken ct);
}
