using Cluster.Control.Api;
using Cluster.Model.StackSnapshots;

namespace Cluster.Control.StackSnapshots;

/// <summary>Compares the volumes of a snapshot with the cluster's state. The nodes check their files.</summary>
internal static class SnapshotChecks
{
    /// <summary>Checks the snapshot that comes with a deployment.</summary>
    public static ClusterError? CheckNew(StoreView view, string stack, StackSnapshot snapshot)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return FeatureLevels.TooLow("a deployment cannot have a snapshot");
        }

        if (snapshot.Volumes.Count > StackSnapshot.MaxVolumes)
        {
            return ClusterError.Invalid($"snapshot.volumes: at most {StackSnapshot.MaxVolumes} are allowed");
        }

        if (!VolumeValidator.IsName(snapshot.Name))
        {
            return ClusterError.Invalid("snapshot.name: only letters, digits, '_', '.' and '-' are allowed");
        }

        if (!snapshot.Volumes.All(volume => IsValid(view, volume)))
        {
            return ClusterError.Invalid("snapshot.volumes: each needs a volume name, the name of a node and a data id");
        }

        if (snapshot.Revision != (view.FindStackByName(stack)?.Revision.Number ?? 0))
        {
            return ClusterError.FailedPrecondition(
                $"stack {stack} was deployed by someone else during the snapshot: deploy again"
            );
        }

        return FindUnsaved(view, stack, snapshot) is { } unsaved
            ? ClusterError.FailedPrecondition(
                $"the snapshot lacks volume {unsaved.Key.Volume}, which is new, has just moved, or is not accessible: deploy again"
            )
            : null;
    }

    /// <summary>Checks that each volume is where its snapshot is, and that no other stack would notice its restore.</summary>
    public static ClusterError? CheckRestorable(StoreView view, string stack, StackSnapshot snapshot)
    {
        // A backup job reads a snapshot of its own.
        ServiceVolumeNames others = new(
            view.Services.Where(service => StackHold.StackOf(view, service) != stack),
            static mount => mount.Subpath != VolumeSnapshotNames.Subpath
        );
        foreach (SnapshotVolume volume in snapshot.Volumes)
        {
            if (others.ServicesOf(volume.Name) is { Length: > 0 } users)
            {
                return ClusterError.FailedPrecondition(
                    $"volume {volume.Name} is also mounted outside stack {stack}, by {users}: remove that mount first"
                );
            }
        }

        return CheckInPlace(view, snapshot);
    }

    public static ClusterError? CheckInPlace(StoreView view, StackSnapshot snapshot) =>
        snapshot
            .Volumes.Select(volume => FindObstacle(view, volume))
            .OfType<string>()
            .Select(ClusterError.FailedPrecondition)
            .FirstOrDefault();

    /// <summary>Returns the volume with the node that has it now. A move takes its snapshots along, which that node must confirm.</summary>
    public static SnapshotVolume Follow(StoreView view, SnapshotVolume volume) =>
        FindMoved(view, volume) is { } claim && view.GetNode(claim.NodeId) is { } node
            ? volume with
            {
                Node = node.Spec.Name,
            }
            : volume;

    /// <summary>Whether the volume has left the cluster with its node, and no service waits for it, as for a global one.</summary>
    public static bool IsRetired(StoreView view, SnapshotVolume volume) =>
        view.FindNodeByName(volume.Node) is null
        && !view.VolumeClaims.Any(claim => claim.Key.Volume == volume.Name)
        && !view
            .Nodes.SelectMany(node => node.Description.Inventory.Named(volume.Name))
            .Any(held => held.Identity.IdText == volume.DataId);

    private static bool IsValid(StoreView view, SnapshotVolume volume) =>
        VolumeValidator.IsName(volume.Name)
        && view.FindNodeByName(volume.Node) is not null
        && Base36.TryParse(volume.DataId, out _);

    private static VolumeClaim? FindUnsaved(StoreView view, string stack, StackSnapshot snapshot)
    {
        IEnumerable<VolumeClaim> unsaved =
            from service in StackMembers.ServicesOf(view, stack)
            let written = new ServiceVolumeNames([service], static mount => !mount.ReadOnly && mount.IsNamedVolume())
            from claim in view.VolumeClaimsOfService(service.Spec.Name)
            where !claim.NodeId.IsNone && claim.Key.Slot <= service.Spec.Replicas
            where written.ServicesOf(claim.Key.Volume).Length > 0
            let node = view.GetNode(claim.NodeId)?.Spec.Name
            where !snapshot.Volumes.Any(volume => volume.Name == claim.Key.Volume && volume.Node == node)
            select claim;
        return unsaved.FirstOrDefault();
    }

    private static string? FindObstacle(StoreView view, SnapshotVolume volume)
    {
        if (view.FindNodeByName(volume.Node) is not { } node)
        {
            return $"the snapshot of volume {volume.Name} is on node {volume.Node}, which is not in the cluster";
        }

        if (node.Status.State == NodeState.Down)
        {
            return $"the snapshot of volume {volume.Name} is on node {volume.Node}, which is down";
        }

        if (view.FindVolume(node.Id, volume.Name) is { Phase: not VolumePhase.Settled } or { Move: not null })
        {
            return $"volume {volume.Name} is moving or being removed: try again afterwards";
        }

        if (FindMoved(view, volume) is not { } moved)
        {
            return null;
        }

        return $"volume {volume.Name} is on {Volumes.VolumeClaims.LastNodeOf(view, moved)} now, but its snapshot is on "
            + $"{volume.Node}: first run 'cluster volume move {volume.Name} {volume.Node}'";
    }

    /// <summary>Returns the claim that shows the data on another node, or null. Claims change in the same transaction as the primary.</summary>
    private static VolumeClaim? FindMoved(StoreView view, SnapshotVolume volume)
    {
        VolumeClaim[] claims =
        [
            .. view.VolumeClaims.Where(claim => claim.Key.Volume == volume.Name && !claim.NodeId.IsNone),
        ];
        bool isClaimedHere =
            view.FindNodeByName(volume.Node) is { } node && claims.Any(claim => claim.NodeId == node.Id);
        return isClaimedHere ? null : claims.FirstOrDefault(claim => claim.Identity.IdText == volume.DataId);
    }
}
