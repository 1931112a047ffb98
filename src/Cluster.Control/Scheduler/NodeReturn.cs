using Cluster.Control.Orchestrator;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Delays scheduling after all nodes were down, because the first node to return would get all tasks. Tasks that can
/// run on any node wait for the other nodes, but only briefly: machines that lost power together mostly return
/// together.
/// </summary>
internal static class NodeReturn
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <returns>The time until which tasks wait, or null if some node was up all along or no node is missing.</returns>
    public static ClusterTime? WaitsUntil(StoreView view, ClusterTime now)
    {
        ClusterTime? first = null;
        bool isAnyAway = false;
        foreach (NodeRecord node in view.Nodes)
        {
            if (node.IsAvailable())
            {
                // A node that has just joined was not down.
                bool hasReturned = node.Status.Since - node.Meta.CreatedAt >= Timeout;
                if (!hasReturned || node.Status.Since + Timeout <= now) return null;
                first = ReconcileResult.Earlier(first, node.Status.Since);
            }

            isAnyAway |= node is { Status: { State: NodeState.Down, HasLeft: false }, Spec.Availability: NodeAvailability.Active };
        }

        return isAnyAway && first is { } back ? back + Timeout : null;
    }
}
