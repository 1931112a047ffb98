namespace Cluster.Model.Time;

/// <summary>The heartbeat timeout between agents and managers.</summary>
public static class Heartbeats
{
    /// <summary>
    /// A peer that is silent for three periods times out. The agent, the session's manager and the leader all use this
    /// rule.
    /// </summary>
    public static TimeSpan TimeoutFor(TimeSpan period) => period * 3;

    /// <summary>
    /// An agent leaves a manager from which nothing arrives for this long after a heartbeat. It must find another one
    /// before <see cref="TimeoutFor"/> ends on the leader, which may not have heard of the heartbeat before either.
    /// </summary>
    public static TimeSpan AnswerTimeoutFor(TimeSpan period) => TimeSpan.FromSeconds(Math.Max(3, 0.6 * period.TotalSeconds));
}
