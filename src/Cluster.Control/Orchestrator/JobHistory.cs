namespace Cluster.Control.Orchestrator;

/// <summary>
/// Maintains the history of recent runs in a job's record. The tasks show whether the current run has ended, so any
/// leader can record that, exactly once.
/// </summary>
internal static class JobHistory
{
    /// <summary>The number of runs kept, including skipped ones; older runs are dropped.</summary>
    public const int Kept = 20;

    private const int LongestMessage = 200;

    /// <summary>Starts a run, and ends the previous one if it is still in progress.</summary>
    /// <param name="transaction">Its version identifies the run.</param>
    /// <param name="before">The job before the change, or null if it is new.</param>
    /// <param name="status">The new status, apart from the run.</param>
    /// <param name="dueAt">None if the run was not started by a schedule.</param>
    public static JobStatus Begin(WorkingTransaction transaction, ServiceRecord? before, JobStatus status, ClusterTime dueAt)
    {
        if (before is { Job.Present: { State: JobRunState.Running } last })
        {
            ServiceSlots slots = new();
            slots.Read(transaction, before);
            status = Put(status, End(transaction, before, last, slots.Taken));
        }

        JobRun next = new() { Run = transaction.NextVersion, DueAt = dueAt, StartedAt = transaction.Now };
        return Add(status, next) with { Run = next.Run, StartedAt = next.StartedAt, Message = "" };
    }

    public static JobStatus LeaveOut(JobStatus status, ClusterTime dueAt, ClusterTime now, string reason) =>
        Add(status, new() { DueAt = dueAt, EndedAt = now, State = JobRunState.Skipped, Message = reason }) with
        {
            Message = $"the run of {dueAt} was skipped: {reason}",
        };

    /// <summary>Ends the current run, if it is in progress. One that this transaction has begun is recorded as skipped.</summary>
    public static JobStatus CallOff(WorkingTransaction transaction, JobStatus status, string reason)
    {
        if (status.Present is not { State: JobRunState.Running } run) return status;
        JobRunState state = run.Run == transaction.NextVersion ? JobRunState.Skipped : JobRunState.Cancelled;
        return Put(status, run with { State = state, EndedAt = transaction.Now, Message = reason });
    }

    /// <summary>
    /// Returns the status with the current run's state updated. A finished run resumes if tasks are added to the job
    /// later, or if a lost node returns with its task.
    /// </summary>
    /// <param name="transaction">Contains the job's tasks.</param>
    /// <param name="service">The job.</param>
    /// <param name="taken">The task that represents each of its slots.</param>
    public static JobStatus Follow(WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken)
    {
        JobStatus status = service.Job!;
        if (status.Present is not { } run) return status;
        bool isOver = JobRuns.IsOver(transaction, service, taken);
        if (run.State == JobRunState.Running) return isOver ? Put(status, End(transaction, service, run, taken)) : status;
        return !isOver && taken.Any(task => JobRuns.IsOfPresent(service, task) && task.IsCurrent() && task.IsGoing(transaction))
            ? Put(status, new() { Run = run.Run, DueAt = run.DueAt, StartedAt = run.StartedAt })
            : status;
    }

    /// <summary>Returns the status with a run that is known to have completed at an earlier time.</summary>
    public static JobStatus Complete(JobStatus status, JobRun run, ClusterTime endedAt, int succeeded) =>
        Put(status, run with { State = JobRunState.Completed, EndedAt = endedAt > run.StartedAt ? endedAt : run.StartedAt, Succeeded = succeeded });

    private static JobRun End(WorkingTransaction transaction, ServiceRecord service, JobRun run, IReadOnlyList<TaskRecord> taken)
    {
        TaskRecord[] tasks = [.. taken.Where(task => JobRuns.IsOfPresent(service, task))];
        TaskRecord[] failed = [.. tasks.Where(task => task.Status.State != TaskState.Complete && !task.IsGoing(transaction))];
        bool isOver = JobRuns.IsOver(transaction, service, taken);
        return run with
        {
            EndedAt = transaction.Now,
            State = !isOver ? JobRunState.Cancelled : failed.Length > 0 ? JobRunState.Failed : JobRunState.Completed,
            Succeeded = tasks.Count(static task => task.Status.State == TaskState.Complete),
            Failed = failed.Length,
            Message = !isOver ? "replaced by the next run" : failed.Length > 0 ? Explain(failed[0]) : "",
        };
    }

    private static string Explain(TaskRecord failed)
    {
        string reason = failed.IsLive() ? "its node is down" : failed.Status.Error.Length > 0 ? failed.Status.Error : failed.Status.Message;
        return reason.Length <= LongestMessage ? reason : reason[..LongestMessage];
    }

    private static JobStatus Add(JobStatus status, JobRun run)
    {
        List<JobRun> runs = [.. status.Runs, run];

        // A run in progress is never dropped, however many runs are skipped meanwhile. Nor are those that alerts need.
        JobRun?[] needed = [status.LastSuccess(), status.LastFailure(), status.FirstUnmet()];
        if (runs.Count > Kept) runs.RemoveAt(runs.FindIndex(old => old.State != JobRunState.Running && !needed.Contains(old)));
        return status with { Runs = runs.ToValueList() };
    }

    private static JobStatus Put(JobStatus status, JobRun run) =>
        status with { Runs = status.Runs.Select(old => old.Run == run.Run ? run : old).ToValueList() };
}
