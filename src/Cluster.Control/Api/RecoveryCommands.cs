using Cluster.Control.Allocator;
using Cluster.Control.Backups;
using Cluster.Control.Volumes;

namespace Cluster.Control.Api;

/// <summary>
/// The first change of a cluster that is recovered with a single manager, from its own log or from a backup.
/// </summary>
public static class RecoveryCommands
{
    /// <summary>
    /// Makes one node the only manager. The other managers become workers: their Raft group no longer exists, and they
    /// drop their membership when they learn of this. A restored machine becomes a new node with its former name.
    /// </summary>
    public static void KeepOneManager(WorkingTransaction transaction, NodeRecord survivor)
    {
        RestoredRun.Complete(transaction);
        StackOperations.StackLocks.SuspendAfterRestore(transaction);
        bool isFromBackup = transaction.GetNode(survivor.Id) is null;
        if (isFromBackup) Git.GitSourceCommands.PauseAfterRestore(transaction);
        if (isFromBackup) Alerts.ReceiverCommands.PauseAfterRestore(transaction);
        if (isFromBackup) Clones.CloneCleanup.RemoveAfterRestore(transaction);
        foreach (NodeRecord node in transaction.Nodes.ToList())
        {
            if (node.Id != survivor.Id && (node.Manager is not null || node.Spec.Role == NodeRole.Manager))
            {
                transaction.Put(node with { Spec = node.Spec with { Role = NodeRole.Worker }, Manager = null });
            }
        }

        // A restored machine keeps the labels of its name, or constraints would keep services from their data.
        if (transaction.FindNodeByName(survivor.Spec.Name) is { } former && former.Id != survivor.Id)
            survivor = survivor with { Spec = survivor.Spec with { Labels = former.Spec.Labels } };
        NodeId replaced = transaction.FindNodeByName(survivor.Spec.Name) is { } before && before.Id != survivor.Id ? before.Id : default;
        if (!replaced.IsNone) TakeOver(transaction, replaced, survivor);
        NodeNames.Vacate(transaction, survivor.Spec.Name);
        NodeInventory inventory = survivor.Description.Inventory.StorableAt(transaction.Cluster?.FeatureLevel ?? FeatureLevels.First);
        survivor = survivor with { Description = survivor.Description with { Inventory = inventory } };
        transaction.Put(survivor with { Spec = survivor.Spec with { Role = NodeRole.Manager } });
        VolumeRecovery.Begin(transaction, survivor, replaced);
    }

    /// <summary>
    /// Treats a machine with the name and volumes of a former node as that node, which has since left the cluster. None
    /// of its tasks still runs, and nothing needs to wait for the former node unless volumes are missing.
    /// </summary>
    private static void TakeOver(WorkingTransaction transaction, NodeId before, NodeRecord survivor)
    {
        if (!transaction.VolumeClaimsOfNode(before).Any(IsHere)) return;
        VolumeClaims.MoveNode(transaction, before, survivor.Id, IsHere);
        foreach (VolumeRecord volume in transaction.VolumesOfNode(before).Where(one => survivor.Description.Inventory.Has(one.Name)).ToList())
            transaction.Put(volume with { NodeId = survivor.Id });
        foreach (TaskRecord task in transaction.TasksOfNode(before).Where(static task => task.IsLive()).ToList())
        {
            TaskClaims.Release(transaction, task, new TransactionWriter(transaction));
            transaction.Put(task.ToOrphan("its node was restored from a backup", transaction.Now));
        }

        if (!transaction.VolumeClaimsOfNode(before).Any() && NodeCommands.Remove(transaction, before, force: true) is { Error: { } error })
            throw new InvariantException(error.Message);

        bool IsHere(VolumeClaim claim) => survivor.Description.Inventory.Has(claim.Key.Volume);
    }
}
