namespace Cluster.Control.Orchestrator;

/// <summary>
/// Stops a stand-in (<see cref="TaskRecord.IsStandIn"/>) when its replacement is ready, and takes it back if its node
/// returns before a replacement has started. For all other loops, it is a task that was given up.
/// </summary>
internal sealed class StandInLoop : IControlLoop
{
    /// <summary>The stand-in, two current tasks and the service.</summary>
    private const int Rows = 4;

    /// <summary>The slots that have a stand-in.</summary>
    private readonly SortedSet<SlotKey> _watched = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.After is TaskRecord { IsStandIn: true } standIn)
        {
            _watched.Add(WorkQueue.SlotOf(standIn));
        }

        if (_watched.Count == 0)
        {
            return;
        }

        switch (change.Before ?? change.After)
        {
            case TaskRecord task when _watched.Contains(WorkQueue.SlotOf(task)):
                queue.Slots.Add(WorkQueue.SlotOf(task));
                break;
            case ServiceRecord service:
                queue.Slots.UnionWith(_watched.GetViewBetween(new(service.Id, 0), new(service.Id, int.MaxValue)));
                break;
            case NodeRecord node:
                queue.Nodes.Add(node.Id);
                break;
            case VolumeRecord or VolumeClaim:
                queue.Other = true;
                break;
        }
    }

    public void Reset() => _watched.Clear();

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Other)
        {
            queue.Slots.UnionWith(_watched);
            queue.Other = false;
        }

        foreach (NodeId node in queue.Nodes)
        {
            queue.Slots.UnionWith(transaction.TasksOfNode(node).Select(WorkQueue.SlotOf).Where(_watched.Contains));
        }

        queue.Nodes.Clear();
        while (queue.Slots.Count > 0 && context.MayStart(Rows))
        {
            // A write queues the slot again, for its other stand-ins.
            SlotKey slot = queue.Slots.Min;
            queue.Slots.Remove(slot);
            ReconcileSlot(transaction, slot, context);
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,

            // Otherwise the scheduler could start a replacement on the volume of a task that is about to be taken back.
            EndsRound = !queue.IsEmpty,
        };
    }

    private void ReconcileSlot(WorkingTransaction transaction, SlotKey slot, ReconcileContext context)
    {
        TaskRecord[] tasks = [.. transaction.TasksOfSlot(slot.ServiceId, slot.Slot)];
        context.Examined(tasks.Length);
        _watched.Remove(slot);
        foreach (TaskRecord standIn in tasks.Where(static task => task.IsStandIn))
        {
            _watched.Add(slot);
            ServiceRecord service = transaction.GetService(slot.ServiceId)!;
            TaskRecord[] replacements = Array.FindAll(tasks, task => Replaces(service, task, standIn));
            bool isBack = IsUp(transaction, standIn) && !replacements.Any(HasStarted);
            if (!IsNeeded(transaction, standIn, replacements, isBack))
            {
                context.Put(standIn, standIn with { ServesUntilReplaced = false });
                return;
            }

            if (isBack)
            {
                TakeBack(transaction, service, standIn, replacements, context);
                return;
            }
        }
    }

    /// <summary>During a trial, each version has its own task in the slot.</summary>
    private static bool Replaces(ServiceRecord service, TaskRecord task, TaskRecord standIn) =>
        task.IsCurrent() && (task.Template == standIn.Template || service.Update?.Trial is null);

    /// <param name="isBack">Whether it would be taken back. A drain then moves a member within the limit of its set.</param>
    private static bool IsNeeded(StoreView view, TaskRecord standIn, TaskRecord[] replacements, bool isBack)
    {
        bool outlastsDrain = isBack && view.GetService(standIn.ServiceId)?.Spec.HasMembers() == true;
        if (replacements.Length == 0 || !StandInRules.MayContinue(view, standIn, outlastsDrain))
        {
            return false;
        }

        return StandInRules.WritesData(view, standIn)
            ? !replacements.Any(static task => task is { DesiredState: TaskState.Running, NodeId.IsNone: false })
            : !replacements.Any(task => task.IsReady && IsUp(view, task));
    }

    private static void TakeBack(
        WorkingTransaction transaction,
        ServiceRecord service,
        TaskRecord standIn,
        TaskRecord[] replacements,
        ReconcileContext context
    )
    {
        foreach (TaskRecord replacement in replacements)
        {
            TaskReplacement.Retire(replacement, context);
        }

        context.Put(standIn, standIn with { DesiredState = TaskState.Running });

        // An update does not wait for a slot whose task fits nowhere.
        if (standIn.Template != service.Template && service.Update is { IsOpen: false })
        {
            context.Put(service, ServiceRevisions.Resume(transaction, service, "continues on a node that is back up"));
        }
    }

    private static bool HasStarted(TaskRecord task) => task.Status.State is TaskState.Starting or TaskState.Running;

    private static bool IsUp(StoreView view, TaskRecord task) =>
        view.GetNode(task.NodeId) is { Status.State: not NodeState.Down };
}
