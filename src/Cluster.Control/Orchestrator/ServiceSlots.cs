using Cluster.Control.Allocator;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// The occupied slots of a service in ascending order, each with the task that represents it (the running one, if there
/// are two). It is refilled for each service and reuses its lists, because they are large for a large service.
/// </summary>
internal sealed class ServiceSlots
{
    private readonly List<TaskRecord> _taken = [];
    private readonly List<TaskRecord> _surplus = [];

    /// <summary>One task for each occupied slot: the current task, or else the newest in the slot's history.</summary>
    public IReadOnlyList<TaskRecord> Taken => _taken;

    /// <summary>Current tasks beyond a slot's limit, which is one, or two during a handover.</summary>
    public IReadOnlyList<TaskRecord> SurplusTasks => _surplus;

    public int TaskCount { get; private set; }

    public void Read(StoreView view, ServiceRecord service)
    {
        Clear();
        bool hasSecond = false;
        foreach (TaskRecord task in view.TasksOfService(service.Id))
        {
            TaskCount++;
            if (!task.TakesSlot()) continue;
            if (_taken.Count == 0 || _taken[^1].Slot != task.Slot)
            {
                _taken.Add(task);
                hasSecond = false;
                continue;
            }

            TaskRecord present = _taken[^1];
            if (!present.IsCurrent())
            {
                if (task.IsCurrent() || task.Meta.CreatedVersion > present.Meta.CreatedVersion) _taken[^1] = task;
            }
            else if (task.IsCurrent())
            {
                TaskRecord? surplus = hasSecond ? task
                    : task.Template == present.Template ? TaskHandover.FindSurplus(view, service, present, task)
                    : null;
                hasSecond |= surplus is null;
                if (surplus is not null) _surplus.Add(surplus);
                if (surplus == present || (surplus is null && task.Status.State == TaskState.Running && present.Status.State != TaskState.Running))
                    _taken[^1] = task;
            }
        }
    }

    /// <summary>Drops the references to the records.</summary>
    public void Clear()
    {
        _taken.Clear();
        _surplus.Clear();
        TaskCount = 0;
    }
}

/// <summary>Adds slots to a service and removes them.</summary>
internal static class SlotChanges
{
    /// <summary>
    /// Whether the task is the first attempt in a new slot. A task that follows a failure has a delay or a predecessor.
    /// Tasks that were given up when the service was scaled down, and tasks that only pull an image, are no attempts.
    /// </summary>
    public static bool IsFirst(StoreView view, TaskRecord task) =>
        task.StartAfter <= task.Meta.CreatedAt && view.TasksOfSlot(task.ServiceId, task.Slot)
            .All(other => other.Id == task.Id || !other.TakesSlot() || other.IsPrePull());

    /// <param name="slotNode">For a global service, the node that owns the slot.</param>
    /// <param name="isFurther">Whether the service already has other slots. An update keeps replacing those even if
    /// this task fits nowhere.</param>
    /// <param name="start">See <see cref="DependencyGates.StartOf"/>.</param>
    public static void Take(
        ServiceRecord service, int slot, NodeId slotNode, bool isFurther, SlotStart start,
        ReconcileContext context) => context.Put(null, new TaskRecord
    {
        Id = context.NewTaskId(service.Spec.Replicas),
        Meta = context.NewMeta,
        ServiceId = service.Id,
        Slot = slot,
        SlotNode = slotNode,
        Template = start.Template,
        DesiredState = start.Waits ? TaskState.Ready : TaskState.Running,
        WaitsForOthers = start.Waits,
        StartAfter = isFurther && service.Update is { IsGoingOn: true } ? context.Now : default,
        Status = new() { State = TaskAddressLoop.FirstStateOf(context.View, start.Template), Since = context.Now, Message = "created" },
    });

    /// <summary>
    /// Removes a slot and stops its tasks. Their records and logs are kept like those of other terminated tasks, except
    /// for a job's, which would count towards its run. Returns false if the budget ran out before all tasks were
    /// marked.
    /// </summary>
    public static bool GiveUp(WorkingTransaction transaction, ServiceRecord service, int slot, ReconcileContext context)
    {
        bool isKept = !service.Spec.Mode.IsJob() && TaskHandover.IsAllowed(transaction);

        // Mark the current task last: the pass may end within a slot, and the next pass may decide to keep that slot.
        foreach (TaskRecord task in transaction.TasksOfSlot(service.Id, slot).OrderBy(static task => task.IsCurrent()))
        {
            if (task.DesiredState == TaskState.Remove) continue;
            if (!context.HasRoom(1)) return false;
            context.Put(task, task with { DesiredState = TaskState.Remove, IsKept = isKept });
        }

        return true;
    }
}
