namespace Cluster.Model.Time;

/// <summary>The heartbeat timeout between agents and managers.</summary>
public static class Heartbeats
{
    /// <summary>
    /// A peer that is silent for three periods times out. The agent, the session's manager and the leader all use this
    /// rule.
    /// </summary>
    public static TimeSpan TimeoutFor(TimeSpan period) => period * 3;
}
