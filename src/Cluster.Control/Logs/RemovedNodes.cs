using Cluster.Model.Logs;

namespace Cluster.Control.Logs;

/// <summary>Remembers removed nodes, so that readers of logs learn why some are missing.</summary>
internal static class RemovedNodes
{
    public static void Remember(WorkingTransaction transaction, NodeRecord node)
    {
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return;
        }

        RemovedNode[] oldest =
        [
            .. transaction
                .RemovedNodes.OrderByDescending(static removed => removed.RemovedAt)
                .Skip(RemovedNode.MaxCount - 1),
        ];
        foreach (RemovedNode removed in oldest)
        {
            transaction.Delete(removed);
        }

        ClusterTime downSince = node.Status.State == NodeState.Down ? node.Status.Since : transaction.Now;
        transaction.Put(new RemovedNode(new(node.Id), node.Name, downSince, transaction.Now));
    }
}
