namespace Cluster.Control.Orchestrator;

/// <summary>
/// Decides when a job runs: on creation and whenever a change gives it a new template; or, with a schedule, when it is
/// due or the user raises <see cref="ServiceSpec.ForceUpdate"/>. A run is identified by the version at which it began.
/// </summary>
internal static class JobRuns
{
    /// <summary>Whether the task belongs to the current run.</summary>
    public static bool IsOfPresent(ServiceRecord service, TaskRecord task) => service.Job?.Includes(task) == true;

    /// <summary>Whether the run has created all its tasks and none of them is still active.</summary>
    /// <param name="view">Contains the tasks' nodes.</param>
    /// <param name="service">The job.</param>
    /// <param name="taken">The task that represents each of its slots.</param>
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

    /// <summary>
    /// Returns the record of a created or changed job with its job status updated. Other services are returned
    /// unchanged.
    /// </summary>
    /// <param name="transaction">Supplies the version and time.</param>
    /// <param name="before">Null if the service is new.</param>
    /// <param name="service">The record with the new spec and template.</param>
    public static ServiceRecord Follow(WorkingTransaction transaction, ServiceRecord? before, ServiceRecord service)
    {
        if (!service.Spec.Mode.IsJob()) return service;
        JobSchedule? schedule = service.Spec.Schedule;
        JobStatus status = before?.Job ?? new();
        if (schedule is null) status = status with { NextAt = default, Message = "" };
        else if (schedule != before?.Spec.Schedule)
            status = status with { NextAt = CronTimes.Next(transaction, service.Spec), Message = "" };
        bool begins = schedule is null
            ? service.Template != before?.Template
            : before is not null && service.Spec.ForceUpdate != before.Spec.ForceUpdate;
        return service with { Job = begins ? JobHistory.Begin(transaction, before, status, dueAt: default) : status };
    }
}
