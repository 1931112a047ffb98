namespace Cluster.Control.Orchestration;

/// <summary>Begins the runs of scheduled jobs when it is time.</summary>
internal sealed class JobScheduleLoop(KernelCaches caches) : IControlLoop
{
    /// <summary>A run that begins within this time is not late.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    /// <summary>What is due is in the cache.</summary>
    public void Note(Change change, DirtySet dirty)
    {
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        while (caches.Scheduled.First is { } first && first.NextAt <= context.Now)
        {
            dirty.Other = !context.MayStart(1);
            if (dirty.Other) return Decision.Done with { MoreWork = true };
            ServiceRecord service = transaction.GetService(first.Id)!;
            context.Put(service, service with { Job = Decide(transaction, service, context) });
        }

        dirty.Other = false;
        return Decision.Done with { NextWake = caches.Scheduled.First?.NextAt };
    }

    private static JobStatus Decide(WorkingTransaction transaction, ServiceRecord service, DecisionContext context)
    {
        JobSchedule schedule = service.Spec.Schedule!;
        JobStatus status = service.Job!, next = status with { NextAt = CronTimes.Next(schedule, context.Now) };
        TimeSpan late = context.Now - status.NextAt;
        if (late > Grace && schedule.Missed == MissedRunPolicy.Skip)
            return JobHistory.LeaveOut(next, status.NextAt, context.Now, "no manager began it in time");

        // What was changed because it never came to run is not waited for.
        if (schedule.Overlap == OverlapPolicy.Skip && transaction.TasksOfService(service.Id).Any(
            task => task.IsGoing(transaction) && (task.Status.State == TaskState.Running || task.Template == service.Template)))
            return JobHistory.LeaveOut(next, status.NextAt, context.Now, $"the one of {status.StartedAt} still went on");
        return JobHistory.Begin(transaction, service, next, status.NextAt);
    }
}
