using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;

namespace Cluster.Agent.Local;

public enum LocalHealthState
{
    /// <summary>No check has succeeded yet.</summary>
    Starting,
    Healthy,
    Unhealthy,
}

/// <summary>What is known of the health of a container of this machine. It is shown, and nothing follows from it: who runs it decides.</summary>
/// <param name="Failures">Counted ones, since the last check that succeeded.</param>
/// <param name="Checks">The last few, oldest first. Not stored for their own sake.</param>
public sealed record LocalHealth(LocalHealthState State, int Failures, ValueList<LocalCheck> Checks)
{
    /// <summary>As many as Docker shows.</summary>
    private const int MostChecks = 5;

    public static readonly LocalHealth Unknown = new(LocalHealthState.Starting, 0, []);

    /// <summary>After one check more.</summary>
    /// <param name="watch">That counts them, and has not heard of this one.</param>
    internal LocalHealth After(HealthResult result, HealthWatch watch, ClusterTime beganAt, ClusterTime now)
    {
        bool isUnhealthy = watch.End(result, State == LocalHealthState.Starting);
        string output = result.IsHealthy ? result.Output : watch.Explain(result);
        return new LocalHealth(
            result.IsHealthy ? LocalHealthState.Healthy : isUnhealthy ? LocalHealthState.Unhealthy : State,
            watch.Failures,
            [.. Checks.TakeLast(MostChecks - 1), new LocalCheck(beganAt, now, result.ExitCode ?? LocalCheck.TimedOut, output)]);
    }
}

/// <param name="Output">What it printed, or why it failed.</param>
public sealed record LocalCheck(ClusterTime BeganAt, ClusterTime EndedAt, int ExitCode, string Output)
{
    /// <summary>Docker's exit code of a check that did not end in time.</summary>
    public const int TimedOut = -1;
}
