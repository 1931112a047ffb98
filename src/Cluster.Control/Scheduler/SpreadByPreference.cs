namespace Cluster.Control.Scheduler;

/// <summary>
/// Spreads tasks over label values and then over nodes, using a tree with one level per label. On each level it takes
/// the branch with the fewest tasks of the service among those that still have a node to offer. Nodes without the label
/// form their own branch, as in Swarm. Spreading is best effort: a full branch does not block the others.
/// </summary>
internal sealed class SpreadByPreference : ICandidateSource
{
    private readonly Branch _root = new(null);

    /// <summary>The leaf of the node that was taken last.</summary>
    private Branch _leaf;

    /// <param name="load">The node set.</param>
    /// <param name="branches">The nodes grouped by label values.</param>
    /// <param name="ranking">The ranking for this service.</param>
    /// <param name="near">The only eligible nodes if the service must run next to others, or null for all.</param>
    /// <param name="fits">The filter for nodes without a share of the service.</param>
    public SpreadByPreference(
        NodeSet load, NodesByLabel branches, CandidateRanking ranking, IEnumerable<NodeId>? near, Func<NodeInfo, bool> fits)
    {
        _leaf = _root;
        foreach (LabelBranch branch in branches.All) LeafOf(branch).Nodes = new NodeQueue(near is null ? branch.Nodes : null, ranking, fits);
        foreach ((NodeId id, ServiceShare share) in ranking.Shares)
        {
            if (branches.Find(id) is not { } branch) continue;
            Branch leaf = LeafOf(branch);
            NodeInfo node = load.Find(id)!;
            Candidate rank = ranking.Rank(node, share);
            leaf.Count(rank.ActiveOfService);
            leaf.Nodes!.AddWithShare(node, rank);
        }

        OffersAll = near is null && branches.All.All(branch => LeafOf(branch).Nodes!.HasAll);
        if (near is null) return;
        foreach (NodeId id in near)
            if (!ranking.HasShare(id) && branches.Find(id) is { } branch) LeafOf(branch).Nodes!.Add(load.Find(id)!);
    }

    /// <summary>Whether it has ranked every available node already, and so never asks the filter.</summary>
    public bool OffersAll { get; }

    public bool TryTake(out NodeInfo node)
    {
        _leaf = _root;
        while (_leaf.Nodes is null)
        {
            // Children are sorted by label value, so ties are broken deterministically.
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

    public void Return(NodeInfo node)
    {
        _leaf.Count(1);
        _leaf.Nodes!.Add(node);
    }

    private Branch LeafOf(LabelBranch branch) =>
        branch.Values.Count == 0 ? _root : branch.Values.Aggregate(_root, static (parent, value) => parent.Child(value));

    private sealed class Branch(Branch? parent)
    {
        public SortedList<string, Branch> Children { get; } = new(StringComparer.Ordinal);

        /// <summary>The nodes of a leaf. Null if the branch has children.</summary>
        public NodeQueue? Nodes { get; set; }

        /// <summary>The number of the service's tasks on the branch's nodes.</summary>
        public int Active { get; private set; }

        public Branch Child(string value) => Children.TryGetValue(value, out Branch? child) ? child : Children[value] = new Branch(this);

        public void Count(int tasks)
        {
            for (Branch? branch = this; branch is not null; branch = branch.Parent) branch.Active += tasks;
        }

        /// <summary>Whether the branch still has a node to offer.</summary>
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

/// <summary>
/// A queue of nodes for the tasks of one service, best first. Nodes without a share of the service are already sorted,
/// and are checked lazily, a few at a time, because checking thousands would dominate the cost.
/// </summary>
/// <param name="ordered">Nodes sorted by <see cref="NodeInfo.Order"/>, or null to use only the nodes that are
/// added.</param>
/// <param name="ranking">The ranking for this service.</param>
/// <param name="fits">The filter for nodes without a share of the service.</param>
internal sealed class NodeQueue(SortedSet<NodeInfo>? ordered, CandidateRanking ranking, Func<NodeInfo, bool> fits)
{
    private const int FirstStep = 4, LongestStep = 64;

    private static readonly NodeInfo End = new(new NodeId(UInt128.MaxValue)) { Active = int.MaxValue, IsUnderPressure = true };

    private readonly PriorityQueue<NodeInfo, Candidate> _queue = new(Math.Min(ordered?.Count ?? 0, ranking.Shares.Count));

    /// <summary>The position at which the last scan stopped, or null at the end.</summary>
    private NodeInfo? _place = ordered is null ? null : new(default);

    /// <summary>
    /// The number of queued nodes without a share of the service. All other such nodes rank after them.
    /// </summary>
    private int _fresh;

    /// <summary>The number of nodes that the next scan looks for. It grows, because each scan must find its place in the tree.</summary>
    private int _step = FirstStep;

    /// <summary>Null once no scan is needed, because it refers to the state of a pass.</summary>
    private Func<NodeInfo, bool>? _fits = fits;

    /// <summary>Whether all ordered nodes were added with a share.</summary>
    public bool HasAll { get; private set; }

    public bool IsEmpty
    {
        get
        {
            if (_fresh == 0) Look();
            return _queue.Count == 0;
        }
    }

    public bool TryTake(out NodeInfo node)
    {
        node = null!;
        if (IsEmpty) return false;
        node = _queue.Dequeue();
        if (!ranking.HasShare(node.Id)) _fresh--;
        return true;
    }

    public void Add(NodeInfo node)
    {
        _queue.Enqueue(node, ranking.Rank(node));
        if (!ranking.HasShare(node.Id)) _fresh++;
    }

    /// <summary>Must be called before any node is taken.</summary>
    public void AddWithShare(NodeInfo node, Candidate rank)
    {
        _queue.Enqueue(node, rank);
        if (_queue.Count == ordered?.Count) (HasAll, _place, _fits) = (true, null, null); // a scan would find no other
    }

    private void Look()
    {
        if (_place is null) return;
        NodeInfo? last = null;
        foreach (NodeInfo node in ordered!.GetViewBetween(_place, End))
        {
            // Skip the last node, which is already queued or was taken and has a task now. Nodes that moved behind it
            // have a task, too.
            if (node.Id == _place.Id || ranking.HasShare(node.Id) || !_fits!(node)) continue;
            Add(node);
            if (_fresh < _step) continue;
            last = node;
            break;
        }

        _step = Math.Min(2 * _step, LongestStep);
        _place = last is null ? null : new NodeInfo(last.Id) { Active = last.Active, IsUnderPressure = last.IsUnderPressure };
    }
}
