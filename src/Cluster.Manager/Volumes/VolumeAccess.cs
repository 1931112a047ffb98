using Cluster.Api.V1;
using Cluster.Control.StackSnapshots;
using Cluster.Store;
using VolumePhase = Cluster.Model.Volumes.VolumePhase;
using VolumeRecord = Cluster.Model.Volumes.VolumeRecord;

namespace Cluster.Manager.Volumes;

/// <summary>
/// Decides which nodes may read a volume, and which requests of users would disturb its copies and moves.
/// </summary>
internal static class VolumeAccess
{
    /// <summary>Whether the managers have told the asking node to copy the volume that the other node has.</summary>
    public static bool MayFetch(StoreSnapshot view, NodeId asker, NodeId holder, string volume) =>
        view.Volumes.Any(one => one.Name == volume && one.FindHolder(asker) is not null
            && (one.NodeId == holder || one.Move?.Source == holder));

    /// <summary>Returns the volumes and paths that a request names, except a volume that it creates.</summary>
    public static IReadOnlyList<string> PlacesOf(VolumeRequest request) =>
        request.Volume.Length == 0 && request.Places.Count > 0 ? request.Places : [request.Volume, .. request.Places];

    /// <summary>Whether a request reads or writes files of the node outside its volumes.</summary>
    public static bool ReachesHost(VolumeRequest request) => request.Action == VolumeAction.Deliver || request.Places.Any(Path.IsPathRooted);

    /// <summary>Returns why a user's request cannot be passed to the node now, or null.</summary>
    public static string? WhyNot(StoreSnapshot view, NodeId node, VolumeRequest request)
    {
        bool changesData = request.Action is VolumeAction.Restore or VolumeAction.Commit or VolumeAction.Remove or VolumeAction.RemoveSnapshot;
        if (changesData && DataRollbackSteps.FindStackOf(view, request.Volume) is { Lock: not null, OperationFailure: "" } stack)
            return stack.DescribeLock();
        if (request.Action is VolumeAction.Stage or VolumeAction.Commit or VolumeAction.Close or VolumeAction.Prepare)
            return WhyNotReplace(view, node, request.Volume);
        if (request.Action is not (VolumeAction.Remove or VolumeAction.Restore
            or VolumeAction.Load or VolumeAction.Write or VolumeAction.Limit or VolumeAction.Sync))
            return null;
        string name = request.NewVolume.Length > 0 ? request.NewVolume : request.Volume;
        VolumeRecord? own = view.FindVolume(node, name) is { IsDeleted: false } record ? record : null;
        if (request.Action == VolumeAction.Remove)
            return own is null && !IsLeftBehind(view, node, name) ? null : $"volume {name} has copies or is moving";
        if (own is not null)
            return own.Phase == VolumePhase.Settled
                ? null
                : $"volume {name} is moving or being removed: try again afterwards";
        return view.Volumes.FirstOrDefault(
            one => one.Name == name && !one.IsDeleted && one.FindHolder(node) is not null) is { } other
            ? $"this node has only a copy of volume {name}, which is on {other.NodeName}"
            : null;
    }

    /// <summary>
    /// Brings a node's list in line with the records: a volume belongs to its home also while it is on its way, and no
    /// longer to a node that a failover has left.
    /// </summary>
    public static void Correct(StoreSnapshot view, NodeId node, string wanted, NodeVolumes answer)
    {
        foreach (Volume left in answer.Volumes.Where(volume => IsLeftBehind(view, node, volume.Name)).ToList())
            answer.Volumes.Remove(left);
        answer.Claimed.Clear();
        answer.Claimed.Add(view.VolumeClaimsOfNode(node).Select(static claim => claim.Key.Volume)
            .Where(name => wanted.Length == 0 ? !Model.Volumes.HostPaths.IsPath(name) : name == wanted).Distinct());
        answer.Managed.Clear();
        answer.Managed.Add(
            view.VolumesOfNode(node).Where(one => !one.IsDeleted && (wanted.Length == 0 || one.Name == wanted))
            .Select(static one => one.Name));
        foreach (string name in answer.Managed.Where(name => answer.Volumes.All(volume => volume.Name != name)))
            answer.Volumes.Add(new Volume { Name = name });
    }

    /// <summary>
    /// Returns the names of the services whose tasks use a volume of a node, or have left data in it.
    /// </summary>
    public static IEnumerable<string> ServicesOf(StoreSnapshot view, NodeId node, Volume volume) => volume.Containers
        .Select(id => TaskId.TryParse(id, out TaskId task) && view.GetTask(task) is { } found && found.NodeId == node
            ? view.GetService(found.ServiceId)?.Spec.Name
            : null)
        .Concat(view.VolumeClaimsOf(node, volume.Name)
            .Select(claim => Cluster.Control.Api.Lookup.Service(view, claim.Key.Service) is { IsOk: true }
                ? claim.Key.Service
                : null))
        .OfType<string>().Distinct().Order(StringComparer.Ordinal);

    /// <summary>A backup can also be restored while the primary is lost and no failover is possible.</summary>
    private static string? WhyNotReplace(StoreSnapshot view, NodeId node, string name)
    {
        VolumeRecord? volume = view.Volumes.FirstOrDefault(
            one => one.Name == name && !one.IsDeleted && (one.NodeId == node || one.FindHolder(node) is not null));
        if (volume is null) return null;
        if (volume is not { Move: null, Phase: VolumePhase.Settled or VolumePhase.Asking } || IsLeftBehind(view, node, name))
            return $"volume {name} is moving or being removed: try again afterwards";
        bool isPrimaryUp = view.GetNode(volume.NodeId) is { Status.State: Model.States.NodeState.Ready };
        return volume.NodeId != node && isPrimaryUp ? $"this node has only a copy of volume {name}, which is on {volume.NodeName}" : null;
    }

    private static bool IsLeftBehind(StoreSnapshot view, NodeId node, string name) =>
        view.Volumes.Any(one => one.Name == name && one.FindHolder(node) is { RetireAs.Length: > 0 });
}
