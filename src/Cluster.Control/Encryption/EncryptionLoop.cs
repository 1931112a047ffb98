using Cluster.Model.Encryption;

namespace Cluster.Control.Encryption;

/// <summary>
/// Moves the cluster's <see cref="EncryptionStage"/> towards <see cref="ClusterSpec.EncryptsTraffic"/>, as fast as the
/// nodes report that they have followed.
/// </summary>
internal sealed class EncryptionLoop : IControlLoop
{
    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Table == Table.Cluster || (change.Table == Table.Nodes && MayUnblock(change)))
            queue.Other = true;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (!queue.Other)
            return ReconcileResult.Done;
        ClusterRecord? cluster = transaction.Cluster;
        if (cluster is null || EncryptionProgress.IsFinal(cluster.Spec.EncryptsTraffic, cluster.Encryption))
        {
            queue.Other = false;
            return ReconcileResult.Done;
        }

        if (!context.MayStart(1))
            return new(true, null, []);
        queue.Other = false;
        context.Examined(transaction.CountOf(Table.Nodes));
        EncryptionStage next = EncryptionProgress.Next(
            cluster.Spec.EncryptsTraffic,
            cluster.Encryption,
            transaction.Nodes
        );
        if (next != cluster.Encryption)
            context.Put(cluster, cluster with { Encryption = next });
        return ReconcileResult.Done;
    }

    private static bool MayUnblock(Change change)
    {
        if (change is not { Before: NodeRecord before, After: NodeRecord after })
            return change.IsDeletion;
        return before.Description.Encryption != after.Description.Encryption
            || before.Status.State != after.Status.State;
    }
}
