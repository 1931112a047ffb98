namespace Cluster.Control.Scheduling;

/// <summary>
/// Spreading over nodes, and over label values first: a tree of branches, one level for each label. On each level the branch with the fewest tasks
/// of the service is taken among those that still have a node to offer; nodes without the label are a branch of their own (as in Swarm).
/// Best effort: a branch that is full does not hold up the others.
/// </summary>
internal sealed class SpreadCandidates : ICandidateSource
{
    private readonly Branch _root = new(null);

    /// <summary>Of the node that was taken last.</summary>
    private Branch _leaf;

    /// <param name="load">Knows the nodes.</param>
    /// <param name="branches">Where they are.</param>
    /// <param name="ranking">For this service.</param>
    /// <param name="near">The only nodes that count, when the service is to be near others; null: all.</param>
    /// <param name="fits">Asked for nodes that have nothing of the service.</param>
    public SpreadCandidates(
        ClusterLoad load, NodeBranches branches, CandidateRanking ranking, IEnumerable<NodeId>? near, Func<NodeLoad, bool> fits)
    {
        _leaf = _root;
        foreach (NodeBranch branch in branches.All) LeafOf(branch).Nodes = new NodeQueue(near is null ? branch.Nodes : null, ranking, fits);
        foreach (NodeId id in ranking.NodesWithShare)
        {
            if (branches.Find(id) is not { } branch) continue;
            Branch leaf = LeafOf(branch);
            leaf.Count(ranking.ActiveOn(id));
            leaf.Nodes!.Add(load.Find(id)!);
        }

        if (near is null) return;
        foreach (NodeId id in near)
            if (!ranking.HasShare(id) && branches.Find(id) is { } branch) LeafOf(branch).Nodes!.Add(load.Find(id)!);
    }

    public bool TryTake(out NodeLoad node)
    {
        _leaf = _root;
        while (_leaf.Nodes is null)
        {
            // Sorted by label value, so that the first of equals is always the same.
            Branch? best = null;
            foreach (Branch child in _leaf.Children.Values)
            {
                if ((best is null || child.Active < best.Active) && child.HasNodes()) best = child;
            }

            if (best is null) break;
            _leaf = best;
        }

        node = null!;
        return _leaf.Nodes?.TryTake(out node) == true;
    }

    public void Return(NodeLoad node)
    {
        _leaf.Count(1);
        _leaf.Nodes!.Add(node);
    }

    private Branch LeafOf(NodeBranch branch) => branch.Values.Aggregate(_root, static (parent, value) => parent.Child(value));

    private sealed class Branch(Branch? parent)
    {
        public SortedList<string, Branch> Children { get; } = new(StringComparer.Ordinal);

        /// <summary>Of a leaf; null: the branch has children.</summary>
        public NodeQueue? Nodes { get; set; }

        /// <summary>Tasks of the service on the branch's nodes.</summary>
        public int Active { get; private set; }

        public Branch Child(string value) => Children.TryGetValue(value, out Branch? child) ? child : Children[value] = new Branch(this);

        public void Count(int tasks)
        {
            for (Branch? branch = this; branch is not null; branch = branch.Parent) branch.Active += tasks;
        }

        /// <summary>Whether one of them can still be taken.</summary>
        public bool HasNodes()
        {
            if (Nodes is not null) return !Nodes.IsEmpty;
            foreach (Branch child in Children.Values)
                if (child.HasNodes()) return true;
            return false;
        }

        private Branch? Parent { get; } = parent;
    }
}
