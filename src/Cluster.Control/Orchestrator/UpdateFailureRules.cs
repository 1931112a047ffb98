using Cluster.Model.Parsing;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Orchestration;

/// <summary>What counts as a failure of an update, and how many are too many: Swarm's rules, with the service's slots as the whole.</summary>
internal static class UpdateRules
{
    /// <summary>Forward and back each have their own.</summary>
    public static UpdatePolicy PolicyOf(ServiceRecord service) =>
        service.Update is { State: UpdateState.RollbackStarted or UpdateState.RollbackPaused } ? service.Spec.Rollback : service.Spec.Update;

    public static bool IsTooMany(UpdatePolicy policy, int failures, int slots) =>
        policy.FailureAction != UpdateFailureAction.Continue && failures > 0 && failures > policy.MaxFailureRatio * Math.Max(1, slots);

    /// <summary>
    /// A task has ended. If it is the first of the new template in its slot, and did not run for the monitored time, the update has failed there:
    /// that is written in the transaction that ends the task, so it is counted once, whoever leads.
    /// </summary>
    /// <param name="task">As it was.</param>
    public static void NoteEnd(WorkingTransaction transaction, TaskRecord task, TaskStatus end)
    {
        if (!task.IsCurrent() || !(task.StartAfter.IsNone || SlotChanges.IsFirst(transaction, task))) return;
        if (transaction.GetService(task.ServiceId) is not { Removing: false, Update: { IsGoingOn: true } update } service
            || task.Template != service.Template)
            return;
        bool isFailure = end.State is TaskState.Failed or TaskState.Rejected
            || (end.State == TaskState.Complete && service.Spec.Restart.Condition == RestartCondition.Any);
        TimeSpan ran = task.Status.State == TaskState.Running ? transaction.Now - task.Status.Since : TimeSpan.Zero;
        if (!isFailure || ran > PolicyOf(service).Monitor) return;
        string message =
            $"task {service.Spec.Name}.{task.Slot} ({task.Id}) "
                + $"{Describe(task.Status.State, end.State, ran)}{(end.Error.Length > 0 ? $": {end.Error}" : "")}";
        transaction.Put(service with { Update = update with { Failures = update.Failures + 1, FailedAt = transaction.Now, Message = message } });
    }

    /// <summary>
    /// How long a slot's new task may take to run: as long as its service says, else also for what its program may take until it is healthy. It
    /// may have to wait for the one before, which may take its time to end.
    /// </summary>
    public static TimeSpan PatienceFor(StoreView view, UpdateSlot slot, UpdatePolicy policy, KernelOptions options)
    {
        ContainerSpec? before = slot.Ended is { } ended ? view.GetTemplate(ended.Template)?.Container : null;
        HealthCheck? check = slot.New is { } next ? view.GetTemplate(next.Template)?.Container.HealthCheck : null;
        TimeSpan patience = policy.ProgressDeadline ?? options.UpdatePatience + (check?.StartPeriod ?? TimeSpan.Zero);
        return patience + (before?.DrainPeriod ?? TimeSpan.Zero) + (before?.StopGracePeriod ?? TimeSpan.Zero);
    }

    /// <summary>Until when a slot's new task that has not come to run is waited for: as long as its node could have started it.</summary>
    /// <param name="isHeardBy">When the managers know what has been reported to nobody while they were off.</param>
    public static ClusterTime DeadlineOf(UpdateSlot slot, UpdateStatus update, TimeSpan patience, ClusterTime isHeardBy) =>
        Later(Later(Later(slot.New!.Meta.CreatedAt, update.StartedAt), slot.NodeIsUpSince) + patience, isHeardBy);

    private static ClusterTime Later(ClusterTime one, ClusterTime other) => one > other ? one : other;

    private static string Describe(TaskState before, TaskState end, TimeSpan ran)
    {
        if (before != TaskState.Running) return end == TaskState.Rejected ? "could not run on its node" : "failed before it ran";
        return $"{(end == TaskState.Complete ? "ended" : "failed")} {GoDuration.Format(TimeSpan.FromMilliseconds((long)ran.TotalMilliseconds))} "
            + "after it had begun to run";
    }
}
