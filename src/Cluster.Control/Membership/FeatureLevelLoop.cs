using Cluster.Control.Api;

namespace Cluster.Control.Membership;

/// <summary>
/// Raises the cluster's feature level to the highest level that all managers report they can read. A manager that has
/// not reported yet holds the level back. Workers do not, since only managers read the state.
/// </summary>
internal sealed class FeatureLevelLoop : IControlLoop
{
    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change is { Table: Table.Cluster } or { Before: NodeRecord { Manager: not null } }
            or { After: NodeRecord { Manager: not null } or NodeRecord { Spec.Role: NodeRole.Manager } })
            queue.Other = true;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (!queue.Other || transaction.Cluster is not { } cluster) return ReconcileResult.Done;
        if (!context.MayStart(1)) return new(true, null, []);
        queue.Other = false;
        int common = Common(transaction, context);
        if (common > cluster.FeatureLevel) context.Put(cluster, cluster with { FeatureLevel = common });
        return ReconcileResult.Done;
    }

    /// <summary>Returns 0 if a manager has not reported its level yet.</summary>
    private static int Common(WorkingTransaction transaction, ReconcileContext context)
    {
        int common = int.MaxValue;
        int managers = 0;
        foreach (NodeRecord node in transaction.Nodes)
        {
            context.Examined(1);
            if (ManagerCommands.RoleOf(node) != NodeRole.Manager) continue;
            managers++;
            common = Math.Min(common, node.Manager?.FeatureLevel ?? 0);
        }

        return managers == 0 ? 0 : common;
    }
}
