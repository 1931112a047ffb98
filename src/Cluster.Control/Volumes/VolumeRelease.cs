using Cluster.Control.Orchestrator;

namespace Cluster.Control.Volumes;

/// <summary>
/// Releases the volume data that a service waits for, so that its tasks start elsewhere. Only slots that are waiting
/// now are affected, so the request loses nothing while all tasks run.
/// </summary>
internal static class VolumeRelease
{
    /// <summary>Returns the claims to write.</summary>
    public static Result<IReadOnlyList<VolumeClaim>> Find(WorkingTransaction transaction, ServiceRecord service)
    {
        if (!VolumeClaims.AreKept(transaction))
            return FeatureLevels.TooLow("no service waits for volumes");
        List<VolumeClaim> released = [];
        foreach (IGrouping<int, TaskRecord> slot in transaction.TasksOfService(service.Id).Where(static task => task.IsCurrent())
            .GroupBy(static task => task.Slot))
        {
            // The waiting task's predecessor may still run; it is stopped once the new task no longer waits.
            if (slot.FirstOrDefault(task => IsWaiting(transaction, task)) is not { } waiting) continue;
            if (transaction.GetTemplate(waiting.Template) is not { } template) continue;
            ServiceVolumes volumes = new(service, template, slot.Key);
            VolumeAffinity affinity = VolumeAffinity.Of(transaction, service, volumes, slot.Key);
            if (!affinity.IsBound) continue;
            VolumeClaim[] paths = [.. affinity.Paths.Select(path => PathClaims.Find(transaction, path)!)];
            released.AddRange(paths.Select(claim => VolumeClaims.Released(transaction, claim, transaction.Now)));

            // Without the paths, the task goes to its volumes, or they move or fail over.
            bool areVolumesUsable = volumes.All.Select(volume => transaction.GetVolumeClaim(new(service.Spec.Name, slot.Key, volume)))
                .All(claim => claim is null || transaction.GetNode(claim.NodeId)?.IsAvailable() == true);
            if (paths.Length > 0 && (areVolumesUsable || VolumeGroup.RecordsOf(transaction, waiting).Any())) continue;
            VolumeClaim[] claims =
            [
                .. volumes.All.Select(volume => new VolumeClaimKey(service.Spec.Name, slot.Key, volume))
                    .Select(key => transaction.GetVolumeClaim(key) ?? new(key, default, transaction.Now))
                    .Union(transaction.VolumeClaimsOfService(service.Spec.Name).Where(claim => volumes.Shared.Contains(claim.Key.Volume))),
            ];

            // If the node lacks only some of the volumes, the slot keeps the others.
            VolumeClaim[] lost = Array.FindAll(claims, claim => IsLostOnItsNode(transaction, claim));
            released.AddRange((lost.Length > 0 ? lost : claims).Select(claim => VolumeClaims.Released(transaction, claim, transaction.Now)));
        }

        return released.Count > 0 ? released : ClusterError.FailedPrecondition(
            $"no task of service {service.Spec.Name} waits for a node with its volumes, so there is nothing to release");
    }

    /// <summary>Writes the claims, and ends whatever else would keep waiting for the same data.</summary>
    public static void Apply(WorkingTransaction transaction, IReadOnlyList<VolumeClaim> released)
    {
        foreach (VolumeClaim claim in released)
        {
            NodeId node = transaction.GetVolumeClaim(claim.Key)?.NodeId ?? default;
            ClaimedVolume? volume = ClaimedVolume.AreIdentified(transaction) ? ClaimedVolume.Find(transaction, node, claim.Key.Volume) : null;
            if (volume is not null) ReleaseOthers(transaction, volume, claim.Key);
            transaction.Put(claim);
        }
    }

    private static void ReleaseOthers(WorkingTransaction transaction, ClaimedVolume volume, VolumeClaimKey released)
    {
        // Claims on data that is lost would keep the new volume off the node.
        bool isLost = IsLostOnItsNode(transaction, volume);
        VolumeClaim[] others = [.. volume.Claims.Where(claim => claim.Key != released)];
        if (!isLost && !others.All(claim => VolumeTargets.IsVolumeBackup(transaction.FindServiceByName(claim.Key.Service)))) return;
        foreach (VolumeClaim claim in others) transaction.Put(VolumeClaims.Released(transaction, claim, transaction.Now));

        // Without the record its replicas stay as they are, and the new volume gets its own.
        bool isNodeGone = ReportedVolumes.StateOf(transaction, volume) == DataState.NodeGone;
        if (volume.Record is { Move: null } record && (isLost || isNodeGone || volume.IsUnconfirmed)) transaction.Delete(record);
    }

    /// <summary>A task waits on its node only if that has more volumes than it can report.</summary>
    private static bool IsWaiting(StoreView view, TaskRecord task)
    {
        if (!task.SlotNode.IsNone) return false;
        if (view.GetNode(task.NodeId) is not { } node) return task.NodeId.IsNone;
        return task.Status is { State: < TaskState.Starting, Error.Length: > 0 }
            && node.Description.Inventory.IsIncomplete
            && task.Volumes.Any(volume => node.LiveVolume(volume.Name) is null);
    }

    private static bool IsLostOnItsNode(StoreView view, VolumeClaim claim) =>
        ClaimedVolume.Find(view, claim.NodeId, claim.Key.Volume) is { } volume && IsLostOnItsNode(view, volume);

    private static bool IsLostOnItsNode(StoreView view, ClaimedVolume volume) =>
        view.GetNode(volume.NodeId) is { Status.State: NodeState.Ready }
        && ReportedVolumes.StateOf(view, volume) is DataState.Missing or DataState.Older or DataState.Different;
}
