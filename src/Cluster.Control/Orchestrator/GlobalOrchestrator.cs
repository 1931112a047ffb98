using Cluster.Control.Scheduling;
using Cluster.Model.Placement;

namespace Cluster.Control.Orchestration;

/// <summary>
/// One taken slot for each node that a global service may be on. A node gets its slot when it is ready and active, and loses it when it is drained or
/// removed, or no longer meets the constraints; one that is down or paused keeps what it has. Whether there is room for the task is the scheduler's.
/// A node that the image does not suit gets none; but what it has from before a change of the image stays for the update, which may fail there.
/// </summary>
internal static class GlobalSlots
{
    /// <summary>False: the budget ended before all was done.</summary>
    public static bool Reconcile(
        WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, DecisionContext context)
    {
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        HashSet<NodeId> served = [];

        // Who comes when a scheduled run is over has missed it.
        bool isOver = service.Spec.Schedule is not null && JobRuns.IsOver(transaction, service, taken);
        bool isOutdated = false;
        foreach (TaskRecord task in taken)
        {
            NodeRecord? node = transaction.GetNode(task.SlotNode);
            bool isJob = service.Spec.Mode.IsJob(), isDone = isJob && !task.IsCurrent() && JobRuns.IsOfPresent(service, task);
            bool suits = !isJob || service.Spec.Placement.Platforms.Suit(node?.Description ?? new());
            if (node is null || !(isDone || (suits && MayStay(node, constraints))) || !served.Add(node.Id))
            {
                if (!SlotChanges.GiveUp(transaction, service, task.Slot, context)) return false;
            }
            else if (isJob)
            {
                if (isOver || JobRuns.IsOfPresent(service, task) || !node.IsAvailable()) continue;
                if (!context.HasRoom(SlotReplacement.Rows)) return false;
                SlotReplacement.ToNewRun(transaction, service, task, context);
            }
            else if (node.IsAvailable())
            {
                isOutdated |= task.IsCurrent() && task.Template != service.Template;
            }
        }

        if (isOver || service.Job is { Run: 0 }) return true;
        if (!Fill(transaction, service, served, constraints, SlotChanges.MustWait(service, taken), context)) return false;

        // An update does not wait for nodes that are down or paused; it goes on when they are back.
        if (!isOutdated || service.Update is not { IsGoingOn: false, IsPaused: false }) return true;
        if (!context.HasRoom(1)) return false;
        context.Put(service, ServiceRevisions.Resume(transaction, service, "goes on where a node has come back"));
        return true;
    }

    /// <summary>Whether a global service is to have a task there.</summary>
    public static bool IsWanted(ServiceRecord service, PlacementConstraints constraints, NodeRecord node) =>
        node.IsAvailable() && constraints.Matches(node) && service.Spec.Placement.Platforms.Suit(node.Description);

    private static bool Fill(
        WorkingTransaction transaction, ServiceRecord service, HashSet<NodeId> served, PlacementConstraints constraints, bool waits,
        DecisionContext context)
    {
        bool isFurther = served.Count > 0;

        // A node that was given up and wanted again: its old task may share files with the new one, so that has to wait.
        served.UnionWith(transaction.TasksOfService(service.Id).Where(static task => !task.TakesSlot()).Select(static task => task.SlotNode));
        List<NodeRecord> missing = [.. transaction.Nodes.Where(node => !served.Contains(node.Id) && IsWanted(service, constraints, node))];
        if (missing.Count == 0) return true;

        // What still stops in a slot that was given up is another node's, so its number is not free yet.
        HashSet<int> used = [.. transaction.TasksOfService(service.Id).Select(static task => task.Slot)];
        int slot = 0;
        foreach (NodeRecord node in missing)
        {
            if (!context.HasRoom(1)) return false;
            do slot++;
            while (used.Contains(slot));
            SlotChanges.Take(service, slot, node.Id, isFurther, waits, context);
        }

        return true;
    }

    private static bool MayStay(NodeRecord node, PlacementConstraints constraints) => node.Spec.Availability switch
    {
        NodeAvailability.Drain => false,
        NodeAvailability.Pause => true,
        _ => constraints.Matches(node),
    };
}
