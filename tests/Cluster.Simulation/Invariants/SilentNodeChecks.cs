using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>Checks at each commit what becomes of the tasks of nodes that are or were down.</summary>
internal static class SilentNodeChecks
{
    public static void Check(SimulationWorld world, StoreSnapshot before, ChangeBatch batch, StoreSnapshot state)
    {
        if (before.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            return;
        }

        foreach (Change change in batch.Changes)
        {
            if (change is { Before: VolumeRecord former, After: VolumeRecord moved } && former.NodeId != moved.NodeId)
            {
                CheckFormerPrimary(state, former);
            }

            if (change is { Before: TaskRecord was, After: TaskRecord { Status.State: TaskState.Running } task })
            {
                CheckTask(world, state, was, task);
            }
            else if (
                change is
                {
                    Before: NodeRecord { Status.State: NodeState.Ready },
                    After: NodeRecord { Status.State: NodeState.Down } node
                }
            )
            {
                CheckNode(world, before, state, node);
            }
        }
    }

    private static void CheckFormerPrimary(StoreSnapshot state, VolumeRecord volume)
    {
        bool stillServes = state
            .TasksOfNode(volume.NodeId)
            .Any(task => task.IsStandIn && MountsOf(state, task).Any(mount => mount.Source == volume.Name));
        BreachException.Require(
            !stillServes,
            Breach.StandInBroken,
            $"v{state.Version}: {volume.Name} has a new primary, and a task keeps serving on the old one"
        );
    }

    private static void CheckNode(SimulationWorld world, StoreSnapshot before, StoreSnapshot state, NodeRecord node)
    {
        if (!node.Status.EvictAfter.IsNone)
        {
            world.Counts.Add("silent node: eviction is slowed");
            bool isBounded = node.Status.EvictAfter - node.Status.Since <= TimeSpan.FromMinutes(5);
            BreachException.Require(
                isBounded,
                Breach.StandInBroken,
                $"v{state.Version}: {node.Name} is evicted too late"
            );
        }

        var serving = EndpointsOf(before, node)
            .Where(static one => one.TakesConnections)
            .Select(static one => one.Id)
            .ToHashSet();
        foreach (TaskEndpoint endpoint in EndpointsOf(state, node).Where(one => serving.Contains(one.Id)))
        {
            bool continues = endpoint is { TakesConnections: false, Absence: EndpointAbsence.ServesIfReachable };
            BreachException.Require(
                continues,
                Breach.StandInBroken,
                $"v{state.Version} withdraws task {Short.Of(endpoint.Id)}"
            );
        }
    }

    private static IEnumerable<TaskEndpoint> EndpointsOf(StoreSnapshot state, NodeRecord node) =>
        ClusterAssignments
            .Of(state)
            .Of(node.Id)
            .Items.Select(static item => item.Content)
            .OfType<TaskEndpoint>()
            .Where(endpoint => endpoint.NodeId == node.Id);

    private static void CheckTask(SimulationWorld world, StoreSnapshot state, TaskRecord was, TaskRecord task)
    {
        TaskRecord[] others = [.. state.TasksOfSlot(task.ServiceId, task.Slot).Where(other => other.Id != task.Id)];
        ServiceRecord service = state.GetService(task.ServiceId)!;
        NodeRecord? node = state.GetNode(task.NodeId);
        bool isSilent = node is { Status.State: NodeState.Down };
        if (task.IsStandIn && !was.IsStandIn)
        {
            world.Counts.Add("silent node: task keeps serving");
            Require(isSilent && !service.Spec.Mode.IsJob(), "must not keep serving");
            bool mayWait = IsSettled(service) && service.Meta.Version < state.Version && !VolumesOf(state, task).Any();
            bool isEarly = node!.Status.EvictAfter > state.Time && mayWait;
            bool starts = others.Any(other =>
                other.Meta.CreatedVersion == state.Version && other.DesiredState == TaskState.Running
            );
            Require(!(isEarly && starts), "is replaced before its node's turn");
        }
        else if (was.IsStandIn && task.DesiredState == TaskState.Running)
        {
            world.Counts.Add("silent node: task is taken back");
            Require(!isSilent, "is taken back while its node is down");
        }
        else if (was.AssignedState == TaskState.Running && task.AssignedState == TaskState.Shutdown)
        {
            bool wasSilent = was.IsStandIn || isSilent;
            if (wasSilent && !task.WasPreempted && IsPlain(state, service, task))
            {
                world.Counts.Add("silent node: task is replaced");
                TaskRecord[] current = Array.FindAll(others, static other => other.DesiredState <= TaskState.Running);
                Require(
                    current.Length == 0 || others.Any(static other => other.Status.IsReady),
                    "is stopped before its replacement is ready"
                );
            }
        }

        void Require(bool holds, string otherwise) =>
            BreachException.Require(
                holds,
                Breach.StandInBroken,
                $"v{state.Version}: {Short.Of(state, task)} {otherwise}"
            );
    }

    /// <summary>Whether nothing but its node's silence could be a reason to stop the task.</summary>
    private static bool IsPlain(StoreSnapshot state, ServiceRecord service, TaskRecord task) =>
        service is { Removing: false, IsHeld: false, Spec.Mode: ServiceMode.Replicated }
        && IsSettled(service)
        && task.DesiredState == TaskState.Shutdown
        && state.GetNode(task.NodeId) is { Status.HasLeft: false, Spec.Availability: not NodeAvailability.Drain }
        && MountsOf(state, task).IsEmpty;

    private static bool IsSettled(ServiceRecord service) =>
        service.Update is null or { IsGoingOn: false, IsPaused: false };

    private static IEnumerable<VolumeRecord> VolumesOf(StoreSnapshot state, TaskRecord task) =>
        Control.Volumes.VolumeGroup.RecordsOf(state, task);

    private static ValueList<Mount> MountsOf(StoreSnapshot state, TaskRecord task) =>
        state.GetTemplate(task.Template)!.Container.Mounts;
}
