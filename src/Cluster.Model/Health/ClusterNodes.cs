using Cluster.Model.Placement;

namespace Cluster.Model.Health;

/// <summary>The nodes, as far as they matter to the health of services.</summary>
/// <param name="Find">Returns null for a node that was removed.</param>
/// <param name="All">Is read only for global services.</param>
public sealed record ClusterNodes(Func<NodeId, NodeRecord?> Find, IEnumerable<NodeRecord> All)
{
    /// <summary>Whether an unknown node has joined since, rather than left. The managers end the tasks of a removed one.</summary>
    private bool MayLackNew { get; init; }

    /// <summary>Takes a client's list, which was not read at the same instant as the tasks.</summary>
    public static ClusterNodes Of(IReadOnlyDictionary<NodeId, NodeRecord> nodes) =>
        new(id => nodes.GetValueOrDefault(id), nodes.Values) { MayLackNew = true };

    public bool IsUp(NodeId id) => Find(id) is { } node ? node.Status.State != NodeState.Down : MayLackNew;

    /// <summary>Returns the active nodes on which a global service belongs, including those that cannot start tasks.</summary>
    public IEnumerable<NodeRecord> EligibleFor(ServiceSpec service) =>
        Matching(service).Where(static node => node.Status.State == NodeState.Ready);

    /// <summary>Like <see cref="EligibleFor"/>, but also those that are down or have not reported yet.</summary>
    public IEnumerable<NodeRecord> Matching(ServiceSpec service)
    {
        ConstraintExpression?[] constraints =
        [
            .. service.Placement.Constraints.Select(static text =>
                ConstraintExpression.TryParse(text, out ConstraintExpression? parsed) ? parsed : null
            ),
        ];
        return All.Where(static node => node.Spec.Availability == NodeAvailability.Active)
            .Where(node => service.Placement.Platforms.Suit(node.Description))
            .Where(node => constraints.All(constraint => constraint?.Matches(node) == true));
    }
}
