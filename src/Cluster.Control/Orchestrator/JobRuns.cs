namespace Cluster.Control.Orchestration;

/// <summary>
/// When a job runs: once it is there, and again when a change gives its tasks another template; or when its schedule says so, and when somebody asks
/// for it by raising <see cref="ServiceSpec.ForceUpdate"/>. A run is known by the version at which it began.
/// </summary>
internal static class JobRuns
{
    /// <summary>Whether the task belongs to the run that counts.</summary>
    public static bool IsOfPresent(ServiceRecord service, TaskRecord task) => service.Job?.Includes(task) == true;

    /// <summary>Whether it had all its tasks, and none of them goes on.</summary>
    /// <param name="view">With their nodes.</param>
    /// <param name="service">The job.</param>
    /// <param name="taken">The task that stands for each of its slots.</param>
    public static bool IsOver(StoreView view, ServiceRecord service, IReadOnlyList<TaskRecord> taken)
    {
        int begun = 0;
        foreach (TaskRecord task in taken.Where(task => IsOfPresent(service, task)))
        {
            if (task.Status.State != TaskState.Complete && task.IsGoing(view)) return false;
            begun++;
        }

        return begun >= (service.Spec.Mode.IsGlobal() ? 1 : service.Spec.Replicas);
    }

    /// <summary>The row of a job that is created or changed; anything else stays as it is.</summary>
    /// <param name="transaction">Whose version and time count.</param>
    /// <param name="before">Null: it is new.</param>
    /// <param name="service">With the new spec and template.</param>
    public static ServiceRecord Follow(WorkingTransaction transaction, ServiceRecord? before, ServiceRecord service)
    {
        if (!service.Spec.Mode.IsJob()) return service;
        JobSchedule? schedule = service.Spec.Schedule;
        JobStatus status = before?.Job ?? new();
        if (schedule is null) status = status with { NextAt = default, Message = "" };
        else if (schedule != before?.Spec.Schedule) status = status with { NextAt = CronTimes.Next(schedule, transaction.Now), Message = "" };
        bool begins = schedule is null
            ? service.Template != before?.Template
            : before is not null && service.Spec.ForceUpdate != before.Spec.ForceUpdate;
        return service with { Job = begins ? JobHistory.Begin(transaction, before, status, dueAt: default) : status };
    }
}
