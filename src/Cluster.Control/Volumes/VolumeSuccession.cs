namespace Cluster.Control.Volumes;

/// <summary>
/// Finds data that has turned up on another node than the claimed one: the machine has rejoined under a new name, a
/// backup was restored, or the volume has moved since the state from which the cluster was recovered.
/// </summary>
internal static class VolumeSuccession
{
    /// <summary>Returns the only node with the newest data that satisfies the claims, or null.</summary>
    public static NodeRecord? FindNode(StoreView view, ClaimedVolume volume)
    {
        if (volume.Identity.IsNone)
        {
            return null;
        }

        NodeRecord[] candidates = [.. view.Nodes.Where(node => IsCandidate(view, volume, node))];
        if (candidates.Length == 0)
        {
            return null;
        }

        long newest = candidates.Max(GenerationOn);
        NodeRecord[] best = Array.FindAll(candidates, node => GenerationOn(node) == newest);

        // The report of a node that is down may be outdated.
        return best is [{ Status.State: NodeState.Ready } only] ? only : null;

        long GenerationOn(NodeRecord node) => node.LiveVolume(volume.Name)!.Identity.Generation;
    }

    private static bool IsCandidate(StoreView view, ClaimedVolume volume, NodeRecord node)
    {
        if (node.Id == volume.NodeId || !node.IsMember() || node.LiveVolume(volume.Name) is not { } live)
        {
            return false;
        }

        if (!live.Identity.Satisfies(volume.Identity) || view.FindVolume(node.Id, volume.Name) is not null)
        {
            return false;
        }

        // It may be what a failed move or failover has left, and lack any number of writes.
        if (live.IsUnused)
        {
            return false;
        }

        // A failover has superseded this volume, and the node is about to turn it into a snapshot.
        if (volume.Record?.FindHolder(node.Id) is { RetireAs.Length: > 0 })
        {
            return false;
        }

        // Other services may have followed the data already.
        return ClaimedVolume.Find(view, node.Id, volume.Name) is not { } other || other.Identity.Id == live.Identity.Id;
    }
}
