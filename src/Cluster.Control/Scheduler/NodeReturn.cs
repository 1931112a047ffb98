using Cluster.Control.Orchestrator;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Delays scheduling after all nodes that a service may use were down, because the first node to return would get all
/// tasks. They wait for the other nodes, but only briefly: machines that lost power or the managers together mostly
/// return together.
/// </summary>
internal static class NodeReturn
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>The latest time until which tasks may wait because of this node. None if it has just joined, and was not down.</summary>
    public static ClusterTime EndOfWait(NodeRecord node) =>
        node.IsAvailable() && node.Status.Since - node.Meta.CreatedAt >= Timeout ? node.Status.Since + Timeout : default;

    /// <returns>The time from which no service waits, or null if none does.</returns>
    public static ClusterTime? EndOfAllWaits(StoreView view, ClusterTime now) =>
        view.Nodes.Any(node => EndOfWait(node) > now)
            ? view.Services.Max(service => WaitsUntil(view, service, now))
            : null;

    /// <returns>The time until which the service's tasks wait, or null if one of its nodes was up all along or none is missing.</returns>
    public static ClusterTime? WaitsUntil(StoreView view, ServiceRecord service, ClusterTime now)
    {
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        ClusterTime? until = null;
        bool isAnyAway = false;
        foreach (NodeRecord node in view.Nodes.Where(constraints.Matches))
        {
            if (node.IsAvailable())
            {
                if (EndOfWait(node) <= now) return null;
                until = ReconcileResult.Earlier(until, EndOfWait(node));
            }

            isAnyAway |= node is { Status: { State: NodeState.Down, HasLeft: false }, Spec.Availability: NodeAvailability.Active };
        }

        return isAnyAway ? until : null;
    }
}
