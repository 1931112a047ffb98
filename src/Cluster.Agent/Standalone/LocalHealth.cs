using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;

namespace Cluster.Agent.Standalone;

public enum LocalHealthState
{
    /// <summary>No check has succeeded yet.</summary>
    Starting,
    Healthy,
    Unhealthy,
}

/// <summary>The health of a standalone container. It is only displayed; acting on it is up to the user.</summary>
/// <param name="Failures">The counted failures since the last successful check.</param>
/// <param name="Checks">The last few checks, oldest first. A change to them alone is not written to disk.</param>
public sealed record LocalHealth(LocalHealthState State, int Failures, ValueList<LocalCheck> Checks)
{
    /// <summary>As many as Docker shows.</summary>
    private const int MostChecks = 5;

    public static readonly LocalHealth Unknown = new(LocalHealthState.Starting, 0, []);

    /// <summary>Returns the health after one more check.</summary>
    /// <param name="watch">The monitor that counts failures. It must not have seen this result yet.</param>
    internal LocalHealth After(HealthResult result, HealthMonitor watch, ClusterTime beganAt, ClusterTime now)
    {
        bool isUnhealthy = watch.End(result, State == LocalHealthState.Starting);
        string output = result.IsHealthy ? result.Output : watch.Explain(result);
        return new LocalHealth(
            result.IsHealthy ? LocalHealthState.Healthy : isUnhealthy ? LocalHealthState.Unhealthy : State,
            watch.Failures,
            [.. Checks.TakeLast(MostChecks - 1), new LocalCheck(beganAt, now, result.ExitCode ?? LocalCheck.TimedOut, output)]);
    }
}

/// <param name="Output">The check's output, or the reason why it failed.</param>
public sealed record LocalCheck(ClusterTime BeganAt, ClusterTime EndedAt, int ExitCode, string Output)
{
    /// <summary>Docker's exit code for a check that timed out.</summary>
    public const int TimedOut = -1;
}
