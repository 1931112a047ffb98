using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Invariants;

/// <summary>
/// A task never goes to a node without its data while another one is known to have it: seen by where its slot last ran, and not by what the product
/// has written down of that.
/// </summary>
internal sealed class VolumeChecks(SimulationWorld world)
{
    private readonly Dictionary<(string Service, int Slot, string Volume), NodeId> _homes = [];
    private ulong _incarnation;

    public void Check(ChangeBatch batch, StoreSnapshot state)
    {
        // What a restore has taken back did not happen.
        if (_incarnation != state.Incarnation) _homes.Clear();
        _incarnation = state.Incarnation;
        if (state.Cluster is not { FeatureLevel: >= FeatureLevels.Second }) return;

        // With simulated disks, data also changes nodes by a rejoin, and DataChecks judges by the data itself.
        if (world.Data is not null) return;
        foreach (Change change in batch.Changes)
        {
            if (change is { Before: VolumeClaim { NodeId.IsNone: false } before, After: null or VolumeClaim { NodeId.IsNone: true } })
                Forget(before, batch, state);
            if (change.After is not TaskRecord { NodeId.IsNone: false, SlotNode.IsNone: true } task) continue;
            if (change.Before is not TaskRecord { NodeId.IsNone: false }) CheckPlace(state, task);
            if (task is { DesiredState: <= TaskState.Running, Status.State: TaskState.Starting or TaskState.Running })
                foreach (var volume in VolumesOf(state, task)) _homes[volume] = task.NodeId;
        }
    }

    private void CheckPlace(StoreSnapshot state, TaskRecord task)
    {
        foreach (var volume in VolumesOf(state, task))
        {
            if (!_homes.TryGetValue(volume, out NodeId home)) continue;
            world.Counts.Add("volume: task with its data");
            BreachException.Require(
                home == task.NodeId, Breach.DataLeft,
                $"v{state.Version}: {Short.Of(state, task)} goes to {Short.Of(task.NodeId)}, and its data in {volume.Volume} is on {Short.Of(home)}");
        }
    }

    /// <summary>Somebody has asked for it, or has removed both the service and the node.</summary>
    private void Forget(VolumeClaim claim, ChangeBatch batch, StoreSnapshot state)
    {
        (string service, int slot, string volume) = (claim.Key.Service, claim.Key.Slot, claim.Key.Volume);
        bool isReleased = world.Workload.HasReleased(service) || IsLostAndReleasedWithAnother(claim, batch, state);
        BreachException.Require(
            isReleased || (state.GetNode(claim.NodeId) is null && state.FindServiceByName(service) is null), Breach.DataLeft,
            $"v{state.Version}: {service}.{slot} gives up its data in {volume}, and nobody has asked for that");
        world.Counts.Add($"volume: {(isReleased ? "given up" : "forgotten with its service and node")}");
        _homes.Remove((service, slot, volume));
    }

    /// <summary>Services can share a volume. If its node has lost it, a release for one of them ends the wait of all.</summary>
    private bool IsLostAndReleasedWithAnother(VolumeClaim claim, ChangeBatch batch, StoreSnapshot state) =>
        state.GetNode(claim.NodeId) is { Status.State: NodeState.Ready } node
        && node.Description.Lacks(claim.Key.Volume)
        && batch.Changes.Any(change => change is { Before: VolumeClaim other, After: VolumeClaim { NodeId.IsNone: true } }
            && other.NodeId == claim.NodeId
            && other.Key.Volume == claim.Key.Volume
            && world.Workload.HasReleased(other.Key.Service));

    private static IEnumerable<(string Service, int Slot, string Volume)> VolumesOf(StoreSnapshot state, TaskRecord task)
    {
        if (state.GetService(task.ServiceId) is not { } service || state.GetTemplate(task.Template) is not { } template) yield break;
        foreach (Mount mount in template.Container.Mounts)
            yield return (service.Spec.Name, task.Slot, mount.Source.Replace("{{.Task.Slot}}", $"{task.Slot}", StringComparison.Ordinal));
    }
}
