using Cluster.Control.Allocator;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Deletes records that are no longer needed: tasks marked for removal that have terminated or cannot be waited for,
/// history beyond the limit, tasks of removed nodes, and unused templates and restart counts. It also orphans the tasks
/// of nodes that have been down for too long.
/// </summary>
internal sealed class TaskReaper(ControlLoopCaches caches) : IControlLoop
{
    private ClusterTime _orphanedUntil;

    /// <summary>The slots that keep an ended task regardless of the history limit, because their claim is derived from it.</summary>
    private readonly HashSet<SlotKey> _claiming = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change)
        {
            case { After: TaskRecord after }:
                // A new task in a slot that held only a terminated task lets that task be deleted.
                bool isSuccessor = change.Before is null && after.DesiredState == TaskState.Ready;
                if (isSuccessor || after.DesiredState >= TaskState.Shutdown || after.Status.State.IsTerminal())
                    queue.Slots.Add(WorkQueue.SlotOf(after));
                if (change.Before is null && !after.NodeId.IsNone && caches.Load.IsGone(after.NodeId)) queue.Nodes.Add(after.NodeId);

                // A task that was kept for a lost node's return may be orphaned now.
                if (!after.SlotNode.IsNone && change.Before is TaskRecord earlier && earlier.IsCurrent() && !after.IsCurrent())
                    queue.Nodes.Add(after.NodeId);
                break;
            case { Before: TaskRecord deleted, After: null }:
                queue.Slots.Add(WorkQueue.SlotOf(deleted));
                queue.Templates.Add(deleted.Template);
                break;
            case { Before: ServiceRecord before }:
                if (change.After is not ServiceRecord now || now.Template != before.Template) queue.Templates.Add(before.Template);
                if (before.Gate is { Previous.IsNone: false } gate) queue.Templates.Add(gate.Previous);
                if (NeedsFailures(before) && !NeedsFailures(change.After as ServiceRecord)) queue.Services.Add(before.Id);
                break;
            case { After: TaskTemplate template }:
                queue.Templates.Add(template.Id);
                break;
            case { After: RestartHistory history }:
                queue.Slots.Add(history.Key);
                break;
            case { Table: Table.Nodes, After: null or NodeRecord { Status.State: NodeState.Down } }:
                queue.Nodes.Add(((NodeRecord)change.Row).Id);
                break;
        }
    }

    public void Reset()
    {
        _orphanedUntil = ClusterTime.Zero;
        _claiming.Clear();
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        caches.Load.Claims.Refresh(transaction);
        queue.Slots.UnionWith(_claiming.Where(slot => !caches.Load.Claims.Has(slot)));
        _claiming.RemoveWhere(slot => !caches.Load.Claims.Has(slot));
        ClusterSpec spec = transaction.Cluster?.Spec ?? new();
        ClusterTime? nextOrphan = MarkOverdueNodes(queue, spec, context.Now);
        if (spec.TaskHistoryLimit == 0)
            queue.Slots.UnionWith(queue.Services.SelectMany(id => transaction.TasksOfService(id)).Select(WorkQueue.SlotOf));
        queue.Services.Clear();
        bool complete = Work(queue.Nodes, context, id => ReconcileNode(transaction, id, spec, queue, context))
            && Work(queue.Slots, context, slot => ReconcileSlot(transaction, slot, spec, context))
            && Work(queue.Templates, context, id => ReconcileTemplate(transaction, id, context));
        return new(!complete || !queue.IsEmpty, nextOrphan, []);
    }

    private static bool Work<TKey>(SortedSet<TKey> keys, ReconcileContext context, Func<TKey, bool> decide)
    {
        while (keys.Count > 0)
        {
            if (!context.MayStart(1)) return false;
            TKey key = keys.Min!;
            if (!decide(key)) return false;
            keys.Remove(key);
        }

        return true;
    }

    private ClusterTime? MarkOverdueNodes(WorkQueue queue, ClusterSpec spec, ClusterTime now)
    {
        ClusterTime? next = null;
        foreach ((ClusterTime since, NodeId id) in caches.Down.Nodes)
        {
            ClusterTime due = since + spec.OrphanAfter;
            if (due > now)
            {
                next = due;
                break;
            }

            if (due > _orphanedUntil) queue.Nodes.Add(id);
        }

        _orphanedUntil = now;
        return next;
    }

    /// <summary>
    /// A removed node will not report again, and a node that has been down for long is not waited for.
    /// </summary>
    private static bool ReconcileNode(WorkingTransaction transaction, NodeId id, ClusterSpec spec, WorkQueue queue, ReconcileContext context)
    {
        NodeRecord? node = transaction.GetNode(id);
        if (node is not null && node.Status.State != NodeState.Down) return true;
        bool givenUp = node is null || context.Now - node.Status.Since >= spec.OrphanAfter;
        foreach (TaskRecord task in transaction.TasksOfNode(id))
        {
            context.Examined(1);
            if (node is null || task.DesiredState == TaskState.Remove) queue.Slots.Add(WorkQueue.SlotOf(task));
            if (!givenUp || !task.IsLive()) continue;

            // A global service's task is kept until its node is back or removed, because nothing could replace it.
            if (node is not null && !task.SlotNode.IsNone && task.IsCurrent()) continue;
            if (!context.HasRoom(1 + TaskClaims.CountOf(task))) return false;
            context.ReleaseClaims(task);
            string message = node is null ? "its node was removed from the cluster" : "its node has been down for too long";
            context.Put(task, task.ToOrphan(message, context.Now));
        }

        return true;
    }

    private bool ReconcileSlot(WorkingTransaction transaction, SlotKey slot, ClusterSpec spec, ReconcileContext context)
    {
        List<TaskRecord> ended = [];
        bool hasCurrent = false;
        bool any = false;
        foreach (TaskRecord task in transaction.TasksOfSlot(slot.ServiceId, slot.Slot))
        {
            context.Examined(1);
            if (task is { DesiredState: TaskState.Remove, IsKept: false } && CanGo(transaction, task))
            {
                if (!Delete(task, context)) return false;
                continue;
            }

            any |= !task.IsKept;
            if (task.IsCurrent()) hasCurrent = true;
            else if (task.ShownDesiredState == TaskState.Shutdown && !IsAwaited(task)) ended.Add(task);
        }

        int limit = spec.TaskHistoryLimit == 0 && NeedsFailures(transaction.GetService(slot.ServiceId)) ? 1 : spec.TaskHistoryLimit;
        TaskId claiming = caches.Load.Claims.PreviousOf(slot);
        if (ended.Exists(task => task.Id == claiming)) _claiming.Add(slot);
        if (!Trim(transaction, ended, hasCurrent, limit, claiming, context)) return false;
        if (!any && transaction.GetRestartHistory(slot) is { } history)
        {
            if (!context.HasRoom(1)) return false;
            context.Delete(history);
        }

        return true;
    }

    /// <summary>An update knows by a slot's failed task that it has tried there. Without the task it would try for ever.</summary>
    private static bool NeedsFailures(ServiceRecord? service) => service is { Update: { IsGoingOn: true, Failures: > 0 } };

    /// <summary>
    /// Keeps the newest terminated tasks. The last one is kept regardless of the limit if it is all that occupies a
    /// slot that is not restarted.
    /// </summary>
    private static bool Trim(StoreView view, List<TaskRecord> ended, bool hasCurrent, int limit, TaskId claiming, ReconcileContext context)
    {
        bool isMemory = !hasCurrent && ended.Exists(static task => task.TakesSlot());
        int keep = limit < 0 ? int.MaxValue : isMemory ? Math.Max(limit, 1) : limit;
        List<TaskRecord> newestFirst = [.. ended.OrderByDescending(static t => t.Meta.CreatedVersion).ThenByDescending(static t => t.Id)];
        for (int i = 0; i < newestFirst.Count; i++)
        {
            TaskRecord task = newestFirst[i];

            // A task that never had a node has no useful history, and would keep its allocated addresses.
            bool hasNode = view.GetNode(task.NodeId) is not null;
            if (task.Id == claiming || (i < keep && (hasNode || (isMemory && i == 0)))) continue;
            if (!Delete(task, context)) return false;
        }

        return true;
    }

    private static bool Delete(TaskRecord task, ReconcileContext context)
    {
        if (!context.HasRoom(1 + TaskClaims.CountOf(task))) return false;
        context.ReleaseClaims(task);
        context.Delete(task);
        return true;
    }

    /// <summary>
    /// Whether the task has terminated, was never assigned, or is on a node that is down or gone. A returning node
    /// removes tasks that are not assigned to it. A rollback with data has to know that a task may still run.
    /// </summary>
    private static bool CanGo(StoreView view, TaskRecord task)
    {
        if (!IsAwaited(task) || view.GetNode(task.NodeId) is not { } node) return true;
        return node.Status.State == NodeState.Down && view.GetService(task.ServiceId) is not { IsHeld: true };
    }

    private static bool IsAwaited(TaskRecord task) => task.HoldsNode();

    private static bool ReconcileTemplate(WorkingTransaction transaction, TemplateId id, ReconcileContext context)
    {
        if (!transaction.IsTemplateUsed(id) && transaction.GetTemplate(id) is { } template) context.Delete(template);
        return true;
    }
}
