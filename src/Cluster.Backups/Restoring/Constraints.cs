using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.Specs;

namespace Cluster.Backups.Restoring;

/// <summary>Checks placement constraints against new nodes, and replaces the old nodes that they name. Pure.</summary>
internal static class Constraints
{
    /// <summary>Returns the constraints that the node does not meet.</summary>
    public static IEnumerable<string> UnmetOn(NodeRecord node, IEnumerable<string> constraints) =>
        constraints.Where(text =>
            ConstraintExpression.TryParse(text, out ConstraintExpression? expression) && !expression.Matches(node)
        );

    /// <summary>Returns the constraints with the successors in place of the old nodes that they name.</summary>
    public static ValueList<string> Rewrite(ValueList<string> constraints, IReadOnlyList<Succession> successions) =>
        ConstraintRewrite.Apply(
            constraints,
            [
                .. successions.Select(static one => new NodeReplacement(
                    $"{one.Old.Id}",
                    one.Old.Spec.Name,
                    one.Successor
                )),
            ]
        );
}
