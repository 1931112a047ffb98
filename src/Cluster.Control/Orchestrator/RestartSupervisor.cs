using System.Collections.Immutable;
using Cluster.Model.Parsing;

namespace Cluster.Control.Orchestration;

/// <summary>
/// Keeps each slot's task going: exchanges tasks that ended and tasks of nodes that are down or removed, and starts the successors
/// when their time has come and the old task has ended or its node is down. All it needs is in the rows, so a new leader goes on
/// where the old one stopped.
/// </summary>
internal sealed class RestartLoop(KernelCaches caches) : IControlLoop
{
    // Only saves looking at the same due tasks in each pass; starting over from zero is harmless.
    private ClusterTime _dueUntil;

    // What nodes have got since the last pass. Forgotten with a change of the leader: then the tasks wait until they are due.
    private readonly SortedSet<string> _newImages = new(StringComparer.Ordinal);

    /// <summary>Services with tasks that wait for another service.</summary>
    private readonly SortedSet<ServiceId> _waiting = [];

    // Of one pass: whether what services depend on is so far.
    private readonly Dictionary<ServiceId, bool> _held = [];

    public void Note(Change change, DirtySet dirty)
    {
        if (_waiting.Count > 0 && IsProgress(change)) dirty.Services.UnionWith(_waiting);
        switch (change)
        {
            // A task that ended needs a successor, or was what a successor waits for.
            case { After: TaskRecord task } when task.Status.State.IsTerminal() && task.TakesSlot() && !IsHistory(change.Before):
            case { After: TaskRecord { DesiredState: TaskState.Ready } }:
                dirty.Slots.Add(DirtySet.SlotOf((TaskRecord)change.Row));
                break;

            // One without a node has ended with the word; the one beside it may have waited for that.
            case { Before: TaskRecord was, After: TaskRecord { DesiredState: TaskState.Shutdown, NodeId.IsNone: true } } when was.IsCurrent():
                dirty.Slots.Add(DirtySet.SlotOf(was));
                break;
            case { Before: TaskRecord { NodeId.IsNone: false } task, After: null }:
                dirty.Slots.Add(DirtySet.SlotOf(task));
                break;
            case { Table: Table.Nodes, After: NodeRecord { Status.State: NodeState.Down } or null }:
                dirty.Nodes.Add(((NodeRecord)change.Row).Id);
                break;

            case { Before: NodeRecord before, After: NodeRecord { Status.State: NodeState.Ready } after }:
                ValueList<string> known = before.Status.State == NodeState.Ready ? before.Description.Images : [];
                if (known != after.Description.Images) _newImages.UnionWith(after.Description.Images.Except(known));
                dirty.Other |= _newImages.Count > 0;
                break;

            // Read anew: its node may have gone before anybody drew conclusions.
            case { Before: null, After: TaskRecord { NodeId.IsNone: false } task } when caches.Load.IsGone(task.NodeId):
                dirty.Nodes.Add(task.NodeId);
                break;
        }
    }

    public void Forget()
    {
        _dueUntil = ClusterTime.Zero;
        _newImages.Clear();
        _waiting.Clear();
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        foreach (SlotKey slot in caches.Delayed.Due(_dueUntil, context.Now)) dirty.Slots.Add(slot);
        _dueUntil = context.Now;

        while (dirty.Nodes.Count > 0 && context.MayStart(0))
        {
            NodeId id = dirty.Nodes.Min;
            dirty.Nodes.Remove(id);
            NodeRecord? node = transaction.GetNode(id);
            if (node is not null && node.Status.State != NodeState.Down) continue;
            foreach (TaskRecord task in transaction.TasksOfNode(id))
            {
                context.Examined(1);
                if (task.IsLive()) dirty.Slots.Add(DirtySet.SlotOf(task));
            }
        }

        _held.Clear();
        foreach (ServiceId id in dirty.Services)
        {
            if (transaction.GetService(id) is { } service && !MayStart(transaction, service)) continue;
            _waiting.Remove(id);
            foreach (TaskRecord task in transaction.TasksOfService(id).Where(static task => task.DesiredState == TaskState.Ready))
                dirty.Slots.Add(DirtySet.SlotOf(task));
        }

        dirty.Services.Clear();
        if (_newImages.Count > 0 && TryAgain(transaction, context)) _newImages.Clear();
        dirty.Other = _newImages.Count > 0;
        ImmutableArray<Report>.Builder reports = ImmutableArray.CreateBuilder<Report>();
        while (dirty.Slots.Count > 0 && context.MayStart(2 * SlotReplacement.Rows))
        {
            SlotKey slot = dirty.Slots.Min;
            if (DecideSlot(transaction, slot, context) is { } report) reports.Add(report);

            // After the decision, so that its own writes do not mark the slot again.
            dirty.Slots.Remove(slot);
        }

        return new(!dirty.IsEmpty, caches.Delayed.NextAfter(context.Now), reports.ToImmutable());
    }

