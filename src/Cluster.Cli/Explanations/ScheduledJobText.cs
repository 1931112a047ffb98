using Cluster.Model.Objects;
using Cluster.Model.Time;

namespace Cluster.Cli.Explanations;

/// <summary>Explains how the runs of a scheduled job are going.</summary>
internal static class ScheduledJobText
{
    /// <summary>Returns nothing for a service without a schedule.</summary>
    public static IEnumerable<string> Explain(ServiceRecord service, TimeProvider time)
    {
        if (service is not { Spec.Schedule: not null, Job: { } job })
        {
            yield break;
        }

        string name = service.Spec.Name;
        string nextRun = job.NextAt.IsNone ? "never" : HumanText.Minute(job.NextAt);
        if (job.Runs.IsEmpty)
        {
            yield return $"it is not due yet; first run: {nextRun}";
            yield break;
        }

        if (job.LastBlocked() is { } skipped)
        {
            yield return $"its current run started {Ago(job.StartedAt, time)} and has not ended, "
                + $"so later runs are skipped, most recently {Ago(skipped.DueAt, time)}";
            yield return $"  'cluster service logs {name}' shows its output; "
                + $"'cluster service update --force {name}' stops it and starts a new run";
        }
        else if (JobOutcomes.Summary(service) == JobOutcomes.Missed)
        {
            yield return $"its last run did not take place: {job.Runs[^1].Message}";
        }

        if (job.IsFailing() && job.LastFailure() is { } failure)
        {
            yield return $"its last finished run failed {Ago(failure.EndedAt, time)}: "
                + failure.Message.ReplaceLineEndings(" ");
        }

        string lastSuccess = job.LastSuccess() is { } success ? Ago(success.EndedAt, time) : "none";
        yield return $"last successful run: {lastSuccess}; next run: {nextRun}";
    }

    private static string Ago(ClusterTime then, TimeProvider time) => HumanText.Ago(then, time).ToLowerInvariant();
}
