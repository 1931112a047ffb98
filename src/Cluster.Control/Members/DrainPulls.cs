using Cluster.Control.Orchestrator;

namespace Cluster.Control.Members;

/// <summary>
/// The replacement of a drained member gets its node only with the member's address, after the member has stopped. So the
/// node that the scheduler would choose pulls the image first (<see cref="PrePull"/>), and is then chosen. During an update,
/// the <see cref="Updater"/> owns such tasks.
/// </summary>
internal static class DrainPulls
{
    public static TaskRecord? Find(StoreView view, SlotKey slot) =>
        view.TasksOfSlot(slot.ServiceId, slot.Slot).FirstOrDefault(static task => task.IsPrePull());

    /// <summary>Begins the pull if the task waits for a drained one, and the slot has none yet.</summary>
    public static void Begin(ServiceRecord service, TaskRecord next, NodeId node, ReconcileContext context)
    {
        StoreView view = context.View;
        bool followsDrain = view.TasksOfSlot(next.ServiceId, next.Slot)
            .Any(task => task.IsCurrent() && TaskHandover.IsDrained(view, task));
        if (followsDrain && service.Update is not { IsOpen: true } && Find(view, WorkQueue.SlotOf(next)) is null)
        {
            PrePull.Begin(view, next, node, context);
        }
    }

    /// <summary>Whether the drained task should run on. After a failed pull, its replacement would fail too.</summary>
    public static bool IsAwaited(StoreView view, SlotKey slot) => Find(view, slot) is { } pull && !PrePull.IsDone(pull);

    /// <summary>Ends the pull if the replacement has its node or is gone, or the pull's node can no longer take it.</summary>
    /// <returns>Whether the slot still has one for a drain.</returns>
    public static bool Review(SlotKey slot, ReconcileContext context)
    {
        StoreView view = context.View;
        if (
            view.GetService(slot.ServiceId) is not { Removing: false } service
            || service.Update is { IsOpen: true }
            || Find(view, slot) is not { } pull
        )
        {
            return false;
        }

        bool isNeeded =
            view.GetNode(pull.NodeId)?.IsAvailable() == true
            && view.TasksOfSlot(slot.ServiceId, slot.Slot).Any(static task => task.IsCurrent() && task.NodeId.IsNone);
        if (isNeeded)
        {
            return true;
        }

        PrePull.End(pull, context);
        return false;
    }
}
