using Cluster.Model.Placement;
using Specs = Cluster.Model.Specs;

namespace Cluster.Control.Scheduler;

/// <summary>
/// The constraints of a service, parsed once. A constraint that cannot be parsed never matches, because no placement is
/// better than a wrong one.
/// </summary>
internal sealed class PlacementConstraints
{
    /// <summary>Naming more would bloat the records of all pending tasks.</summary>
    private const int MaxNamed = 3;

    private readonly ConstraintExpression?[] _expressions;

    private PlacementConstraints(ValueList<string> texts, ConstraintExpression?[] expressions)
    {
        _expressions = expressions;
        Neighbours = [.. expressions.OfType<ConstraintExpression>().Where(static expression => expression.IsAboutService)];
        OfNode = texts.Except(Neighbours.Select(static expression => expression.Text), StringComparer.Ordinal).ToValueList();
    }

    /// <summary>The constraints that depend only on the node record.</summary>
    public ValueList<string> OfNode { get; }

    /// <summary>
    /// The constraints on which services must or must not run on the same node. They apply when a task is placed and
    /// never move it later.
    /// </summary>
    public IReadOnlyList<ConstraintExpression> Neighbours { get; }

    /// <summary>Returns the constraints that the node record does not meet.</summary>
    public IEnumerable<ConstraintExpression> Unmet(NodeRecord node) =>
        _expressions.OfType<ConstraintExpression>().Where(expression => !expression.Matches(node));

    /// <summary>Returns the node constraints as the user wrote them.</summary>
    public string Describe() => string.Join(", ", OfNode.Take(MaxNamed)) + (OfNode.Count > MaxNamed ? ", …" : "");

    public static PlacementConstraints Of(Specs.Placement placement) =>
        new(
            placement.Constraints,
            [.. placement.Constraints.Select(static text => ConstraintExpression.TryParse(text, out ConstraintExpression? parsed) ? parsed : null)]);

    public bool Matches(NodeRecord node)
    {
        foreach (ConstraintExpression? expression in _expressions)
        {
            if (expression is null || !expression.Matches(node)) return false;
        }

        return true;
    }
}
