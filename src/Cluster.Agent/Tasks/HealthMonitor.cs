using Cluster.Agent.Runtime;
using Cluster.Model.Parsing;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// What the checks of a running container's health mean, by Docker's rules (moby daemon/health.go): the first that counts comes one interval after
/// the start; one that began in the start period does not count when it fails, unless one has succeeded before; so many counted failures in a
/// row make the container unhealthy. Beyond Docker, checks that do not count come early, then ever more rarely: who waits for the container need not
/// wait for an interval too. A task that has never been healthy is at <see cref="TaskState.Starting"/>: its state is the memory.
/// </summary>
internal sealed class HealthWatch(HealthPlan plan, ClusterTime startedAt)
{
    /// <summary>The message of a status.</summary>
    public const string Starting = "health: starting";

    private static readonly TimeSpan FirstAfter = TimeSpan.FromMilliseconds(250), FirstLookAfter = TimeSpan.FromMilliseconds(50);

    private ClusterTime _beganAt;

    public HealthPlan Plan { get; } = plan;

    /// <summary>The operation that checks now; 0: none does.</summary>
    public long CheckId { get; private set; }

    /// <summary>Counted ones in a row.</summary>
    public int Failures { get; private set; }

    public static string? VerdictOf(TaskStatus status) => status.IsUnhealthy ? status.Error : null;

    public ClusterTime NextAt(bool isStarting, ClusterTime now)
    {
        if (!isStarting) return now + Plan.Interval;
        TimeSpan age = now - startedAt, first = Plan.IsOfPorts ? FirstLookAfter : FirstAfter, early = age > first ? age : first;
        TimeSpan regular = age < Plan.StartPeriod ? Plan.StartInterval : age < Plan.Interval ? Plan.Interval - age : Plan.Interval;
        return now + (early < regular ? early : regular);
    }

    public bool IsInStartPeriod(ClusterTime now) => now - startedAt < Plan.StartPeriod;

    public void Begin(long checkId, ClusterTime now) => (CheckId, _beganAt) = (checkId, now);

    /// <summary>There was no result, for a reason that is not the container's.</summary>
    public void End() => CheckId = 0;

    /// <summary>Takes a result, and gives whether the container is unhealthy now.</summary>
    public bool End(HealthResult result, bool isStarting)
    {
        CheckId = 0;
        if (result.IsHealthy) Failures = 0;
        else if (!isStarting || Counts(_beganAt - startedAt)) Failures++;
        return Failures >= Plan.Retries;
    }

    /// <summary>What a user reads of a failed check.</summary>
    public string Explain(HealthResult result)
    {
        string late = result.ExitCode is null ? $"the health check did not end within {GoDuration.Format(Plan.Timeout)}" : "";
        if (result.Output.Length == 0) return late.Length > 0 ? late : $"the health check ended with exit code {result.ExitCode}";
        return late.Length > 0 ? $"{late}: {result.Output}" : result.Output;
    }

    private bool Counts(TimeSpan age) => age >= Plan.StartPeriod && age >= Plan.Interval;
}
