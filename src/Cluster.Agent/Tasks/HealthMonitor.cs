using Cluster.Agent.Runtime;
using Cluster.Model.Parsing;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Evaluates a running container's health checks by Docker's rules (moby daemon/health.go): the first counted check
/// comes one interval after the start; a failed check that began in the start period does not count, unless one has
/// succeeded before; the configured number of consecutive counted failures makes the container unhealthy. Unlike in
/// Docker, uncounted checks start early and then back off, so that a healthy container is noticed before a full
/// interval has passed. A task stays in <see cref="TaskState.Starting"/> until it is first healthy, so its state
/// records that fact.
/// </summary>
internal sealed class HealthMonitor(HealthCheckConfig plan, ClusterTime startedAt)
{
    private static readonly TimeSpan FirstAfter = TimeSpan.FromMilliseconds(250), FirstLookAfter = TimeSpan.FromMilliseconds(50);

    private ClusterTime _beganAt;

    public HealthCheckConfig Plan { get; } = plan;

    /// <summary>The id of the running check; 0 if there is none.</summary>
    public long CheckId { get; private set; }

    /// <summary>The number of consecutive counted failures.</summary>
    public int Failures { get; private set; }

    /// <summary>When the next check begins. Null while one runs.</summary>
    public ClusterTime? DueAt { get; set; }

    /// <summary>Whether a check has ever succeeded.</summary>
    public bool HasPassed { get; set; }

    /// <summary>The task's error while the check counts as failing; otherwise null.</summary>
    public string? Error { get; set; }

    /// <summary>Since when it has an <see cref="Error"/>, as far as this run of the agent knows.</summary>
    public ClusterTime FailingSince { get; set; }

    public ClusterTime NextAt(bool isStarting, ClusterTime now)
    {
        if (!isStarting) return now + Plan.Interval;
        TimeSpan age = now - startedAt, first = Plan.IsOfPorts ? FirstLookAfter : FirstAfter, early = age > first ? age : first;
        TimeSpan regular = age < Plan.StartPeriod ? Plan.StartInterval : age < Plan.Interval ? Plan.Interval - age : Plan.Interval;
        return now + (early < regular ? early : regular);
    }

    public bool IsInStartPeriod(ClusterTime now) => now - startedAt < Plan.StartPeriod;

    public void Begin(long checkId, ClusterTime now) => (CheckId, _beganAt) = (checkId, now);

    /// <summary>Ends a check that gave no result, through no fault of the container.</summary>
    public void End() => CheckId = 0;

    /// <summary>Records a result, and returns whether the container is now unhealthy.</summary>
    public bool End(HealthResult result, bool isStarting)
    {
        CheckId = 0;
        if (result.IsHealthy) Failures = 0;
        else if (!isStarting || Counts(_beganAt - startedAt)) Failures++;
        return Failures >= Plan.Retries;
    }

    /// <summary>Returns the user-facing message for a failed check.</summary>
    public string Explain(HealthResult result)
    {
        string late = result.ExitCode is null ? $"the {Plan.Kind} check timed out after {GoDuration.Format(Plan.Timeout)}" : "";
        if (result.Output.Length == 0) return late.Length > 0 ? late : $"the {Plan.Kind} check failed with exit code {result.ExitCode}";
        return late.Length > 0 ? $"{late}: {result.Output}" : result.Output;
    }

    private bool Counts(TimeSpan age) => age >= Plan.StartPeriod && age >= Plan.Interval;
}
