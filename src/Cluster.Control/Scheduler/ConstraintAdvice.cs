using Cluster.Model.Placement;

namespace Cluster.Control.Scheduler;

/// <summary>Names the commands that let a service run on a node that its constraints exclude. None of them loses data.</summary>
internal static class ConstraintAdvice
{
    /// <summary>Lists constraints as their user wrote them.</summary>
    public static string Name(IEnumerable<ConstraintExpression> constraints) =>
        string.Join(" and ", constraints.Select(static one => one.Text));

    /// <summary>Returns the change of the node, if one would do, and then the change of the service.</summary>
    /// <param name="unmet">The constraints that the node does not meet; at least one.</param>
    /// <param name="node">The excluded node.</param>
    /// <param name="service">The service's name.</param>
    /// <param name="nodes">All nodes of the cluster.</param>
    public static string Of(
        IReadOnlyList<ConstraintExpression> unmet,
        NodeRecord node,
        string service,
        IEnumerable<NodeRecord> nodes
    )
    {
        string flags = string.Join(' ', unmet.Select(static one => $"--constraint-rm \"{one.Text}\""));
        string ofService = $"'cluster service update {flags} {service}'";
        string?[] ofNode = [.. unmet.Select(one => FindNodeCommand(one, node, nodes)).Distinct()];
        if (ofNode.Contains(null))
        {
            return $"run {ofService}";
        }

        return $"run {string.Join(" and ", ofNode.Select(static command => $"'{command}'"))}, or {ofService}";
    }

    /// <summary>Returns the command that adds the label for which a constraint asks, or null if it asks for none.</summary>
    public static string? FindLabelCommand(ConstraintExpression constraint, NodeRecord node)
    {
        const string Prefix = ConstraintExpression.NodeLabelPrefix;
        bool asksForLabel = constraint.Key.StartsWith(Prefix, StringComparison.Ordinal) && constraint.Operator == "==";
        return asksForLabel
            ? $"cluster node update --label-add {constraint.Key[Prefix.Length..]}={constraint.Value} {node.Name}"
            : null;
    }

    private static string? FindNodeCommand(
        ConstraintExpression constraint,
        NodeRecord node,
        IEnumerable<NodeRecord> nodes
    )
    {
        if (constraint.Key != "node.role")
        {
            return FindLabelCommand(constraint, node);
        }

        if (node.Certificate.Role == NodeRole.Worker)
        {
            return $"cluster node promote {node.Name}";
        }

        bool hasOtherManager = nodes.Any(other => other.Id != node.Id && other.Spec.Role == NodeRole.Manager);
        return hasOtherManager ? $"cluster node demote {node.Name}" : null;
    }
}
