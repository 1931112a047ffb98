using Cluster.Control.Scheduler;
using Cluster.Model.Placement;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Keeps one slot on each node that is eligible for a global service. A node gets its slot when it is ready and active,
/// and loses it when it is drained, removed or no longer meets the constraints. A node that is down or paused keeps its
/// slot. The scheduler checks whether the task fits. A node whose platform the image does not support gets no slot, but
/// keeps one from before an image change for the update, which may fail there.
/// </summary>
internal static class GlobalOrchestrator
{
    /// <summary>Returns false if the budget ran out before the work was done.</summary>
    public static bool Reconcile(
        WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, ReconcileContext context)
    {
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        HashSet<NodeId> served = [];

        // A node that appears after a scheduled run is over has missed that run.
        bool isOver = service.Spec.Schedule is not null && JobRuns.IsOver(transaction, service, taken);
        bool isOutdated = false;
        foreach (TaskRecord task in taken)
        {
            NodeRecord? node = transaction.GetNode(task.SlotNode);
            bool isJob = service.Spec.Mode.IsJob(), isDone = isJob && !task.IsCurrent() && JobRuns.IsOfPresent(service, task);
            bool suits = !isJob || service.Spec.Placement.Platforms.Suit(node?.Description ?? new());
            bool mayStay = node is not null && (MayStay(node, constraints) || (KeepsUnwanted(service) && node.IsAvailable())
                || Csi.CsiAssignments.KeepsDriver(transaction, service, node.Id));
            if (node is null || !(isDone || (suits && mayStay)) || !served.Add(node.Id))
            {
                if (!SlotChanges.GiveUp(transaction, service, task.Slot, context)) return false;
            }
            else if (isJob)
            {
                if (isOver || JobRuns.IsOfPresent(service, task) || !node.IsAvailable()) continue;
                if (!context.HasRoom(TaskReplacement.Rows)) return false;
                TaskReplacement.ToNewRun(transaction, service, task, context);
            }
            else if (node.IsAvailable())
            {
                isOutdated |= task.IsCurrent() && task.Template != service.Template;
            }
        }

        if (isOver || service.Job is { Run: 0 }) return true;
        if (!Fill(transaction, service, served, constraints, DependencyGates.StartOf(transaction, service, taken), context)) return false;

        // An update does not wait for nodes that are down or paused; it resumes when they are back.
        if (!isOutdated || service.Update is not { IsOpen: false }) return true;
        if (!context.HasRoom(1)) return false;
        context.Put(service, ServiceRevisions.Resume(transaction, service, "continues on a node that is back up"));
        return true;
    }

    /// <summary>
    /// Whether nodes that no longer meet the constraints keep their tasks for now. An update that changes the
    /// constraints removes those tasks only when it completes, so that a mistaken constraint stops nothing.
    /// </summary>
    public static bool KeepsUnwanted(ServiceRecord service) => service is
        {
            Update: { IsCatchingUp: false, CompletedAt.IsNone: true, IsOpen: true }, PreviousSpec: { } previous,
        }
        && previous.Placement.Constraints != service.Spec.Placement.Constraints;

    /// <summary>Whether a global service should have a task on the node.</summary>
    public static bool IsWanted(ServiceRecord service, PlacementConstraints constraints, NodeRecord node) =>
        node.IsAvailable() && constraints.Matches(node) && service.Spec.Placement.Platforms.Suit(node.Description);

    private static bool Fill(
        WorkingTransaction transaction, ServiceRecord service, HashSet<NodeId> served, PlacementConstraints constraints, SlotStart start,
        ReconcileContext context)
    {
        bool isFurther = served.Count > 0;

        // A node that lost its slot and is eligible again must wait for its old task, which may share files with the
        // new one. It gets its old slot number back.
        Dictionary<NodeId, int> former = [];
        foreach (TaskRecord task in transaction.TasksOfService(service.Id).Where(static task => !task.TakesSlot()))
        {
            if (task.IsKept && !task.IsLive()) former[task.SlotNode] = task.Slot;
            else served.Add(task.SlotNode);
        }

        List<NodeRecord> missing = [.. transaction.Nodes.Where(node => !served.Contains(node.Id) && IsWanted(service, constraints, node))];
        if (missing.Count == 0) return true;

        // A released slot whose task is still stopping belongs to another node, so its number is not free yet.
        HashSet<int> used = [.. transaction.TasksOfService(service.Id).Select(static task => task.Slot)];
        int slot = 0;
        foreach (NodeRecord node in missing)
        {
            if (!context.HasRoom(1)) return false;
            if (!former.TryGetValue(node.Id, out int own))
            {
                do slot++;
                while (used.Contains(slot));
                own = slot;
            }

            SlotChanges.Take(service, own, node.Id, isFurther, start, context);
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
