namespace Cluster.Control.Orchestrator;

/// <summary>
/// Returns tasks to the scheduler that wait on a node which cannot start tasks. A task that is already starting may
/// have a process, so it stays, like those that run.
/// </summary>
internal sealed class StuckTaskLoop : IControlLoop
{
    /// <summary>
    /// Whether the task has no process, and will get none soon. Its replacement need not wait for it to end, which the
    /// node may be unable to report. A global service's task is never stuck, because no other node could run it.
    /// </summary>
    public static bool IsStuck(StoreView view, TaskRecord task) =>
        task.SlotNode.IsNone
        && task.Status.State < TaskState.Starting
        && view.GetNode(task.NodeId) is { IsObstructed: true };

    /// <summary>Whether the change is the first that shows a node as unable to start tasks.</summary>
    public static bool Obstructs(Change change) =>
        change is { After: NodeRecord { IsObstructed: true }, Before: not NodeRecord { IsObstructed: true } };

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (Obstructs(change))
        {
            queue.Nodes.Add(((NodeRecord)change.Row).Id);
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        foreach (NodeId node in queue.Nodes)
        {
            queue.Tasks.UnionWith(
                transaction.TasksOfNode(node).Where(task => IsStuck(transaction, task)).Select(static task => task.Id)
            );
        }

        queue.Nodes.Clear();
        while (queue.Tasks.Count > 0 && context.MayStart(TaskReplacement.Rows))
        {
            TaskId id = queue.Tasks.Min;
            queue.Tasks.Remove(id);
            context.Examined(1);
            if (transaction.GetTask(id) is { } task && MayMove(transaction, task))
            {
                TaskReplacement.BeforeStart(transaction, task, $"node of {task.Id} cannot start tasks", context);
            }
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,
        };
    }

    /// <summary>The user of a one-off task is attached to that very task, and sees its error.</summary>
    private static bool MayMove(StoreView view, TaskRecord task) =>
        task.IsCurrent()
        && IsStuck(view, task)
        && view.GetService(task.ServiceId) is { Removing: false, Spec.Container.OneOff: null };
}
