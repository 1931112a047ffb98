using Cluster.Model.Placement;
using Specs = Cluster.Model.Specs;

namespace Cluster.Control.Scheduling;

/// <summary>The constraints of a service, parsed once. One that cannot be parsed never matches: better no place than a wrong one.</summary>
internal sealed class PlacementConstraints
{
    private readonly ConstraintExpression?[] _expressions;

    private PlacementConstraints(ValueList<string> texts, ConstraintExpression?[] expressions)
    {
        _expressions = expressions;
        Neighbours = [.. expressions.OfType<ConstraintExpression>().Where(static expression => expression.IsAboutService)];
        OfNode = texts.Except(Neighbours.Select(static expression => expression.Text), StringComparer.Ordinal).ToValueList();
    }

    /// <summary>Those that the node's row decides.</summary>
    public ValueList<string> OfNode { get; }

    /// <summary>Which services are to run on the node too, or are not. They count when a task gets its place, and move none later.</summary>
    public IReadOnlyList<ConstraintExpression> Neighbours { get; }

    /// <summary>Those that the node's row does not meet.</summary>
    public IEnumerable<ConstraintExpression> Unmet(NodeRecord node) =>
        _expressions.OfType<ConstraintExpression>().Where(expression => !expression.Matches(node));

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
