using System.Globalization;
using System.Text;

namespace Cluster.Control.Orchestrator;

/// <summary>Starts the runs of scheduled jobs when they are due.</summary>
internal sealed class JobScheduleLoop(ControlLoopCaches caches) : IControlLoop
{
    /// <summary>A run that begins within this time is not late.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    /// <summary>Does nothing, because the cache tracks the due jobs.</summary>
    public void OnEvent(Change change, WorkQueue queue)
    {
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        while (caches.Scheduled.First is { } first && first.NextAt <= context.Now)
        {
            queue.Other = !context.MayStart(1);
            if (queue.Other) return ReconcileResult.Done with { MoreWork = true };
            ServiceRecord service = transaction.GetService(first.Id)!;
            context.Put(service, service with { Job = Reconcile(transaction, service, context) });
        }

        queue.Other = false;
        return ReconcileResult.Done with { NextWake = caches.Scheduled.First?.NextAt };
    }

    private static JobStatus Reconcile(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        JobSchedule schedule = service.Spec.Schedule!;
        JobStatus status = service.Job!, next = status with { NextAt = CronTimes.Next(transaction, service.Spec) };
        TimeSpan late = context.Now - status.NextAt;
        if (late > Grace && schedule.Missed == MissedRunPolicy.Skip)
            return JobHistory.LeaveOut(next, status.NextAt, context.Now, "no manager started it in time");

        // Do not wait for a task that never started running and whose template has since changed.
        if (schedule.Overlap == OverlapPolicy.Skip && transaction.TasksOfService(service.Id).Any(
            task => task.IsGoing(transaction) && (task.Status.State == TaskState.Running || task.Template == service.Template)))
            return JobHistory.LeaveOut(next, status.NextAt, context.Now, $"the run of {status.StartedAt} was still active");
        return JobHistory.Begin(transaction, service, next, status.NextAt);
    }
}

/// <summary>A cache of the scheduled jobs, ordered by their next run.</summary>
internal sealed class ScheduledJobs
{
    private readonly SortedSet<(ClusterTime NextAt, ServiceId Id)> _jobs = [];

    public (ClusterTime NextAt, ServiceId Id)? First => _jobs.Count > 0 ? _jobs.Min : null;

    public void Apply(ServiceRecord? before, ServiceRecord? after)
    {
        if (KeyOf(before) is { } old) _jobs.Remove(old);
        if (KeyOf(after) is { } present) _jobs.Add(present);
    }

    public void Clear() => _jobs.Clear();

    public void AppendTo(StringBuilder text)
    {
        foreach ((ClusterTime nextAt, ServiceId id) in _jobs) text.Append(CultureInfo.InvariantCulture, $"scheduled {nextAt} {id}\n");
    }

    private static (ClusterTime NextAt, ServiceId Id)? KeyOf(ServiceRecord? service) =>
        service is { Removing: false, Job: { NextAt.IsNone: false } job } ? (job.NextAt, service.Id) : null;
}
