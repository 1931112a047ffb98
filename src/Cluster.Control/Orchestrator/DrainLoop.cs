using Cluster.Control.Members;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Moves tasks off drained nodes. A running task stays until its replacement is ready elsewhere
/// (<see cref="TaskHandover"/>), but only up to a timeout, since the node has to become empty. A member waits without
/// one while its limit allows no stop (<see cref="MemberSet"/>).
/// <see cref="GlobalOrchestrator"/> handles global services, whose slots are tied to nodes. A job's task starts over.
/// </summary>
internal sealed class DrainLoop : IControlLoop
{
    /// <summary>
    /// The slots whose task waits for its replacement, with the start of the wait and the next check. A new leader
    /// restarts the wait.
    /// </summary>
    private readonly SortedDictionary<SlotKey, (ClusterTime Since, ClusterTime Due)> _waiting = [];

    /// <summary>The slots that wait for the limit on unavailable members or may have to, or for their next node to pull the image.</summary>
    private readonly SortedSet<SlotKey> _held = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (_held.Count > 0 && MemberSet.MayChange(change)) queue.Slots.UnionWith(_held);
        switch (change)
        {
            case { After: NodeRecord after } when change.Before is not NodeRecord before || !NodeFacts.AreSame(before, after):
                queue.Nodes.Add(after.Id);
                break;
            case { Row: VolumeRecord volume }
                when (change.Before as VolumeRecord)?.KeepsTasks != (change.After as VolumeRecord)?.KeepsTasks:
                queue.Nodes.Add((change.Before as VolumeRecord ?? volume).NodeId);
                queue.Slots.UnionWith(_waiting.Keys);
                break;
            case { Row: TaskRecord task } when task.IsPrePull() || _waiting.ContainsKey(WorkQueue.SlotOf(task)):
                queue.Slots.Add(WorkQueue.SlotOf(task));
                break;
            case { Row: ServiceRecord service } when _waiting.Count > 0: // its order may be another one now
                foreach (SlotKey slot in _waiting.Keys)
                    if (slot.ServiceId == service.Id) queue.Slots.Add(slot);
                break;
        }
    }

    public void Reset()
    {
        _waiting.Clear();
        _held.Clear();
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        foreach (NodeId id in queue.Nodes)
        {
            if (transaction.GetNode(id) is { Status.State: not NodeState.Down, Spec.Availability: NodeAvailability.Drain })
            {
                foreach (TaskRecord task in transaction.TasksOfNode(id))
                {
                    context.Examined(1);
                    if (task.IsCurrent() && TaskHandover.IsDrained(transaction, task)) queue.Slots.Add(WorkQueue.SlotOf(task));
                }
            }
            else
            {
                queue.Slots.UnionWith(_waiting.Keys);
            }
        }

        queue.Nodes.Clear();
        foreach ((SlotKey slot, (_, ClusterTime due)) in _waiting)
            if (due <= context.Now) queue.Slots.Add(slot);

        while (queue.Slots.Count > 0 && context.MayStart(TaskReplacement.Rows + 1))
        {
            SlotKey slot = queue.Slots.Min;
            _held.Remove(slot);
            if (ReconcileSlot(transaction, slot, context) is { } due)
                _waiting[slot] = (_waiting.TryGetValue(slot, out (ClusterTime Since, ClusterTime) known) ? known.Since : context.Now, due);
            else
                _waiting.Remove(slot);
            bool isWaitingMember = _waiting.ContainsKey(slot) && transaction.GetService(slot.ServiceId)!.Spec.HasMembers();
            if (DrainPulls.Review(slot, context) || isWaitingMember) _held.Add(slot);

            // Dequeue afterwards, so that the loop's own writes do not enqueue the slot again.
            queue.Slots.Remove(slot);
        }

        ClusterTime? next = null;
        foreach ((_, ClusterTime due) in _waiting.Values) next = ReconcileResult.Earlier(next, due);
        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty, NextWake = next };
    }

    /// <returns>The time until which the slot's task waits at most, or null if it does not wait.</returns>
    private ClusterTime? ReconcileSlot(WorkingTransaction transaction, SlotKey slot, ReconcileContext context)
    {
        if (transaction.GetService(slot.ServiceId) is not { Removing: false } service) return null;
        TaskRecord[] current = [.. transaction.TasksOfSlot(slot.ServiceId, slot.Slot).Where(static task => task.IsCurrent())];
        context.Examined(current.Length);
        TaskRecord? old = current.Where(task => TaskHandover.IsDrained(transaction, task))
            .MinBy(static task => (task.Meta.CreatedVersion, task.Id.Value));
        TaskRecord? other = Array.Find(current, task => task != old);
        if (old is null)
        {
            // The node became active again before its task had moved.
            if (current is [var one, var two] && one.Template == two.Template
                && TaskHandover.FindSurplus(transaction, service, one, two) is { } surplus)
                TaskReplacement.Retire(surplus, context);
            return null;
        }

        string reason = $"node of {old.Id} is drained";
        bool mayStay = old is { DesiredState: TaskState.Running, Status.State: TaskState.Running } && !service.Spec.Mode.IsJob()
            && TaskHandover.IsAllowed(transaction) && RestartPolicyRules.WantsSuccessor(service, old);
        bool isHeld = other is not { IsReady: true } && MemberSet.Of(transaction, service)?.FindDrainWait(old) is not null;
        bool startsFirst = mayStay && UpdateFailureRules.PolicyOf(transaction, service).Order == UpdateOrder.StartFirst;
        if (isHeld && (other is not null || !startsFirst))
        {
            // Another member may have failed while the replacement was prepared.
            if (!startsFirst && other?.Template == old.Template) TaskReplacement.Retire(other, context);
            _held.Add(slot);
            return null;
        }

        if (other is null && mayStay)
        {
            TaskReplacement.Beside(service, old, reason, context);
            return EndOf(slot, TimeoutFor(service, context), context);
        }

        if (other is null || !IsSuccessor(service, other, old))
        {
            TaskReplacement.AwayFromNode(service, old, waitForEnd: true, reason, context);
            return NextLook(transaction, other, context);
        }

        if (mayStay && TaskHandover.IsDrained(transaction, other))
        {
            TaskReplacement.AwayFromNode(service, other, waitForEnd: true, $"node of {other.Id} is drained, too", context);
            return EndOf(slot, TimeoutFor(service, context), context);
        }

        if (mayStay && FindEnd(transaction, service, slot, other, context) is { } due) return due;
        TaskReplacement.Retire(old, context);
        return NextLook(transaction, other, context);
    }

    /// <summary>The slot's other task may have to leave its node, too.</summary>
    private static ClusterTime? NextLook(StoreView view, TaskRecord? other, ReconcileContext context) =>
        other is not null && TaskHandover.IsDrained(view, other) ? context.Now : null;

    /// <summary>A task that an update creates in the slot also counts as the replacement, except on trial.</summary>
    private static bool IsSuccessor(ServiceRecord service, TaskRecord task, TaskRecord old) =>
        task.Template == old.Template
            || (service.Update is { IsGoingOn: true, Trial: null } && task.Template == service.Template);

    /// <summary>
    /// Returns the time until which the old task may wait for its replacement, or null if it must stop now.
    /// </summary>
    private ClusterTime? FindEnd(StoreView view, ServiceRecord service, SlotKey slot, TaskRecord next, ReconcileContext context)
    {
        UpdatePolicy policy = UpdateFailureRules.PolicyOf(view, service);
        if (TaskHandover.IsReady(view, next, policy, context.Now, out ClusterTime? ready)) return null;
        TimeSpan timeout = !TaskReplacement.HasNoPlace(next) || DrainPulls.IsAwaited(view, slot) ? TimeoutFor(service, context)
            : policy.Order == UpdateOrder.StartFirst ? context.Options.DrainTimeout
            : TimeSpan.Zero;
        ClusterTime end = EndOf(slot, timeout, context);
        return end > context.Now ? ReconcileResult.Earlier(ready, end) : null;
    }

    private ClusterTime EndOf(SlotKey slot, TimeSpan timeout, ReconcileContext context) =>
        (_waiting.TryGetValue(slot, out (ClusterTime Since, ClusterTime) known) ? known.Since : context.Now) + timeout;

    private static TimeSpan TimeoutFor(ServiceRecord service, ReconcileContext context) =>
        UpdateFailureRules.PolicyOf(context.View, service).ProgressDeadline ?? context.Options.UpdateTimeout;
}
