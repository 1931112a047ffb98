namespace Cluster.Control.Orchestration;

/// <summary>What a job's row says of its last runs. Whether the present one has ended, its tasks tell; so whoever leads writes it, once.</summary>
internal static class JobHistory
{
    /// <summary>With those that were left out; older ones are forgotten.</summary>
    public const int Kept = 20;

    private const int LongestMessage = 200;

    /// <summary>Ends the run before, if it still goes on.</summary>
    /// <param name="transaction">Whose version is the run's.</param>
    /// <param name="before">The job as it was; null: it is new.</param>
    /// <param name="status">As it is to be, but for the run.</param>
    /// <param name="dueAt">None: no schedule has asked for it.</param>
    public static JobStatus Begin(WorkingTransaction transaction, ServiceRecord? before, JobStatus status, ClusterTime dueAt)
    {
        if (before is { Job.Present: { State: JobRunState.Running } last })
        {
            ServiceSlots slots = new();
            slots.Read(transaction, before.Id);
            status = Put(status, End(transaction, before, last, slots.Taken));
        }

        JobRun next = new() { Run = transaction.NextVersion, DueAt = dueAt, StartedAt = transaction.Now };
        return Add(status, next) with { Run = next.Run, StartedAt = next.StartedAt, Message = "" };
    }

    public static JobStatus LeaveOut(JobStatus status, ClusterTime dueAt, ClusterTime now, string reason) =>
        Add(status, new() { DueAt = dueAt, EndedAt = now, State = JobRunState.Skipped, Message = reason }) with
        {
            Message = $"the run of {dueAt} was left out: {reason}",
        };

    /// <summary>
    /// The status with what has become of the present run. One that had ended goes on with what is added to the job later, and with the task of a
    /// node that was lost and is back.
    /// </summary>
    /// <param name="transaction">With the job's tasks.</param>
    /// <param name="service">The job.</param>
    /// <param name="taken">The task that stands for each of its slots.</param>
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
            Message = !isOver ? "the next run took its place" : failed.Length > 0 ? Explain(failed[0]) : "",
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

        // One that goes on is not forgotten, however many are left out meanwhile.
        if (runs.Count > Kept) runs.RemoveAt(runs.FindIndex(static old => old.State != JobRunState.Running));
        return status with { Runs = runs.ToValueList() };
    }

    private static JobStatus Put(JobStatus status, JobRun run) =>
        status with { Runs = status.Runs.Select(old => old.Run == run.Run ? run : old).ToValueList() };
}
