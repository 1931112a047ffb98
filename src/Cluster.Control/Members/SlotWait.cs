using Cluster.Control.Scheduler;

namespace Cluster.Control.Members;

/// <summary>Why a member gets no node yet, although one is suitable.</summary>
internal sealed record SlotWait(string Text, TaskCause Cause)
{
    public static readonly SlotWait ForPredecessor = new(
        "waits for the previous task to stop",
        TaskCause.AwaitingPredecessor
    );

    /// <summary>
    /// Whether a task that fits nowhere lacks only the place of the task that it replaces. The usual explanation would advise
    /// to start it elsewhere without its data.
    /// </summary>
    public static bool LacksOnlyOwnPlace(StoreView view, NodeSet load, NodeFilters filters, TaskRecord task) =>
        view.GetService(task.ServiceId) is { Update: null or { Trial: null } }
        && view.TasksOfSlot(task.ServiceId, task.Slot)
            .Any(old =>
                old.HoldsNode()
                && !old.IsPrePull()
                && load.Find(old.NodeId) is { } node
                && filters.FitsInPlaceOf(view, node, load.ActiveOn(task.ServiceId, node.Id), old)
            );
}
