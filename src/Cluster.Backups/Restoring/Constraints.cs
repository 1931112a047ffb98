using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.Specs;

namespace Cluster.Backups.Restoring;

/// <summary>Checks placement constraints against new nodes, and replaces the old nodes that they name. Pure.</summary>
internal static class Constraints
{
    private const string HostKey = "node.hostname";
    private const string IdKey = "node.id";

    /// <summary>Returns the constraints that the node does not meet.</summary>
    public static IEnumerable<string> UnmetOn(NodeRecord node, IEnumerable<string> constraints) =>
        constraints.Where(text =>
            ConstraintExpression.TryParse(text, out ConstraintExpression? expression) && !expression.Matches(node)
        );

    /// <summary>Returns the constraints with the successors in place of the old nodes that they name.</summary>
    public static ValueList<string> Rewrite(ValueList<string> constraints, IReadOnlyList<Succession> successions) =>
        constraints.Select(text => Rewrite(text, successions)).Distinct().ToValueList();

    private static string Rewrite(string text, IReadOnlyList<Succession> successions)
    {
        if (!ConstraintExpression.TryParse(text, out ConstraintExpression? expression))
        {
            return text;
        }

        string[] values =
        [
            .. expression.Values.Select(value => FindSuccessor(expression, value, successions) ?? value),
        ];
        if (values.SequenceEqual(expression.Values))
        {
            return text;
        }

        // New nodes are named rather than identified, because a dry run does not know their ids.
        string sign = char.IsAsciiLetter(expression.Operator[0]) ? $" {expression.Operator} " : expression.Operator;
        return $"{HostKey}{sign}{string.Join(',', values.Distinct())}";
    }

    private static string? FindSuccessor(
        ConstraintExpression expression,
        string value,
        IReadOnlyList<Succession> successions
    )
    {
        if (expression.Key is not (HostKey or IdKey))
        {
            return null;
        }

        Succession? named = successions.FirstOrDefault(succession =>
            value.Equals(expression.ValueOn(succession.Old), StringComparison.OrdinalIgnoreCase)
        );

        // To exclude a node that replaces several old ones would also exclude those on which the service could run.
        bool isShared = successions.Count(succession => succession.Successor == named?.Successor) > 1;
        return isShared && !expression.IsPositive ? null : named?.Successor;
    }
}
