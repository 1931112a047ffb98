using Cluster.Control.Scheduler;

namespace Cluster.Control.Orchestrator;

/// <summary>One slot of a service that is being updated.</summary>
/// <param name="Number">The slot number.</param>
/// <param name="New">The current task that is up to date: it has the service's template and meets its
/// constraints.</param>
/// <param name="Old">The current task that is outdated. It stays next to a new task until that is ready.</param>
/// <param name="Ended">The newest task in the slot's history.</param>
/// <param name="IsAway"> Whether the slot belongs to a node that is down, paused or no longer eligible. An update
/// neither replaces its task nor waits for it. </param>
internal readonly record struct UpdateSlot(int Number, TaskRecord? New, TaskRecord? Old, TaskRecord? Ended, bool IsAway)
{
    /// <summary>The time since which the slot's node has been up, or none if the slot belongs to no node.</summary>
    public ClusterTime NodeIsUpSince { get; init; }

    /// <summary>Whether the slot belongs to a node that no longer meets the service's constraints.</summary>
    public bool IsUnwanted { get; init; }

    /// <summary>
    /// Whether an outdated task is being moved off a drained node and already has a replacement. The update waits for
    /// the move.
    /// </summary>
    public bool IsMoving { get; init; }

    /// <summary>The task that pulls the image for the new task; see <see cref="Orchestrator.PrePull"/>.</summary>
    public TaskRecord? PrePull { get; init; }

    /// <summary>The newest task that has failed.</summary>
    public TaskRecord? Tried { get; init; }

    /// <summary>Whether no new task has been tried in this slot since the update began.</summary>
    public bool IsOutdated(ServiceRecord service)
    {
        if (New is not null || IsMoving) return false;
        if (Old is null) return Ended is not null && Ended.Template != service.Template;
        return service.Update!.Failures == 0 || Tried is null || Tried.Meta.CreatedAt < service.Update.StartedAt || !TaskHandover.IsNewer(Tried, Old);
    }
}

/// <summary>
/// A service's slots as an update sees them, in ascending order. It is refilled for each service and reuses its lists.
/// </summary>
internal sealed class UpdateSlots
{
    private readonly List<UpdateSlot> _slots = [];
    private readonly List<TaskRecord> _superseded = [];

    public IReadOnlyList<UpdateSlot> Slots => _slots;

    /// <summary>Current tasks of a superseded update whose predecessors are still running.</summary>
    public IReadOnlyList<TaskRecord> Superseded => _superseded;

    public int TaskCount { get; private set; }

    public void Read(StoreView view, ServiceRecord service, NodeSet load)
    {
        Clear();
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        foreach (TaskRecord task in view.TasksOfService(service.Id))
        {
            TaskCount++;
            if (!task.TakesSlot()) continue;
            if (_slots.Count == 0 || _slots[^1].Number != task.Slot)
            {
                NodeInfo? own = task.SlotNode.IsNone ? null : load.Find(task.SlotNode);
                bool isUnwanted = own is { IsAvailable: true } && !own.Meets(constraints);
                _slots.Add(new(task.Slot, null, null, null, isUnwanted || (!task.SlotNode.IsNone && own is not { IsAvailable: true }))
                {
                    IsUnwanted = isUnwanted,
                    NodeIsUpSince = own?.Node?.Status.Since ?? default,
                });
            }

            UpdateSlot slot = _slots[^1];
            if (task.IsPrePull()) _slots[^1] = slot with { PrePull = task };
            else if (!task.IsCurrent()) _slots[^1] = Remember(slot, task);
            else if (IsRight(task)) _slots[^1] = slot with { New = slot.New is { } other ? Keep(view, other, task) : task };
            else if (slot.Old is { } old) _slots[^1] = slot with { Old = Keep(view, old, task), IsMoving = IsMove(view, old, task) };
            else _slots[^1] = slot with { Old = task };
        }

        bool IsRight(TaskRecord task) => task.Template == service.Template && !TaskHandover.IsMoved(service, task)
            && (!task.SlotNode.IsNone || !task.HoldsNode() || load.Find(task.NodeId) is not { IsAvailable: true } node || node.Meets(constraints));
    }

    /// <summary>Updates a slot after one of its tasks was shut down.</summary>
    public void Set(int index, UpdateSlot slot) => _slots[index] = slot;

    /// <summary>Drops the references to the records.</summary>
    public void Clear()
    {
        _slots.Clear();
        _superseded.Clear();
        TaskCount = 0;
    }

    private static UpdateSlot Remember(UpdateSlot slot, TaskRecord ended)
    {
        if (slot.Ended is null || TaskHandover.IsNewer(ended, slot.Ended)) slot = slot with { Ended = ended };
        bool hasFailed = ended.Status.State is TaskState.Failed or TaskState.Rejected;
        return hasFailed && (slot.Tried is null || TaskHandover.IsNewer(ended, slot.Tried)) ? slot with { Tried = ended } : slot;
    }

    /// <summary>
    /// Whether one task is leaving a drained node, which the drain loop handles, and the other is its replacement.
    /// </summary>
    private static bool IsMove(StoreView view, TaskRecord one, TaskRecord other) =>
        one.Template == other.Template && TaskHandover.IsDrained(view, one) != TaskHandover.IsDrained(view, other);

    private TaskRecord Keep(StoreView view, TaskRecord one, TaskRecord other)
    {
        if (IsMove(view, one, other)) return TaskHandover.IsDrained(view, one) ? other : one;

        // A task that has ended while it was moved off its node already has its successor.
        bool isFirst = one.Template == other.Template && one.IsLive() != other.IsLive()
            ? one.IsLive()
            : TaskHandover.IsBetter(one, other);
        _superseded.Add(isFirst ? other : one);
        return isFirst ? one : other;
    }
}