    /// <summary>Exchanges tasks that a node rejected, and that wait, when their image has come. False: not all of them in this pass.</summary>
    private bool TryAgain(WorkingTransaction transaction, DecisionContext context)
    {
        foreach (TaskId id in caches.Delayed.After(context.Now).ToArray())
        {
            if (transaction.GetTask(id) is not { } task || transaction.GetTemplate(task.Template) is not { } template) continue;
            if (!template.Container.Images().Any(image => _newImages.Contains(ImageReference.KeyOf(image)))) continue;
            if (transaction.GetService(task.ServiceId) is not { Removing: false } service) continue;
            IEnumerable<TaskRecord> ofSlot = transaction.TasksOfSlot(task.ServiceId, task.Slot);
            if (!ofSlot.Any(other => other.Status.State == TaskState.Rejected && other.Template == task.Template)) continue;

            // Those that were exchanged do not wait any more, so the next pass goes on with the others.
            if (!context.HasRoom(SlotReplacement.Rows)) return false;
            SlotReplacement.WithImage(service, task, context);
        }

        return true;
    }

    private Report? DecideSlot(WorkingTransaction transaction, SlotKey slot, DecisionContext context)
    {
        if (transaction.GetService(slot.ServiceId) is not { Removing: false } service) return null;
        TaskRecord? current = null;
        TaskRecord? other = null;
        bool othersRun = false;
        foreach (TaskRecord task in transaction.TasksOfSlot(slot.ServiceId, slot.Slot))
        {
            context.Examined(1);
            if (task.IsCurrent()) (current, other) = (task, current);
            else if (task.HoldsNode() && !IsLost(transaction, task)) othersRun = true;
        }

        if (current is null) return null;
        if (other is null) return DecideTask(transaction, service, current, othersRun, isAlone: true, context, out _);

        // An update that starts the new task first: both are kept going until the new one runs.
        if (other.Template == service.Template) (current, other) = (other, current);
        Report? report = DecideTask(transaction, service, current, othersRun, isAlone: false, context, out bool isOver);
        if (isOver && service.Update is { IsGoingOn: true } && !IsAway(transaction, current))
        {
            // The new one has ended by itself, for good: the slot ends with it, as it does when the old one is stopped first.
            SlotReplacement.Retire(other, context);
            return report;
        }

        if (!isOver) report = DecideTask(transaction, service, other, othersRun, isAlone: false, context, out isOver) ?? report;

        // Without the one, the other may start wherever it finds a place.
        return isOver ? DecideSlot(transaction, slot, context) ?? report : report;
    }

    /// <param name="othersRun">Something of the slot that is to stop still runs.</param>
    /// <param name="isAlone">
    /// No other one is current. Of two, one that has no place yet may have to wait for the other's, and must not start before that has ended: it is
    /// allowed to run when it has a node.
    /// </param>
    /// <param name="isOver">It has ended, or is lost, and gets no successor.</param>
    private Report? DecideTask(
        WorkingTransaction transaction, ServiceRecord service, TaskRecord current, bool othersRun, bool isAlone, DecisionContext context,
        out bool isOver)
    {
        isOver = false;
        bool due = current.DesiredState != TaskState.Ready || current.StartAfter <= context.Now;
        if (IsAway(transaction, current))
        {
            // It may have been waiting for one that still runs elsewhere.
            isOver = !SlotReplacement.AwayFromNode(
                service, current, waitForEnd: othersRun || !isAlone, $"node of {current.Id} is down or was removed", context);
        }
        else if (!current.IsLive())
        {
            // One that failed while it was prepared ahead of time still has its delay to wait.
            return due ? SlotReplacement.AfterEnd(transaction, service, current, waitForEnd: othersRun || !isAlone, context, out isOver) : null;
        }
        else if (current.WaitsForOthers && !MayStart(transaction, service))
        {
            _waiting.Add(service.Id);
        }
        else if (current.DesiredState == TaskState.Ready && due && !othersRun && (isAlone || !current.NodeId.IsNone))
        {
            context.Put(current, current with { DesiredState = TaskState.Running, WaitsForOthers = false });
        }
        else if (current.WaitsForOthers)
        {
            context.Put(current, current with { WaitsForOthers = false });
        }

        return null;
    }

    /// <summary>Asked once in a pass: what changes in it is a reason for another look.</summary>
    private bool MayStart(StoreView view, ServiceRecord service)
    {
        if (!_held.TryGetValue(service.Id, out bool holds)) _held[service.Id] = holds = Dependencies.Hold(view, service);
        return holds;
    }

    private static bool IsAway(StoreView view, TaskRecord task) =>
        task.Status.State == TaskState.Orphaned || (task.HoldsNode() && IsLost(view, task));

    /// <summary>
    /// Nobody can say when, or whether, what runs there ends. A task of a global service is not lost with its node: no other one could run it.
    /// </summary>
    private static bool IsLost(StoreView view, TaskRecord task) =>
        task.SlotNode.IsNone && view.GetNode(task.NodeId) is not { Status.State: not NodeState.Down };

    /// <summary>What another service may have waited for.</summary>
    private static bool IsProgress(Change change) => change switch
    {
        { Table: Table.Services } => true,
        { Table: Table.Nodes } => change is not { Before: NodeRecord was, After: NodeRecord node } || was.IsAvailable() != node.IsAvailable(),
        { Before: TaskRecord before, After: TaskRecord after } => before.DesiredState != after.DesiredState
            || (before.Status.State != after.Status.State && after.Status.State is >= TaskState.Starting and <= TaskState.Complete),
        { Table: Table.Tasks, After: null } => true,
        _ => false,
    };

    private static bool IsHistory(object? before) => before is TaskRecord task && task.Status.State.IsTerminal() && !task.IsCurrent();
}
