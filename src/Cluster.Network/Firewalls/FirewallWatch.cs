using Cluster.Network.Forwarding;
using Microsoft.Extensions.Logging;

namespace Cluster.Network.Firewalls;

/// <summary>
/// Follows the other firewalls of the node: keeps the rules of <see cref="DockerForwarding"/>, and logs what drops
/// traffic that the node needs. Used under the network driver's lock.
/// </summary>
internal sealed partial class FirewallWatch(ILogger logger)
{
    private IReadOnlyList<FirewallObstacle> _logged = [];

    /// <summary>The version of the rules and the traffic at the last check.</summary>
    private (uint Version, ValueList<string> Traffic) _checked = (0, []);

    /// <summary>What kept other nodes from this node's tasks at the last check, or null.</summary>
    public FirewallObstacle? MeshObstacle => _logged.FirstOrDefault(static obstacle => obstacle.BlocksMesh);

    /// <param name="tables">The tables of nftables.</param>
    /// <param name="devices">The devices of containers. None removes the rules.</param>
    public void FollowDocker(IReadOnlyCollection<string> tables, IReadOnlyCollection<string> devices)
    {
        foreach (Iptables iptables in Iptables.InUse(tables))
        {
            if (iptables.Read() is not { } saved || DockerForwarding.Change(saved, devices) is not [_, ..] commands)
                continue;
            iptables.Change(commands);
            LogDocker(DockerForwarding.Chain, iptables.DisplayName);
        }
    }

    /// <summary>Logs the obstacles that are new since the last check.</summary>
    public void Check(IReadOnlyCollection<string> devices, IReadOnlyList<NeededTraffic> needed)
    {
        using NetfilterSocket rules = new();
        (uint, ValueList<string>) now = (rules.Version, [.. devices, .. needed.Select(static traffic => traffic.Name)]);

        // Legacy tables have no version.
        if (now == _checked && Iptables.InUse([]).Count == 0)
            return;

        IReadOnlyList<FirewallObstacle> found = OtherFirewalls.Find(devices, needed);
        foreach (FirewallObstacle obstacle in found.Except(_logged))
            LogObstacle(obstacle.Line);
        _logged = found;
        _checked = now;
    }

    [LoggerMessage(
        LogLevel.Information,
        "clusterd has adapted its chain {Chain} in {Table} to Docker's firewall rules"
    )]
    private partial void LogDocker(string chain, string table);

    [LoggerMessage(LogLevel.Warning, "another firewall blocks the traffic of containers: {Firewall}")]
    private partial void LogObstacle(string firewall);
}
