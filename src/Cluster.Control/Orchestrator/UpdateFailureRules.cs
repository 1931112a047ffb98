using Cluster.Control.Production;
using Cluster.Model.Health;
using Cluster.Model.Naming;
using Cluster.Model.Parsing;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Defines what counts as an update failure and how many failures are too many. These are Swarm's rules, with the ratio
/// taken over the service's slots.
/// </summary>
internal static class UpdateFailureRules
{
    /// <summary>
    /// Returns the rollback policy during a rollback, and the update policy otherwise. Canary and blue-green updates
    /// always start first.
    /// </summary>
    public static UpdatePolicy PolicyOf(StoreView view, ServiceRecord service) => service switch
    {
        _ when IsRollingBack(service) => ProductionDefaults.RollbackPolicyOf(view, service.Spec),
        { Spec.Update.Strategy: UpdateStrategy.Rolling, Update: null or { Trial: null } } => ProductionDefaults.UpdatePolicyOf(view, service.Spec),
        _ => ProductionDefaults.UpdatePolicyOf(view, service.Spec) with { Order = UpdateOrder.StartFirst },
    };

    /// <summary>Whether <see cref="PolicyOf"/> can give the two records different orders, in a production cluster or not.</summary>
    public static bool MayChangeOrder(ServiceRecord before, ServiceRecord after) =>
        before.Template != after.Template
        || (before.Spec.Update, before.Spec.Rollback) != (after.Spec.Update, after.Spec.Rollback)
        || IsRollingBack(before) != IsRollingBack(after)
        || (before.Update?.Trial is null) != (after.Update?.Trial is null);

    /// <summary>Whether a failed update of the service returns to its previous spec.</summary>
    public static bool RollsBack(StoreView view, ServiceRecord service) =>
        ProductionDefaults.UpdatePolicyOf(view, service.Spec).FailureAction == UpdateFailureAction.Rollback;

    public static bool IsTooMany(UpdatePolicy policy, int failures, int slots) =>
        policy.FailureAction != UpdateFailureAction.Continue && failures > 0 && failures > policy.MaxFailureRatio * Math.Max(1, slots);

    /// <summary>
    /// Counts an update failure if the terminated task is a pre-pull task, or is the first of the new template in its
    /// slot and did not last the monitor period. The count is written in the transaction that terminates the task, so
    /// it is counted once even across leader changes. During a trial, every exit of a new task counts.
    /// </summary>
    /// <param name="task">The task before the change.</param>
    public static void NoteEnd(WorkingTransaction transaction, TaskRecord task, TaskStatus end)
    {
        if (RestartPolicyRules.IsNodesFault(transaction, task, end)) return;
        bool isFirst = task.IsCurrent() && (task.StartAfter.IsNone || SlotChanges.IsFirst(transaction, task));
        if (transaction.GetService(task.ServiceId) is not { Removing: false, Update: { } update } service
            || (task.Template != service.Template && !task.IsPrePull()))
            return;
        bool isOnTrial = update.Trial is not null && task.IsCurrent();
        if (!isOnTrial && !(update.IsGoingOn && (isFirst || task.IsPrePull()))) return;
        bool isFailure = end.State is TaskState.Failed or TaskState.Rejected
            || (end.State == TaskState.Complete
                && (isOnTrial || service.Spec.Restart.Condition == RestartCondition.Any));
        TimeSpan ran = task.Status.State == TaskState.Running ? transaction.Now - task.Status.Since : TimeSpan.Zero;
        if (!isFailure || (!isOnTrial && ran > PolicyOf(transaction, service).Monitor)) return;
        if (!isOnTrial && end.State == TaskState.Complete && SlotHealth.IsPeriodicRun(service.Spec, ran, TimeSpan.Zero)) return;
        string message =
            $"task {TaskName.Short(service.Spec.Name, task.Slot, task.SlotNode)} {Describe(task.Status.State, end.State, ran)}"
                + (end.Error.Length > 0 ? $": {end.Error}" : "");
        if (update.IsPaused)
            message = $"{(update.IsPausedOnRequest ? UpdateStatus.PausedOnRequest : "paused")}: {message}";
        transaction.Put(service with { Update = update with { Failures = update.Failures + 1, FailedAt = transaction.Now, Message = message } });
    }

    /// <summary>
    /// Returns how long a slot's new task may take to run: the service's deadline, or else the default plus the health
    /// check's start period. The time that the previous task may take to stop is added, since the new one may have to
    /// wait for it.
    /// </summary>
    public static TimeSpan TimeoutFor(StoreView view, UpdateSlot slot, ServiceRecord service, ControlLoopOptions options)
    {
        UpdatePolicy policy = PolicyOf(view, service);
        ContainerSpec? before = slot.Old is null && slot.Ended is null ? null : service.Spec.Container;
        HealthCheck? check = slot.New is { } next ? view.GetTemplate(next.Template)?.Container.HealthCheck : null;
        TimeSpan timeout = policy.ProgressDeadline ?? options.UpdateTimeout + (check?.StartPeriod ?? TimeSpan.Zero);
        return timeout + (before?.DrainPeriod ?? TimeSpan.Zero) + (before?.StopGracePeriod ?? TimeSpan.Zero);
    }

    /// <summary>
    /// Returns the deadline for a slot's new task to be running, counted from when its node could have started it.
    /// </summary>
    /// <param name="isHeardBy">The time by which the managers have received the status updates that they missed while
    /// down.</param>
    public static ClusterTime DeadlineOf(UpdateSlot slot, UpdateStatus update, TimeSpan timeout, ClusterTime isHeardBy)
    {
        // A task that has stopped being ready gets the whole time again.
        ClusterTime wanted = ClusterTime.Later(ClusterTime.Later(slot.New!.Meta.CreatedAt, slot.New.Status.UnreadySince), update.StartedAt);
        ClusterTime possible = ClusterTime.Later(slot.NodeIsUpSince, EndOfDrain(slot));
        return ClusterTime.Later(ClusterTime.Later(wanted, possible) + timeout, isHeardBy);
    }

    private static bool IsRollingBack(ServiceRecord service) =>
        service.Update is { State: UpdateState.RollbackStarted or UpdateState.RollbackPaused };

    /// <summary>A new task is not late because the one before it finishes its requests.</summary>
    private static ClusterTime EndOfDrain(UpdateSlot slot) => slot.Ended?.Status switch
    {
        { DrainingSince.IsNone: false } draining => draining.DrainingSince + StopPeriods.MaxDefaultDrain,
        { State: TaskState.Shutdown } stopped when slot.Old is null => stopped.Since,
        _ => default,
    };

    private static string Describe(TaskState before, TaskState end, TimeSpan ran)
    {
        if (before != TaskState.Running) return end == TaskState.Rejected ? "could not run on its node" : "failed before it was ready";
        return $"{(end == TaskState.Complete ? "ended" : "failed")} {GoDuration.Format(TimeSpan.FromMilliseconds((long)ran.TotalMilliseconds))} "
            + "after it started";
    }
}
