using System.Globalization;
using System.Text;

namespace Cluster.Control.Orchestrator;

/// <summary>Starts the runs of scheduled jobs when they are due.</summary>
internal sealed class JobScheduleLoop(ControlLoopCaches caches) : IControlLoop
{
    /// <summary>A run that begins within this time is not late.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RewindPeriod = TimeSpan.FromMinutes(1);

    private ClusterTime _nextRewind;

    /// <summary>Does nothing, because the cache tracks the due jobs.</summary>
    public void OnEvent(Change change, WorkQueue queue)
    {
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        bool isCorrected = transaction.ScheduleNow != transaction.Now;
        if (isCorrected && context.Now >= _nextRewind) Rewind(transaction, context);
        while (caches.Scheduled.First is { } first && first.NextAt <= transaction.ScheduleNow)
        {
            queue.Other = !context.MayStart(1);
            if (queue.Other) return ReconcileResult.Done with { MoreWork = true };
            ServiceRecord service = transaction.GetService(first.Id)!;
            context.Put(service, service with { Job = Reconcile(transaction, service, context) });
        }

        queue.Other = false;
        if (caches.Scheduled.First is not { } next) return ReconcileResult.Done;
        return ReconcileResult.Done with { NextWake = ReconcileResult.Earlier(transaction.WakeFor(next.NextAt), isCorrected ? _nextRewind : null) };
    }

    /// <summary>Brings forward the runs that a leader with a clock far ahead has planned.</summary>
    private void Rewind(WorkingTransaction transaction, ReconcileContext context)
    {
        _nextRewind = context.Now + RewindPeriod;
        foreach (ServiceId id in caches.Scheduled.Ids)
        {
            ServiceRecord service = transaction.GetService(id)!;
            ClusterTime nextAt = CronTimes.Next(transaction, service.Spec);
            if (nextAt.IsNone || nextAt >= service.Job!.NextAt) continue;
            if (!context.MayStart(1)) return;
            context.Put(service, service with { Job = service.Job with { NextAt = nextAt } });
        }
    }

    private static JobStatus Reconcile(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        JobSchedule schedule = service.Spec.Schedule!;
        JobStatus status = service.Job!, next = status with { NextAt = CronTimes.Next(transaction, service.Spec) };
        TimeSpan late = transaction.ScheduleNow - status.NextAt;
        ClusterTime dueAt = context.Now + -late; // the history is in cluster time
        if (late > Grace && schedule.Missed == MissedRunPolicy.Skip)
            return JobHistory.LeaveOut(next, dueAt, context.Now, "no manager started it in time");

        // Do not wait for a task that never started running and whose template has since changed.
        if (schedule.Overlap == OverlapPolicy.Skip && transaction.TasksOfService(service.Id).Any(
            task => task.IsGoing(transaction) && (task.Status.State == TaskState.Running || task.Template == service.Template)))
            return JobHistory.LeaveOut(next, dueAt, context.Now, $"the run of {status.StartedAt} was still active");
        return JobHistory.Begin(transaction, service, next, dueAt);
    }
}

/// <summary>A cache of the scheduled jobs, ordered by their next run.</summary>
internal sealed class ScheduledJobs
{
    private readonly SortedSet<(ClusterTime NextAt, ServiceId Id)> _jobs = [];

    public (ClusterTime NextAt, ServiceId Id)? First => _jobs.Count > 0 ? _jobs.Min : null;

    /// <summary>A copy, so that the jobs can be changed meanwhile.</summary>
    public ServiceId[] Ids => [.. _jobs.Select(static job => job.Id)];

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
