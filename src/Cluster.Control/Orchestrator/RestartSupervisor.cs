using System.Collections.Immutable;
using Cluster.Model.Parsing;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Keeps each slot's task running. It replaces tasks that have terminated or whose node is down or removed. It starts a
/// replacement once its delay has passed and the old task has terminated or its node is down. All its state is in the
/// records, so a new leader continues where the old one stopped.
/// </summary>
internal sealed class RestartSupervisor(ControlLoopCaches caches) : IControlLoop
{
    // Only avoids rechecking the same due tasks in each pass; resetting it to zero is harmless.
    private ClusterTime _dueUntil;

    // Images that nodes have received since the last pass. They are lost on a leader change; the tasks then wait out
    // their delay.
    private readonly SortedSet<string> _newImages = new(StringComparer.Ordinal);

    /// <summary>Services with tasks that wait for another service.</summary>
    private readonly SortedSet<ServiceId> _waiting = [];

    // Caches, for one pass, whether each service's dependencies are met.
    private readonly Dictionary<ServiceId, bool> _held = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (_waiting.Count > 0 && IsProgress(change)) queue.Services.UnionWith(_waiting);
        if (StuckTaskLoop.Obstructs(change)) queue.Nodes.Add(((NodeRecord)change.Row).Id);
        switch (change)
        {
            // A terminated task needs a replacement, or a replacement was waiting for it.
            case { After: TaskRecord task } when task.Status.State.IsTerminal() && (task.TakesSlot() || task.IsKept) && !IsHistory(change.Before):
            case { After: TaskRecord { DesiredState: TaskState.Ready } }:
                queue.Slots.Add(WorkQueue.SlotOf((TaskRecord)change.Row));
                break;

            // A task without a node ends as soon as it is shut down; the slot's other task may have been waiting for
            // that.
            case { Before: TaskRecord was, After: TaskRecord { DesiredState: TaskState.Shutdown, NodeId.IsNone: true } } when was.IsCurrent():
                queue.Slots.Add(WorkQueue.SlotOf(was));
                break;
            case { Before: ServiceRecord before, After: ServiceRecord after }
                when UpdateFailureRules.MayChangeOrder(before, after):
                queue.Services.Add(after.Id); // tasks that are prepared may run beside others now
                break;
            case { Before: TaskRecord { NodeId.IsNone: false } task, After: null }:
                queue.Slots.Add(WorkQueue.SlotOf(task));
                break;
            case { Table: Table.Nodes, After: NodeRecord { Status.State: NodeState.Down } or null }:
                queue.Nodes.Add(((NodeRecord)change.Row).Id);
                break;

            case { Before: NodeRecord before, After: NodeRecord { Status.State: NodeState.Ready } after }:
                ValueList<string> known = before.Status.State == NodeState.Ready ? before.Description.Images : [];
                if (known != after.Description.Images) _newImages.UnionWith(after.Description.Images.Except(known));
                queue.Other |= _newImages.Count > 0;
                break;

            // On a reread, the task's node may have been removed before any loop reacted.
            case { Before: null, After: TaskRecord { NodeId.IsNone: false } task } when caches.Load.IsGone(task.NodeId):
                queue.Nodes.Add(task.NodeId);
                break;
        }
    }

    public void Reset()
    {
        _dueUntil = ClusterTime.Zero;
        _newImages.Clear();
        _waiting.Clear();
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        foreach (SlotKey slot in caches.Delayed.Due(_dueUntil, context.Now)) queue.Slots.Add(slot);
        _dueUntil = context.Now;

        while (queue.Nodes.Count > 0 && context.MayStart(0))
        {
            NodeId id = queue.Nodes.Min;
            queue.Nodes.Remove(id);
            NodeRecord? node = transaction.GetNode(id);
            if (node is { Status.State: not NodeState.Down, IsObstructed: false }) continue;
            foreach (TaskRecord task in transaction.TasksOfNode(id))
            {
                context.Examined(1);
                if (task.IsLive()) queue.Slots.Add(WorkQueue.SlotOf(task));
            }
        }

        _held.Clear();
        foreach (ServiceId id in queue.Services)
        {
            if (_waiting.Contains(id) && transaction.GetService(id) is { } service && !MayStart(transaction, service)) continue;
            _waiting.Remove(id);
            foreach (TaskRecord task in transaction.TasksOfService(id).Where(static task => task.DesiredState == TaskState.Ready))
                queue.Slots.Add(WorkQueue.SlotOf(task));
        }

        queue.Services.Clear();
        if (_newImages.Count > 0 && TryAgain(transaction, context)) _newImages.Clear();
        queue.Other = _newImages.Count > 0;
        ImmutableArray<Report>.Builder reports = ImmutableArray.CreateBuilder<Report>();
        while (queue.Slots.Count > 0 && context.MayStart(2 * TaskReplacement.Rows))
        {
            SlotKey slot = queue.Slots.Min;
            if (ReconcileSlot(transaction, slot, context) is { } report) reports.Add(report);

            // Dequeue afterwards, so that the loop's own writes do not enqueue the slot again.
            queue.Slots.Remove(slot);
        }

        return new(!queue.IsEmpty, caches.Delayed.NextAfter(context.Now), reports.ToImmutable());
    }

    /// <summary>
    /// Skips the restart delay of rejected tasks once their image has arrived on a node. Returns false if not all fit
    /// into this pass.
    /// </summary>
    private bool TryAgain(WorkingTransaction transaction, ReconcileContext context)
    {
        foreach (TaskId id in caches.Delayed.After(context.Now).ToArray())
        {
            if (transaction.GetTask(id) is not { } task || transaction.GetTemplate(task.Template) is not { } template) continue;
            if (!template.Container.Images().Any(image => _newImages.Contains(ImageReference.KeyOf(image)))) continue;
            if (transaction.GetService(task.ServiceId) is not { Removing: false } service) continue;
            IEnumerable<TaskRecord> ofSlot = transaction.TasksOfSlot(task.ServiceId, task.Slot);
            if (!ofSlot.Any(other => other.Status.State == TaskState.Rejected && other.Template == task.Template)) continue;

            // Replaced tasks no longer wait, so the next pass continues with the rest.
            if (!context.HasRoom(TaskReplacement.Rows)) return false;
            TaskReplacement.WithImage(service, task, context);
        }

        return true;
    }

    private Report? ReconcileSlot(WorkingTransaction transaction, SlotKey slot, ReconcileContext context)
    {
        if (transaction.GetService(slot.ServiceId) is not { Removing: false } service) return null;
        TaskRecord? current = null;
        TaskRecord? other = null;
        bool othersRun = false;
        foreach (TaskRecord task in transaction.TasksOfSlot(slot.ServiceId, slot.Slot))
        {
            context.Examined(1);
            if (task.IsStandIn || (!task.IsCurrent() && StuckTaskLoop.IsStuck(transaction, task))) continue;
            if (task.IsCurrent()) (current, other) = (task, current);
            else if (task.HoldsNode() && !task.IsPrePull() && !IsLost(transaction, task)) othersRun = true;
        }

        if (current is null) return null;
        if (other is null) return ReconcileTask(transaction, service, current, othersRun, Neighbour.None, context, out _);

        // One task is replacing the other: both are supervised until the new one is ready (see TaskHandover).
        bool isSame = current.Template == other.Template;
        if (isSame ? TaskHandover.IsNewer(other, current) : other.Template == service.Template) (current, other) = (other, current);
        if (isSame && (!other.IsLive() || IsAway(transaction, other)))
        {
            // Its replacement already exists.
            TaskReplacement.Retire(other, context);
            return ReconcileSlot(transaction, slot, context);
        }

        bool startsFirst = UpdateFailureRules.PolicyOf(transaction, service).Order == UpdateOrder.StartFirst;
        Report? report = ReconcileTask(
            transaction, service, current, othersRun, startsFirst ? Neighbour.RunsBeside : Neighbour.GoesFirst, context, out bool isOver);
        bool isDone = isSame || (service.Update is { IsGoingOn: true } && current.Status.State == TaskState.Complete);
        if (isOver && isDone && !IsAway(transaction, current) && (isSame || service.Update!.Trial is null))
        {
            // The new task has finished its work, so the slot ends with it, as it does when the old task is stopped
            // first. A trial stops no old task.
            TaskReplacement.Retire(other, context);
            return report;
        }

        if (!isOver) report = ReconcileTask(transaction, service, other, othersRun, Neighbour.RunsBeside, context, out isOver) ?? report;

        // With one task gone, the other may start wherever it fits.
        return isOver ? ReconcileSlot(transaction, slot, context) ?? report : report;
    }

    /// <param name="othersRun">Whether a task of the slot that should stop is still running.</param>
    /// <param name="neighbour"> How this task relates to the slot's other current task. An unassigned task may need the
    /// other's place, and must then not start before the other has stopped. So it may run only once it has a node and
    /// the other need not stop first. </param>
    /// <param name="isOver">Whether the task has terminated or is lost, and gets no replacement.</param>
    private Report? ReconcileTask(
        WorkingTransaction transaction, ServiceRecord service, TaskRecord current, bool othersRun, Neighbour neighbour, ReconcileContext context,
        out bool isOver)
    {
        isOver = false;
        bool isAlone = neighbour == Neighbour.None;
        bool due = current.DesiredState != TaskState.Ready || current.StartAfter <= context.Now;
        if (IsAway(transaction, current))
        {
            // The task may have been waiting for one that still runs elsewhere.
            isOver = !TaskReplacement.AwayFromNode(
                service, current, waitForEnd: othersRun || !isAlone, $"node of {current.Id} is down or was removed", context);
        }
        else if (!current.IsLive())
        {
            // A task that failed while being prepared ahead of time must still wait out its delay.
            return due ? TaskReplacement.AfterEnd(transaction, service, current, waitForEnd: othersRun || !isAlone, context, out isOver) : null;
        }
        else if (current.WaitsForOthers && !MayStart(transaction, service))
        {
            _waiting.Add(service.Id);
        }
        else if (current.WaitsForOthers && current.Template != service.Template && isAlone)
        {
            // The dependencies hold for the service's template. They never did for this one, whose migration may have failed.
            TaskReplacement.ToNewTemplate(transaction, service, current, isBeside: false, context);
            return ReconcileSlot(transaction, WorkQueue.SlotOf(current), context);
        }
        else if (current.DesiredState == TaskState.Ready && due && !othersRun
            && (isAlone || (neighbour == Neighbour.RunsBeside && !current.NodeId.IsNone)))
        {
            context.Put(current, current with { DesiredState = TaskState.Running, WaitsForOthers = false });
        }
        else if (current.WaitsForOthers)
        {
            context.Put(current, current with { WaitsForOthers = false });
        }

        return null;
    }

    /// <summary>Evaluated once per pass; a change during the pass triggers another check.</summary>
    private bool MayStart(StoreView view, ServiceRecord service)
    {
        if (!_held.TryGetValue(service.Id, out bool holds)) _held[service.Id] = holds = DependencyGates.Admit(view, service);
        return holds;
    }

    private static bool IsAway(StoreView view, TaskRecord task) =>
        task.Status.State == TaskState.Orphaned || (task.HoldsNode() && IsLost(view, task));

    /// <summary>
    /// Whether the task's node is down or gone, so that it is unknown when or whether the task stops. A global
    /// service's task is never lost with its node, because no other node could run it.
    /// </summary>
    private static bool IsLost(StoreView view, TaskRecord task) =>
        task.SlotNode.IsNone && view.GetNode(task.NodeId) is not { Status.State: not NodeState.Down };

    /// <summary>Whether a dependent service may have been waiting for this change.</summary>
    private static bool IsProgress(Change change) => change switch
    {
        { Table: Table.Services } => true,
        { Table: Table.Nodes } => change is not { Before: NodeRecord was, After: NodeRecord node } || was.IsAvailable() != node.IsAvailable(),
        { Before: TaskRecord before, After: TaskRecord after } => before.DesiredState != after.DesiredState || before.IsReady != after.IsReady
            || (before.Status.State != after.Status.State && after.Status.State is >= TaskState.Starting and <= TaskState.Complete),
        { Table: Table.Tasks, After: null } => true,
        _ => false,
    };

    private static bool IsHistory(object? before) => before is TaskRecord task && task.Status.State.IsTerminal() && !task.IsCurrent();

    private enum Neighbour { None, RunsBeside, GoesFirst }
}
