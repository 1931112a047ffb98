namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// Produces the assignment updates for one agent within one session. Each update is the difference between the agent's
/// set and the newest state, so nothing is queued per change. The single owner calls it when the agent can take more.
/// </summary>
public sealed class AssignmentFeed(NodeId node)
{
    /// <summary>The set that the agent was last brought to. Null if the agent's set is unknown.</summary>
    private AssignmentSet? _held;

    /// <param name="newest">The current state.</param>
    /// <param name="digest">The digest that the agent reports for its set; 0 if it has nothing or wants
    /// everything.</param>
    /// <returns>Null if the agent has a different set and must send its inventory.</returns>
    public AssignmentDelta? Begin(ClusterAssignments newest, UInt128 digest)
    {
        AssignmentSet current = newest.Of(node);
        if (digest != UInt128.Zero && digest != current.Digest) return null;
        _held = current;
        return digest == UInt128.Zero ? AssignmentDelta.Complete(current) : AssignmentDelta.Between(current, current);
    }

    public AssignmentDelta Answer(IEnumerable<(AssignmentKey Key, UInt128 Digest)> inventory, ClusterAssignments newest) =>
        AssignmentDelta.FromInventory(inventory, _held = newest.Of(node));

    /// <summary>Returns null if there is nothing to send.</summary>
    public AssignmentDelta? Next(ClusterAssignments newest)
    {
        if (_held is not { } held) return null;
        _held = newest.Of(node, held);
        AssignmentDelta delta = AssignmentDelta.Between(held, _held);
        return delta.IsEmpty && _held.Position.Incarnation == held.Position.Incarnation ? null : delta;
    }
}

/// <summary>
/// All assignments of one node at one version: its own items, and those that it shares with other nodes.
/// </summary>
public sealed class AssignmentSet
{
    internal AssignmentSet(AgentPosition position, NodeItems own, EndpointSet overlays, EndpointSet clusterWide)
    {
        Position = position;
        Own = own;
        Overlays = overlays;
        ClusterWide = clusterWide;
    }

    public AgentPosition Position { get; }

    /// <summary>The digest of the whole set; 0 if it is empty.</summary>
    public UInt128 Digest => unchecked(Own.Items.Digest + Overlays.Digest + ClusterWide.Digest);

    public IEnumerable<AssignmentItem> Items => Own.Items.Items.Concat(Overlays.Items).Concat(ClusterWide.Items);

    /// <summary>Ordered by id.</summary>
    public IEnumerable<TaskAssignment> Tasks => Own.Items.Items.Select(static item => item.Content).OfType<TaskAssignment>();

    internal NodeItems Own { get; }

    internal EndpointSet Overlays { get; }

    internal EndpointSet ClusterWide { get; }
}

/// <summary>The difference between the assignments that an agent has and those that it should have.</summary>
/// <param name="Position">The agent's position after applying the delta.</param>
/// <param name="IsComplete">Whether the agent must drop everything that is not in <paramref name="Put"/>.</param>
/// <param name="Put">New or changed items.</param>
/// <param name="Removed">The items to drop.</param>
/// <param name="Digest">The digest of the resulting set.</param>
public sealed record AssignmentDelta(
    AgentPosition Position, bool IsComplete, IReadOnlyList<AssignmentItem> Put, IReadOnlyList<AssignmentKey> Removed, UInt128 Digest)
{
    public bool IsEmpty => !IsComplete && Put.Count == 0 && Removed.Count == 0;

    public static AssignmentDelta Complete(AssignmentSet current) => new(current.Position, true, [.. current.Items], [], current.Digest);

    /// <summary>Computes the delta from the set that was sent last.</summary>
    public static AssignmentDelta Between(AssignmentSet held, AssignmentSet current)
    {
        ItemDifference own = new();
        own.Add(held.Own.Items, current.Own.Items);

        // A service that gains or loses its published ports is removed from one part and put into the other. Agents remove first.
        ItemDifference overlays = current.Overlays.Since(held.Overlays);
        ItemDifference clusterWide = current.ClusterWide.Since(held.ClusterWide);
        return new(
            current.Position, false, [.. own.Put, .. overlays.Put, .. clusterWide.Put],
            [.. own.Removed, .. overlays.Removed, .. clusterWide.Removed], current.Digest);
    }

    /// <summary>Computes the delta from the agent's inventory, which may be in any order.</summary>
    public static AssignmentDelta FromInventory(IEnumerable<(AssignmentKey Key, UInt128 Digest)> held, AssignmentSet current)
    {
        Dictionary<AssignmentKey, UInt128> left = [];
        foreach ((AssignmentKey key, UInt128 digest) in held) left[key] = digest;
        List<AssignmentItem> put = [];
        foreach (AssignmentItem item in current.Items)
        {
            if (!left.Remove(item.Key, out UInt128 digest) || digest != item.Digest) put.Add(item);
        }

        return new(current.Position, false, put, [.. left.Keys.Order()], current.Digest);
    }
}
