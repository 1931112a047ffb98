namespace Cluster.Model.Specs;

/// <summary>The attempts and delays of a restart policy, for both the leader and nodes that cannot reach one.</summary>
public static class RestartLimits
{
    /// <summary>Attempts are counted up to this number; a policy that allows more is unlimited.</summary>
    public const int MaxCountedAttempts = 1_000;

    /// <summary>A failure within this time after the task was allowed to start counts as immediate.</summary>
    public static readonly TimeSpan Quick = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MinBackOff = TimeSpan.FromSeconds(1);

    /// <summary>A longer delay in the policy still applies.</summary>
    private static readonly TimeSpan MaxBackOff = TimeSpan.FromMinutes(5);

    public static bool CountsAttempts(this RestartPolicy policy) => policy.MaxAttempts is > 0 and <= MaxCountedAttempts;

    /// <summary>Returns how many of the attempts are within the policy's window.</summary>
    public static int CountUsed(this RestartPolicy policy, IEnumerable<ClusterTime> attempts, ClusterTime now) =>
        attempts.Count(at => policy.Window <= TimeSpan.Zero || now - at <= policy.Window);

    public static bool HasAttemptsLeft(this RestartPolicy policy, IEnumerable<ClusterTime> attempts, ClusterTime now) =>
        !policy.CountsAttempts() || policy.CountUsed(attempts, now) < policy.MaxAttempts;

    /// <summary>Returns the delay after a restart that has failed immediately.</summary>
    public static TimeSpan BackOffAfter(this RestartPolicy policy, TimeSpan previousDelay)
    {
        long doubled = Math.Clamp((previousDelay * 2).Ticks, MinBackOff.Ticks, MaxBackOff.Ticks);
        return TimeSpan.FromTicks(Math.Max(doubled, policy.Delay.Ticks));
    }
}
