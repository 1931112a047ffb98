using System.Globalization;
using System.Text;

namespace Cluster.Control.Orchestrator;

/// <summary>A cache of the nodes that are down, ordered by the time at which they went down.</summary>
internal sealed class DownNodes
{
    private readonly SortedSet<(ClusterTime Since, NodeId Id)> _nodes = [];

    /// <summary>The nodes, longest down first.</summary>
    public IEnumerable<(ClusterTime Since, NodeId Id)> Nodes => _nodes;

    public void Apply(NodeRecord? before, NodeRecord? after)
    {
        if (before is { Status.State: NodeState.Down }) _nodes.Remove((before.Status.Since, before.Id));
        if (after is { Status.State: NodeState.Down }) _nodes.Add((after.Status.Since, after.Id));
    }

    public void Clear() => _nodes.Clear();

    public void AppendTo(StringBuilder text)
    {
        foreach ((ClusterTime since, NodeId id) in _nodes) text.Append(CultureInfo.InvariantCulture, $"down {since} {id}\n");
    }
}
