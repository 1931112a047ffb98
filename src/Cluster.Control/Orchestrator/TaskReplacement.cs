using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// The only way to replace a slot's task: the old task is set to Shutdown and the new one is created in the same
/// transaction. A replacement uses its predecessor's template. Only an update changes the template, so a restart never
/// overtakes an update. <see cref="TaskRecord.StartAfter"/> also shows an update which tasks to wait for: it is unset
/// for the first task of a template in a slot, and set for restarts after a failure and for slots added during the
/// update (see <see cref="SlotChanges.Take"/>).
/// </summary>
internal static class TaskReplacement
{
    /// <summary>The maximum number of records that one replacement writes: both tasks and the slot's history.</summary>
    public const int Rows = 3;

    /// <summary>
    /// Applies the restart policy to a task that exited on its own. Without a replacement, the terminated task keeps
    /// occupying the slot.
    /// </summary>
    /// <param name="view">Contains the slot's history.</param>
    /// <param name="service">The service whose policy applies.</param>
    /// <param name="waitForEnd">Whether other tasks of the slot still run, because this one was prepared ahead of
    /// time.</param>
    /// <param name="isOver">Whether there is no replacement.</param>
    public static Report? AfterEnd(
        StoreView view, ServiceRecord service, TaskRecord ended, bool waitForEnd, ReconcileContext context, out bool isOver)
    {
        isOver = true;
        var policy = Production.ProductionDefaults.RestartPolicyOf(view, service.Spec);
        if (!RestartPolicyRules.WantsSuccessor(service, ended))
        {
            Retire(ended, context);
            return null;
        }

        if (RestartPolicyRules.IsNodesFault(view, ended, ended.Status))
        {
            // The program has not failed, so this is neither an attempt nor an exit of a crash loop.
            isOver = !AwayFromNode(service, ended, waitForEnd, $"restart of {ended.Id}", context);
            return null;
        }

        SlotKey slot = WorkQueue.SlotOf(ended);
        RestartHistory? history = view.GetRestartHistory(slot);
        IEnumerable<ClusterTime> attempts = RestartPolicyRules.AttemptsOf(history, ended);
        if (!policy.HasAttemptsLeft(attempts, context.Now))
        {
            Retire(ended, context);
            return new(
                "restart", $"{service.Spec.Name}.{ended.Slot}", $"not restarted: the limit of {policy.MaxAttempts} restart attempts was reached");
        }

        isOver = false;
        Retire(ended, context);
        if (policy.CountsAttempts()) context.Put(history, new RestartHistory(slot, [.. attempts.Append(context.Now).TakeLast(policy.MaxAttempts)]));
        ClusterTime startAfter = context.Now + RestartPolicyRules.DelayAfter(policy, ended);
        Make(
            service, ended, ended.Template, startAfter, waitForEnd || startAfter > context.Now ? TaskState.Ready : TaskState.Running,
            $"restart of {ended.Id}", context, ends: RestartPolicyRules.EndsWith(view, ended));
        return null;
    }

    /// <summary>
    /// Replaces a task that its node can no longer run, without a delay and without counting an attempt. With
    /// <paramref name="waitForEnd"/>, the new task is prepared, and started once the slot's old tasks have stopped. A
    /// task that was itself waiting passes on its remaining delay, and <see cref="Dispatcher.EvictionBrake"/> may add one.
    /// </summary>
    /// <returns>Whether a new task was created.</returns>
    public static bool AwayFromNode(ServiceRecord service, TaskRecord old, bool waitForEnd, string reason, ReconcileContext context)
    {
        Retire(old, context);
        if (!RestartPolicyRules.WantsSuccessor(service, old)) return false;
        ClusterTime startAfter = old.StartAfter.IsNone || old.StartAfter > context.Now ? old.StartAfter : context.Now;
        startAfter = FindEvictionTime(service, old, context) ?? startAfter;
        bool wait = waitForEnd || startAfter > context.Now;
        (int, ClusterTime) ends = old.Status.State < TaskState.Running ? (old.EndedBefore, old.FirstEndedAt) : default;
        Make(service, old, old.Template, startAfter, wait ? TaskState.Ready : TaskState.Running, reason, context, ends: ends);
        return true;
    }

    /// <summary>
    /// Returns a task that has not started to the scheduler. This is no restart, so the restart policy does not apply.
    /// </summary>
    public static void BeforeStart(StoreView view, TaskRecord old, string reason, ReconcileContext context)
    {
        Retire(old, context);
        ServiceRecord service = view.GetService(old.ServiceId)!;
        if (service.Spec.Mode.IsJob() && !JobRuns.IsOfPresent(service, old)) return;
        Make(service, old, old.Template, old.StartAfter, TaskState.Ready, reason, context, ends: (old.EndedBefore, old.FirstEndedAt));
    }

