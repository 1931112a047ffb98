namespace Cluster.Model.Placement;

/// <summary>A node that constraints may name, and the name of the node that replaces it.</summary>
/// <param name="OldId">Empty if the entry is only another name for a node that has its own entry.</param>
/// <param name="OldName">Empty if constraints with that name stay as they are.</param>
/// <param name="Successor">The name of the new node.</param>
public sealed record NodeReplacement(string OldId, string OldName, string Successor);

/// <summary>Replaces the nodes that placement constraints name. Pure.</summary>
public static class ConstraintRewrite
{
    private const string HostKey = "node.hostname";
    private const string IdKey = "node.id";

    public static ValueList<string> Apply(ValueList<string> constraints, IReadOnlyList<NodeReplacement> replacements) =>
        constraints.Select(text => Apply(text, replacements)).Distinct().ToValueList();

    private static string Apply(string text, IReadOnlyList<NodeReplacement> replacements)
    {
        if (!ConstraintExpression.TryParse(text, out ConstraintExpression? expression))
        {
            return text;
        }

        string[] values =
        [
            .. expression.Values.Select(value => FindSuccessor(expression, value, replacements) ?? value),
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
        IReadOnlyList<NodeReplacement> replacements
    )
    {
        if (expression.Key is not (HostKey or IdKey))
        {
            return null;
        }

        NodeReplacement? named = replacements.FirstOrDefault(one =>
            value.Equals(expression.Key == IdKey ? one.OldId : one.OldName, StringComparison.OrdinalIgnoreCase)
        );

        // To exclude a node that replaces several old ones would also exclude those on which the service could run.
        bool isShared = replacements.Count(one => one.OldId.Length > 0 && one.Successor == named?.Successor) > 1;
        return isShared && !expression.IsPositive ? null : named?.Successor;
    }
}
