namespace Cluster.Control.Dispatcher;

/// <summary>
/// Tracks node liveness on the leader. It holds only deadlines: a new leader gives every node at least a full timeout and writes
/// no record, so a leader change does not affect the workers. One owner calls it on one thread, and submits
/// <see cref="NodeStatusUpdates"/> for the nodes that it returns.
/// </summary>
public sealed class NodeHeartbeats(TimeSpan heartbeatPeriod)
{
    /// <summary>Whenever so many nodes have come back, a new leader gives the others a grace period: they queue for their handshakes.</summary>
    public const int ReturnsPerGracePeriod = 100;

    private readonly Dictionary<NodeId, Entry> _nodes = [];
    private readonly SortedSet<(ClusterTime At, NodeId Node)> _deadlines = [];

    /// <summary>The nodes that have not been heard since <see cref="Begin"/>.</summary>
    private readonly HashSet<NodeId> _awaited = [];

    private int _returned;
    private ClusterTime _graceEnds;

    /// <summary>The period for nodes without a session; a session reports its own.</summary>
    public TimeSpan HeartbeatPeriod { get; set; } = heartbeatPeriod;

    /// <summary>The next time to call <see cref="Expired"/>.</summary>
    public ClusterTime? NextExpiry => _deadlines.Count == 0 ? null : _deadlines.Min.At;

    /// <summary>
    /// Gives every node that is not down a full timeout from now. Called when leadership begins or speculative state
    /// was dropped.
    /// </summary>
    public void Begin(StoreView view, ClusterTime now)
    {
        _nodes.Clear();
        _deadlines.Clear();
        foreach (NodeRecord node in view.Nodes) Add(node, now);
        _awaited.Clear();
        _awaited.UnionWith(_nodes.Keys);
        (_returned, _graceEnds) = (0, now);
    }

    /// <summary>Applies changes of node records and ignores all others.</summary>
    public void Note(Change change, ClusterTime now)
    {
        if (change.Table != Table.Nodes) return;
        NodeRecord row = (NodeRecord)change.Row;
        if (change.IsDeletion || !_nodes.TryGetValue(row.Id, out Entry? entry))
        {
            Forget(row.Id);
            if (!change.IsDeletion) Add(row, now);
            return;
        }

        entry.State = row.Status.State;
        if (entry.State == NodeState.Down) SetDeadline(row.Id, entry, null);
        else if (entry.Deadline is null) SetDeadline(row.Id, entry, now + Heartbeats.TimeoutFor(HeartbeatPeriod));
    }

    /// <summary>
    /// Records a heartbeat from a session on any manager. Returns true if the session must end: either the record is
    /// not Ready, and only a new session can mark it so, or a newer session of the node was seen. The agent may have
    /// abandoned that newer session before it began (its call arrived late). The older session would then never count
    /// again, so the agent has to open another.
    /// </summary>
    public bool Heard(NodeId node, ulong epoch, TimeSpan period, ClusterTime at)
    {
        if (!_nodes.TryGetValue(node, out Entry? entry)) return false;
        if (epoch < entry.Epoch) return true;
        entry.Epoch = epoch;
        if (_awaited.Remove(node) && ++_returned % ReturnsPerGracePeriod == 0 && at + HeartbeatPeriod > _graceEnds) _graceEnds = at + HeartbeatPeriod;
        ClusterTime deadline = at + Heartbeats.TimeoutFor(period);

        // Only a newer heartbeat with a shorter period may move the deadline earlier; an old heartbeat may arrive late.
        bool counts = entry.Deadline is null || deadline > entry.Deadline || at > entry.HeardAt;
        if (at > entry.HeardAt) entry.HeardAt = at;
        if (counts) entry.AliveUntil = deadline;
        if (entry.State != NodeState.Down && counts) SetDeadline(node, entry, deadline);
        return entry.State != NodeState.Ready;
    }

    /// <summary>
    /// Returns the nodes to mark as down. A node is returned again one period later if it has not been marked.
    /// </summary>
    public IReadOnlyList<NodeId> Expired(ClusterTime now)
    {
        List<NodeId> expired = [];
        while (_deadlines.Count > 0 && _deadlines.Min.At <= now)
        {
            NodeId node = _deadlines.Min.Node;
            bool mayQueue = now < _graceEnds && _awaited.Contains(node);
            if (!mayQueue) expired.Add(node);
            SetDeadline(node, _nodes[node], mayQueue ? _graceEnds : now + HeartbeatPeriod);
        }

        return expired;
    }

    /// <summary>
    /// Whether the node is still silent. It may have come back before the change that marks it as down is made.
    /// </summary>
    public bool IsSilent(NodeId node, ClusterTime now) => !_nodes.TryGetValue(node, out Entry? entry) || entry.AliveUntil <= now;

    /// <summary>Whether the node has missed a heartbeat. Nodes that fall silent together are all late when the first one expires.</summary>
    public bool IsLate(NodeId node, ClusterTime now) => _nodes.TryGetValue(node, out Entry? entry) && now - entry.HeardAt > 1.5 * HeartbeatPeriod;

    /// <summary>Whether the node has been heard since this manager began to lead.</summary>
    public bool WasHeard(NodeId node) => !_awaited.Contains(node);

    private void Add(NodeRecord row, ClusterTime now)
    {
        Entry entry = new() { State = row.Status.State, HeardAt = now, AliveUntil = now };
        _nodes[row.Id] = entry;
        if (entry.State != NodeState.Down) SetDeadline(row.Id, entry, now + Heartbeats.TimeoutFor(HeartbeatPeriod));
    }

    private void Forget(NodeId node)
    {
        if (_nodes.Remove(node, out Entry? entry) && entry.Deadline is { } deadline) _deadlines.Remove((deadline, node));
    }

    private void SetDeadline(NodeId node, Entry entry, ClusterTime? deadline)
    {
        if (entry.Deadline is { } old) _deadlines.Remove((old, node));
        entry.Deadline = deadline;
        if (deadline is { } at) _deadlines.Add((at, node));
    }

    private sealed class Entry
    {
        public NodeState State { get; set; }

        public ulong Epoch { get; set; }

        public ClusterTime HeardAt { get; set; }

        public ClusterTime AliveUntil { get; set; }

        public ClusterTime? Deadline { get; set; }
    }
}
