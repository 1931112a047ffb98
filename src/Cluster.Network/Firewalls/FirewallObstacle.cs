namespace Cluster.Network.Firewalls;

/// <summary>A chain of another firewall that drops traffic which the node needs.</summary>
/// <param name="Problem">Names the table, the chain and the traffic.</param>
/// <param name="Fix">What to do about it.</param>
internal sealed record FirewallObstacle(string Problem, string Fix)
{
    /// <summary>The form for the log, traces and <c>network verify</c>.</summary>
    public string Line => $"{Problem}: {Fix}";

    /// <summary>Whether it drops what other nodes forward to this node's tasks, for published ports and routes.</summary>
    public bool BlocksMesh { get; init; }
}
