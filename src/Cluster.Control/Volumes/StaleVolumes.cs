namespace Cluster.Control.Volumes;

/// <summary>
/// A volume is stale if the cluster uses the same id on another node, as when a failed primary rejoins as a new node.
/// No task may use it, and its node turns it into a snapshot.
/// </summary>
internal static class StaleVolumes
{
    /// <summary>Returns where the cluster uses the id of a volume that nothing claims on its own node, or null.</summary>
    public static ClaimedVolume? FindOriginal(StoreView view, HeldVolume unclaimed) =>
        Array.Find(ClaimedVolume.Named(view, unclaimed.Name), other => other.Identity.Id == unclaimed.Identity.Id);

    /// <summary>Whether other tasks than those of <paramref name="volume"/> have their data in a copy of this one.</summary>
    public static bool IsUsedByOthers(StoreView view, ClaimedVolume volume, HeldVolume held) =>
        Array.Exists(ClaimedVolume.Named(view, held.Name), other =>
            other.NodeId != volume.NodeId && other.Identity.Id == held.Identity.Id
        );

    /// <summary>Assigns the duty to keep the stale volume as a snapshot, as soon as that is safe.</summary>
    public static void Retire(
        WorkingTransaction transaction,
        NodeRecord node,
        ClaimedVolume original,
        IRowWriter writer
    )
    {
        // The stale volume may be all that is left, or the next primary.
        bool isOriginalSound =
            !original.IsUnconfirmed
            && original.Record?.Move is null
            && transaction.GetNode(original.NodeId) is { Status.State: NodeState.Ready }
            && ReportedVolumes.StateOf(transaction, original) == DataState.Present;
        bool isRetiring = original.Record?.FindHolder(node.Id) is { RetireAs.Length: > 0 };
        if (!isOriginalSound || isRetiring || node.Status.State != NodeState.Ready)
        {
            return;
        }

        if (transaction.FindVolume(original.NodeId, original.Name) is { Phase: VolumePhase.Removing })
        {
            return;
        }

        VolumeRecord record = VolumeGroup
            .Of(transaction, original.NodeId, original.Name)
            .RecordOf(transaction, original.Name);
        string snapshot = VolumeSnapshotNames.Dated("lost", transaction.Now.ToUtc());

        // The last failover has promised a snapshot on a machine that was removed since.
        if (record.Loss is { IsKept: false, Snapshot.Length: > 0 } loss && !transaction.GetNode(loss.NodeId).IsMember())
        {
            snapshot = loss.Snapshot;
            record = record with { Loss = loss with { NodeId = node.Id, NodeName = node.Name } };
        }

        VolumeHolder holder = record.FindHolder(node.Id) ?? new VolumeHolder(node.Id);
        string message = $"has stale data on {node.Name}, which keeps it in the snapshot {snapshot}";
        record = record.With(holder with { RetireAs = snapshot }) with
        {
            Identity = original.Identity,
            Event = new(VolumeEvent.Superseded, message, transaction.Now),
        };
        VolumeLoop.Save(transaction, record, writer);
    }

    /// <summary>Whether the node's description still lists the volume that the node is to retire.</summary>
    public static bool IsStillReported(StoreView view, VolumeRecord volume, NodeId node) =>
        view.GetNode(node)?.EntryFor(volume.Name, volume.Identity) is { Kind: HeldVolumeKind.Live };
}
