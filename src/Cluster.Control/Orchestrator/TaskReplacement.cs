using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Orchestration;

/// <summary>
/// The one way in which a slot's task is exchanged: old one to Shutdown and new one made, in the same transaction. A successor is made from the
/// template of the task before it; only an update brings another one, so that a restart never gets ahead of it.
///
/// <see cref="TaskRecord.StartAfter"/> is also how an update knows the tasks that it waits for: none for the first of their kind in a slot, set for
/// those that follow a failure, and for slots that the service takes meanwhile (see <see cref="SlotChanges.Take"/>).
/// </summary>
internal static class SlotReplacement
{
    /// <summary>Rows that one exchange writes at most: both tasks and the slot's history.</summary>
    public const int Rows = 3;

    /// <summary>For a task that ended by itself. The policy decides; without a successor the ended task stays as the slot's memory.</summary>
    /// <param name="view">With the slot's history.</param>
    /// <param name="service">Whose policy counts.</param>
    /// <param name="waitForEnd">Others of the slot still run: it had been prepared ahead of time.</param>
    /// <param name="isOver">There is no successor.</param>
    public static Report? AfterEnd(StoreView view, ServiceRecord service, TaskRecord ended, bool waitForEnd, DecisionContext context, out bool isOver)
    {
        isOver = true;
        var policy = service.Spec.Restart;
        if (!RestartRules.WantsSuccessor(service, ended))
        {
            Retire(ended, context);
            return null;
        }

        SlotKey slot = DirtySet.SlotOf(ended);
        RestartHistory? history = view.GetRestartHistory(slot);
        if (!RestartRules.HasAttemptsLeft(policy, history, context.Now))
        {
            Retire(ended, context);
            return new(
                "restart", $"{service.Spec.Name}.{ended.Slot}", $"not restarted: {policy.MaxAttempts} attempts of its restart policy are used up");
        }

        isOver = false;
        Retire(ended, context);
        if (RestartRules.CountsAttempts(policy)) context.Put(history, RestartRules.WithAttempt(policy, history, slot, context.Now));
        ClusterTime startAfter = context.Now + RestartRules.DelayAfter(policy, ended);
        Make(
            service, ended, ended.Template, startAfter, waitForEnd || startAfter > context.Now ? TaskState.Ready : TaskState.Running,
            $"restart of {ended.Id}", context);
        return null;
    }

    /// <summary>
    /// For a task that its node cannot run any more: no delay, no attempt counted. With <paramref name="waitForEnd"/> the new one is
    /// prepared and started when the slot's old tasks have stopped. One that was waiting itself hands on what is left of its delay.
    /// </summary>
    /// <returns>Whether there is a new one.</returns>
    public static bool AwayFromNode(ServiceRecord service, TaskRecord old, bool waitForEnd, string reason, DecisionContext context)
    {
        Retire(old, context);
        if (!RestartRules.WantsSuccessor(service, old)) return false;
        ClusterTime startAfter = old.StartAfter.IsNone || old.StartAfter > context.Now ? old.StartAfter : context.Now;
        bool wait = waitForEnd || startAfter > context.Now;
        Make(service, old, old.Template, startAfter, wait ? TaskState.Ready : TaskState.Running, reason, context);
        return true;
    }

    /// <summary>For a task that waits for its image, when a node has got it: the delay is over, and the next one begins small again.</summary>
    public static void WithImage(ServiceRecord service, TaskRecord old, DecisionContext context)
    {
        Retire(old, context);
        Make(service, old, old.Template, context.Now, TaskState.Ready, $"restart of {old.Id}: a node has got its image", context);
    }

    /// <summary>
    /// To the service's present template. The old task goes first; or, with <paramref name="startFirst"/>, it stays until the new one runs (see
    /// <see cref="UpdateLoop"/>). The new one starts when nothing of the slot is left that was told to stop.
    /// </summary>
    /// <param name="view">With the slot's history, which is of the old template.</param>
    /// <param name="service">With the new template.</param>
    /// <param name="old">The slot's current task, or what is remembered of it.</param>
    /// <param name="startFirst">The old one is to run on for now.</param>
    public static void ToNewTemplate(StoreView view, ServiceRecord service, TaskRecord old, bool startFirst, DecisionContext context)
    {
        if (view.GetRestartHistory(DirtySet.SlotOf(old)) is { } history) context.Delete(history);
        if (!startFirst && old.IsCurrent()) Retire(old, context);

        // What fitted nowhere before is not waited for now.
        Make(service, old, service.Template, HasNoPlace(old) ? context.Now : default, TaskState.Ready, $"update of {old.Id}", context);
    }

    /// <summary>For a job that runs again: what is left of the run before is stopped first.</summary>
    public static void ToNewRun(StoreView view, ServiceRecord service, TaskRecord old, DecisionContext context)
    {
        if (view.GetRestartHistory(DirtySet.SlotOf(old)) is { } history) context.Delete(history);
        if (old.IsCurrent()) Retire(old, context);
        Make(service, old, service.Template, default, TaskState.Ready, $"runs again after {old.Id}", context, !service.Spec.DependsOn.IsEmpty);
    }

    /// <summary>There is no node for it, or no address, and it was told why.</summary>
    public static bool HasNoPlace(TaskRecord task) => task is { Status.State: TaskState.New or TaskState.Pending, Status.Error.Length: > 0 };

    public static void Retire(TaskRecord task, DecisionContext context) => context.Put(task, task with { DesiredState = TaskState.Shutdown });

    /// <param name="waitsForOthers">Null: as the old one did, if it was never allowed to start.</param>
    private static void Make(
        ServiceRecord service, TaskRecord old, TemplateId template, ClusterTime startAfter, TaskState desired, string reason,
        DecisionContext context, bool? waitsForOthers = null)
    {
        bool waits = waitsForOthers ?? old.WaitsForOthers;
        context.Put(null, new TaskRecord
        {
            Id = context.NewTaskId(),
            ServiceId = service.Id,
            Slot = old.Slot,
            SlotNode = old.SlotNode,
            Template = template,
            DesiredState = waits ? TaskState.Ready : desired,
            WaitsForOthers = waits,
            StartAfter = startAfter,
            Status = TaskStatus.New with { Since = context.Now, Message = reason },
        });
    }
}
