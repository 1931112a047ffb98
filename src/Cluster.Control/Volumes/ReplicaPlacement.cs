using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;

namespace Cluster.Control.Volumes;

/// <summary>
/// Chooses the nodes that hold the copies of a settled volume. A holder that fails gets a replacement, and gives up its
/// copy only when enough others have a complete one.
/// </summary>
internal static class ReplicaPlacement
{
    /// <summary>A holder that is down for less than this, as in a reboot, is not replaced.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The holders that may be added beyond the wanted ones, since their failure may be the home's fault.
    /// </summary>
    private const int Spare = 2;

    /// <param name="due">Receives the time at which a holder that is down must be replaced.</param>
    public static VolumeRecord Review(
        WorkingTransaction view, NodeSet load, VolumeGroup group, VolumeRecord volume, ref ClusterTime? due)
    {
        if (volume.Phase != VolumePhase.Settled || view.GetNode(volume.NodeId) is not { } home) return volume;

        // Any replica may now be the last good one, and a new one would get other data or none.
        if (home.Status.State == NodeState.Down || LacksData(view, volume)) return KeepReplicas(volume);
        if (!volume.LostAt.IsNone || home.Status.State != NodeState.Ready) return volume;
        int wanted = Math.Max(0, volume.Policy.Copies - 1), up = 0;
        List<VolumeHolder> sound = [];
        foreach (VolumeHolder holder in volume.Holders.Where(static holder => !holder.IsLeaving))
        {
            NodeRecord node = view.GetNode(holder.NodeId)!;
            if (node.Status.State != NodeState.Down) up++;
            else if (holder.RetireAs.Length > 0 || node.Status.Since + Patience <= view.Now) continue;
            else due = ReconcileResult.Earlier(due, node.Status.Since + Patience);
            if (holder.Error.Length == 0 && node.Spec.Availability != NodeAvailability.Drain) sound.Add(holder);
        }

        // A failover needs all volumes of a round from one node, so the volumes of a group keep the same nodes.
        VolumeRecord[] siblings = group.Records(view);
        VolumeRecord[] together = Array.FindAll(siblings, other => !other.Group.IsNone && other.Group == volume.Group);
        VolumeHolder[] complete =
        [
            .. sound.Where(holder => holder.Copy is not null && view.GetNode(holder.NodeId)!.Status.State != NodeState.Down)
                .Where(holder => !together.Any(other => other.FindHolder(holder.NodeId) is { IsLeaving: false, Copy: null, Error: "" }))
                .OrderByDescending(holder => together.Count(other => other.FindHolder(holder.NodeId) is { IsLeaving: false, Copy: not null }))
                .ThenByDescending(static holder => holder.Copy!.Stamp).Take(wanted),
        ];
        if (complete.Length == wanted)
        {
            foreach (VolumeHolder holder in volume.Holders.Except(complete))
                volume = volume.With(holder with { IsLeaving = true });
            return volume;
        }

        int missing = Math.Min(wanted - sound.Count, wanted + Spare - up);
        if (missing <= 0 || home.Description.SnapshotLack.Length > 0 || !home.Description.CopiesVolumes) return volume;
        VolumeTargets targets = new(view, load, group);

        // A replica that fails together with the quorum cannot promise, so its primary would be fenced.
        bool needsEveryManager = view.Nodes.Count(static node => node.Manager is not null) <= 2;
        NodeRecord[] chosen =
        [
            .. view.Nodes.Where(node => node.IsAvailable() && node.Description.CopiesVolumes && node.Id != home.Id
                    && volume.FindHolder(node.Id) is null)
                .OrderBy(node => targets.FindObstacle(node.Id) is not null)
                .ThenBy(static node => node.Description.SnapshotLack.Length > 0)
                .ThenByDescending(node => siblings.Count(other => other.FindHolder(node.Id) is { IsLeaving: false }))
                .ThenBy(node => needsEveryManager && node.Manager is not null)
                .ThenBy(node => view.Volumes.Count(
                other => other.NodeId == node.Id || other.FindHolder(node.Id) is not null))
                .ThenBy(static node => node.Manager is not null)
                .Take(missing),
        ];
        return chosen.Aggregate(volume, static (sum, node) => sum.With(new(node.Id)));
    }

    private static bool LacksData(StoreView view, VolumeRecord volume) =>
        ClaimedVolume.Find(view, volume.NodeId, volume.Name) is { } claimed && VolumeProblems.Exists(view, claimed);

    /// <summary>Cancels the deletion of the replicas that still exist, as on a node that was down when it was ordered.</summary>
    private static VolumeRecord KeepReplicas(VolumeRecord volume)
    {
        foreach (VolumeHolder holder in volume.Holders.Where(static holder => holder is { IsLeaving: true, Copy: not null }))
        {
            volume = volume.With(holder with { IsLeaving = false });
        }

        return volume;
    }
}
