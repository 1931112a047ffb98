namespace Cluster.Control.Scheduling;

/// <summary>
/// Available nodes that meet some constraints, divided by what they have under some label keys: a cache beside <see cref="ClusterLoad"/>, which
/// keeps it. Without keys there is one branch.
/// </summary>
internal sealed class NodeBranches(PlacementConstraints constraints, ValueList<string> keys)
{
    private const string NodeLabel = "node.labels.", EngineLabel = "engine.labels.";

    /// <summary>By their values, joined: values of labels have no such character.</summary>
    private readonly SortedDictionary<string, NodeBranch> _branches = new(StringComparer.Ordinal);
    private readonly Dictionary<NodeId, NodeBranch> _branchOf = [];

    public IEnumerable<NodeBranch> All => _branches.Values;

    /// <summary>Null: the node is not available, or does not meet the constraints.</summary>
    public NodeBranch? Find(NodeId node) => _branchOf.GetValueOrDefault(node);

    public void Add(NodeLoad node)
    {
        if (!node.Meets(constraints)) return;
        string[] values = [.. keys.Select(key => ValueOf(node.Node!, key))];
        string name = string.Join('\0', values);
        if (!_branches.TryGetValue(name, out NodeBranch? branch)) _branches[name] = branch = new NodeBranch(name, values);
        branch.Nodes.Add(node);
        _branchOf[node.Id] = branch;
    }

    public void Remove(NodeLoad node)
    {
        if (!_branchOf.Remove(node.Id, out NodeBranch? branch)) return;
        branch.Nodes.Remove(node);
        if (branch.Nodes.Count == 0) _branches.Remove(branch.Name);
    }

    /// <summary>Before and after its tasks are counted anew, by which the nodes of a branch are sorted. The branch stays the same.</summary>
    public void Lift(NodeLoad node) => Find(node.Id)?.Nodes.Remove(node);

    public void PutBack(NodeLoad node) => Find(node.Id)?.Nodes.Add(node);

    private static string ValueOf(NodeRecord node, string key) =>
        key.StartsWith(NodeLabel, StringComparison.OrdinalIgnoreCase) ? node.Spec.Labels.Get(key[NodeLabel.Length..]) ?? ""
        : key.StartsWith(EngineLabel, StringComparison.OrdinalIgnoreCase) ? node.Description.EngineLabels.Get(key[EngineLabel.Length..]) ?? ""
        : "";
}

/// <param name="Name">Of this branch among all.</param>
/// <param name="Values">One for each key; empty where its nodes lack the label.</param>
internal sealed record NodeBranch(string Name, IReadOnlyList<string> Values)
{
    public SortedSet<NodeLoad> Nodes { get; } = new(NodeLoad.Order);
}
