namespace Cluster.Control.Scheduler;

/// <summary>
/// The available nodes that meet a set of constraints, grouped by their values for a list of label keys. It is a cache
/// that <see cref="NodeSet"/> maintains. Without keys there is one branch.
/// </summary>
internal sealed class NodesByLabel(PlacementConstraints constraints, ValueList<string> keys)
{
    private const string NodeLabel = "node.labels.", EngineLabel = "engine.labels.";

    /// <summary>Keyed by the label values, joined with a character that cannot occur in them.</summary>
    private readonly SortedDictionary<string, LabelBranch> _branches = new(StringComparer.Ordinal);
    private readonly Dictionary<NodeId, LabelBranch> _branchOf = [];

    public IEnumerable<LabelBranch> All => _branches.Values;

    /// <summary>Returns null if the node is unavailable or does not meet the constraints.</summary>
    public LabelBranch? Find(NodeId node) => _branchOf.TryGetValue(node, out LabelBranch? branch) ? branch : null;

    public void Add(NodeInfo node)
    {
        if (!node.Meets(constraints)) return;
        string[] values = [.. keys.Select(key => ValueOf(node.Node!, key))];
        string name = string.Join('\0', values);
        if (!_branches.TryGetValue(name, out LabelBranch? branch)) _branches[name] = branch = new LabelBranch(name, values);
        branch.Nodes.Add(node);
        _branchOf[node.Id] = branch;
    }

    public void Remove(NodeInfo node)
    {
        if (!_branchOf.Remove(node.Id, out LabelBranch? branch)) return;
        branch.Nodes.Remove(node);
        if (branch.Nodes.Count == 0) _branches.Remove(branch.Name);
    }

    /// <summary>
    /// Takes the node out before its task count, by which a branch is sorted, changes. It is put back into the same
    /// branch afterwards.
    /// </summary>
    public void Lift(NodeInfo node) => Find(node.Id)?.Nodes.Remove(node);

    public void PutBack(NodeInfo node) => Find(node.Id)?.Nodes.Add(node);

    private static string ValueOf(NodeRecord node, string key) =>
        key.StartsWith(NodeLabel, StringComparison.OrdinalIgnoreCase) ? node.Spec.Labels.Get(key[NodeLabel.Length..]) ?? ""
        : key.StartsWith(EngineLabel, StringComparison.OrdinalIgnoreCase) ? node.Description.EngineLabels.Get(key[EngineLabel.Length..]) ?? ""
        : "";
}

/// <param name="Name">The branch's unique name.</param>
/// <param name="Values">One value for each key; empty if the branch's nodes lack the label.</param>
internal sealed record LabelBranch(string Name, IReadOnlyList<string> Values)
{
    public SortedSet<NodeInfo> Nodes { get; } = new(NodeInfo.Order);
}