    /// <summary>
    /// Creates a replacement while the old task keeps running. <see cref="DrainLoop"/> stops the old task when the
    /// replacement is ready.
    /// </summary>
    public static void Beside(ServiceRecord service, TaskRecord old, string reason, ReconcileContext context) =>
        Make(service, old, old.Template, old.StartAfter.IsNone ? default : context.Now, TaskState.Ready, reason, context);

    /// <summary>
    /// Replaces a task that waits for its image, once a node has that image. The delay ends and the back-off is reset.
    /// </summary>
    public static void WithImage(ServiceRecord service, TaskRecord old, ReconcileContext context)
    {
        Retire(old, context);
        Make(service, old, old.Template, context.Now, TaskState.Ready, $"restart of {old.Id}: a node now has its image", context);
    }

    /// <summary>
    /// Replaces a task with one of the service's current template. The old task is stopped first or, with
    /// <paramref name="isBeside"/>, stays until the new one is ready (see <see cref="Updater"/>). The new task starts
    /// once all stopping tasks of the slot are gone.
    /// </summary>
    /// <param name="view">Contains the slot's history, which belongs to the old template.</param>
    /// <param name="service">The service with the new template.</param>
    /// <param name="old">The slot's current task, or its last terminated one.</param>
    /// <param name="isBeside">Whether the old task keeps running for now.</param>
    public static void ToNewTemplate(StoreView view, ServiceRecord service, TaskRecord old, bool isBeside, ReconcileContext context)
    {
        if (view.GetRestartHistory(WorkQueue.SlotOf(old)) is { } history) context.Delete(history);
        if (!isBeside && old.IsCurrent()) Retire(old, context);

        // If the old task fitted nowhere, the update does not wait for its replacement.
        Make(service, old, service.Template, HasNoPlace(old) ? context.Now : default, TaskState.Ready, $"update of {old.Id}", context);
    }

    /// <summary>Creates the task for a job's next run. The previous run's task is stopped first.</summary>
    public static void ToNewRun(StoreView view, ServiceRecord service, TaskRecord old, ReconcileContext context)
    {
        if (view.GetRestartHistory(WorkQueue.SlotOf(old)) is { } history) context.Delete(history);
        if (old.IsCurrent()) Retire(old, context);
        SlotStart start = DependencyGates.StartOf(view, service, present: []);
        Make(service, old, start.Template, default, TaskState.Ready, $"runs again after {old.Id}", context, start.Waits);
    }

    /// <summary>Whether the task is pending with an error because no node or no address is available.</summary>
    public static bool HasNoPlace(TaskRecord task) => task is { Status.State: TaskState.New or TaskState.Pending, Status.Error.Length: > 0 };

    /// <summary>Gives a task up. One on a node that is down may continue as a stand-in (<see cref="StandInLoop"/>).</summary>
    public static void Retire(TaskRecord task, ReconcileContext context) =>
        context.Put(task, task with { DesiredState = TaskState.Shutdown, ServesUntilReplaced = StandInRules.MayBegin(context.View, task) });

    /// <summary>An update does not wait for tasks with a delay, so its service gets none. Neither does a volume's failover.</summary>
    private static ClusterTime? FindEvictionTime(ServiceRecord service, TaskRecord old, ReconcileContext context)
    {
        if (service.Update is { IsOpen: true } || !StandInRules.MayBegin(context.View, old)) return null;
        if (Volumes.VolumeGroup.RecordsOf(context.View, old).Any()) return null;
        ClusterTime turn = context.View.GetNode(old.NodeId)!.Status.EvictAfter;
        return turn > context.Now ? turn : null;
    }

    /// <param name="waitsForOthers">Null inherits the value from the old task, which has it set if it was never allowed
    /// to start.</param>
    /// <param name="ends">The consecutive exits of its predecessors.</param>
    private static void Make(
        ServiceRecord service, TaskRecord old, TemplateId template, ClusterTime startAfter, TaskState desired, string reason,
        ReconcileContext context, bool? waitsForOthers = null, (int Count, ClusterTime Since) ends = default)
    {
        bool waits = waitsForOthers ?? old.WaitsForOthers;
        context.Put(null, new TaskRecord
        {
            Id = context.NewTaskId(service.Spec.Replicas),
            ServiceId = service.Id,
            Slot = old.Slot,
            SlotNode = old.SlotNode,
            Template = template,
            DesiredState = waits ? TaskState.Ready : desired,
            WaitsForOthers = waits,
            StartAfter = startAfter,
            EndedBefore = ends.Count,
            FirstEndedAt = ends.Since,
            Status = TaskStatus.New with { Since = context.Now, Message = reason },
        });
    }
}
