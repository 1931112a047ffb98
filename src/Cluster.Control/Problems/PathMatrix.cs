using Cluster.Model.Paths;

namespace Cluster.Control.Problems;

/// <summary>Chooses the part of a <see cref="PathSurvey"/> that fits on a screen.</summary>
public static class PathMatrix
{
    public const int MaxNodes = 16;

    /// <summary>The rest of the room is for their peers.</summary>
    private const int MaxWorstNodes = 4;

    /// <summary>Returns some nodes that are up, each with its paths to the others of them.</summary>
    /// <param name="survey">The reports.</param>
    /// <param name="view">Has the nodes.</param>
    /// <param name="focus">The node to begin with. None means those with the most broken paths.</param>
    public static IEnumerable<(NodeId Node, PathReport Report)> Select(PathSurvey survey, StoreView view, NodeId focus)
    {
        ILookup<NodeId, NodeId> broken = BrokenPath.PeersByNode(survey.ListBroken(view));
        NodeId[] ranked =
        [
            .. view
                .Nodes.Where(PathSurvey.IsUp)
                .OrderByDescending(node => broken[node.Id].Count())
                .ThenBy(static node => node.Name, StringComparer.Ordinal)
                .Select(static node => node.Id),
        ];
        NodeId[] first = focus.IsNone ? [.. ranked.Take(MaxWorstNodes)] : [focus];
        IEnumerable<NodeId> candidates = first
            .Concat(first.SelectMany(node => broken[node].Take(MaxNodes / first.Length)))
            .Concat(first.SelectMany(node => ReportOf(node).Paths.Select(static path => path.Peer)))
            .Concat(ranked);
        NodeId[] shown = [.. candidates.Distinct().Where(node => PathSurvey.IsUp(view.GetNode(node))).Take(MaxNodes)];
        foreach (NodeId node in shown)
        {
            PathReport report = ReportOf(node);
            yield return (node, report with { Paths = [.. report.Paths.Where(path => shown.Contains(path.Peer))] });
        }

        PathReport ReportOf(NodeId node) => survey.ReportOf(node) ?? new PathReport([], IsCutOff: false);
    }
}
