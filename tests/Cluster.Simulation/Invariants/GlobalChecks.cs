using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>What must hold of global services: one slot for each node that fits, and its tasks there.</summary>
internal static class GlobalChecks
{
    public static void Check(SimulationWorld world, ChangeBatch batch, StoreSnapshot state)
    {
        foreach (Change change in batch.Changes)
        {
            if (change.After is not TaskRecord { SlotNode.IsNone: false } task) continue;
            BreachException.Require(
                task.NodeId.IsNone || task.NodeId == task.SlotNode,
                Breach.TaskMoved,
                $"v{state.Version}: {Short.Of(state, task)} is on another node than that of its slot");
            if (task.DesiredState == TaskState.Remove && state.GetService(task.ServiceId) is { Removing: false })
                world.Counts.Add("global: slot given up");
            if (change.Before is not null || task.DesiredState > TaskState.Running) continue;
            world.Counts.Add("global: task for a node");
            TaskRecord? other = state.TasksOfService(task.ServiceId)
                .FirstOrDefault(t => t.SlotNode == task.SlotNode && t.Slot != task.Slot && t.DesiredState <= TaskState.Running);
            BreachException.Require(
                other is null, Breach.SlotTwice, $"v{state.Version}: {Short.Of(state, task)} is the second task of a global service on its node");
        }
    }

    /// <summary>After the calm: a node that lacks its slot, or has one that it should not have.</summary>
    public static string? FindInNodes(StoreSnapshot state, ServiceRecord service)
    {
        NodeId[] taken = [.. state.TasksOfService(service.Id).Where(t => t.DesiredState < TaskState.Remove).Select(t => t.SlotNode).Distinct()];
        ConstraintExpression[] constraints = [.. service.Spec.Placement.Constraints.Select(text => ConstraintExpression.Parse(text).Value)];
        foreach (NodeRecord node in state.Nodes)
        {
            bool fits = constraints.All(constraint => constraint.Matches(node));
            bool isTaken = taken.Contains(node.Id);
            // A job remembers where it has been, and who came after a scheduled run has missed it.
            if (service.Spec.Mode.IsJob() && (isTaken || service.Spec.Schedule is not null)) continue;
            // An update that has paused takes nothing away.
            if (isTaken && service.Update is { IsPaused: true }) continue;
            if (IsAvailable(state, node.Id) && fits != isTaken)
                return $"node {Short.Of(node.Id)} {(fits ? "lacks its slot" : "has a slot and does not fit")}";
            if (isTaken && node.Spec.Availability == NodeAvailability.Drain) return $"node {Short.Of(node.Id)} is drained and has a slot";
        }

        return taken.FirstOrDefault(id => state.GetNode(id) is null) is { IsNone: false } gone
            ? $"node {Short.Of(gone)} is gone and has a slot"
            : null;
    }

    public static bool IsAvailable(StoreSnapshot state, NodeId id) =>
        state.GetNode(id) is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active };
}
