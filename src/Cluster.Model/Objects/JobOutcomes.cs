namespace Cluster.Model.Objects;

/// <summary>
/// Reads from a job's history how the job is doing. The history keeps the runs that these members return, however
/// many runs follow them.
/// </summary>
public static class JobOutcomes
{
    /// <summary>The words of <see cref="Summary"/>. They are part of the API.</summary>
    public const string NotDue = "not due yet";
    public const string Running = "running";
    public const string Blocking = "later runs skipped";
    public const string Missed = "skipped";
    public const string Failed = "failed";
    public const string Completed = "completed";

    public static JobRun? LastSuccess(this JobStatus job) =>
        job.Runs.LastOrDefault(static run => run.State == JobRunState.Completed);

    public static JobRun? LastFailure(this JobStatus job) =>
        job.Runs.LastOrDefault(static run => run.State == JobRunState.Failed);

    /// <summary>Whether a run has failed, and none has succeeded since.</summary>
    public static bool IsFailing(this JobStatus job) => job.LastFailure()?.Run > (job.LastSuccess()?.Run ?? 0);

    /// <summary>Returns the first run that was due after the last success, or null if there is none.</summary>
    public static JobRun? FirstUnmet(this JobStatus job)
    {
        JobRun? success = job.LastSuccess();
        ClusterTime metUntil = success?.EndedAt ?? default;
        return job.Runs.FirstOrDefault(run => run != success && !run.DueAt.IsNone && run.DueAt >= metUntil);
    }

    /// <summary>Returns how long the schedule has been waiting for a successful run. Zero if none is due.</summary>
    /// <param name="job">The job's status.</param>
    /// <param name="now">The cluster time.</param>
    /// <param name="lead">How far that is ahead of the time that schedules follow.</param>
    public static TimeSpan Overdue(this JobStatus job, ClusterTime now, TimeSpan lead = default)
    {
        ClusterTime dueAt = job.FirstUnmet()?.DueAt ?? (job.NextAt.IsNone ? default : job.NextAt + lead);
        return dueAt.IsNone || dueAt > now ? TimeSpan.Zero : now - dueAt;
    }

    /// <summary>Returns the last run that was skipped while the current one is still active, or null.</summary>
    public static JobRun? LastBlocked(this JobStatus job)
    {
        if (job.Present is not { State: JobRunState.Running })
        {
            return null;
        }

        return job.Runs[^1] is { State: JobRunState.Skipped } skipped ? skipped : null;
    }

    /// <summary>Returns one of the constants for a scheduled job, and an empty string for other services.</summary>
    public static string Summary(ServiceRecord service)
    {
        if (service is not { Spec.Schedule: not null, Job: { } job })
        {
            return "";
        }

        if (job.Runs.IsEmpty)
        {
            return NotDue;
        }

        if (job.Present is { State: JobRunState.Running })
        {
            return job.LastBlocked() is null ? Running : Blocking;
        }

        if (job.IsFailing())
        {
            return Failed;
        }

        return job.FirstUnmet() is null ? Completed : Missed;
    }
}
