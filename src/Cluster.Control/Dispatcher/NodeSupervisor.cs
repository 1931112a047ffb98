using Cluster.Model.Parsing;

namespace Cluster.Control.Dispatcher;

/// <summary>
/// Processes, on the leader, the sessions of all managers including its own (<see cref="AgentSessions"/>): node
/// liveness, clock skew and node descriptions. One owner calls every member on the event loop. On a manager that does
/// not lead, it has no state and does nothing.
/// </summary>
/// <param name="submit">Runs a command without waiting for its outcome.</param>
/// <param name="warn">Reports a warning to the operator.</param>
public sealed class NodeSupervisor(Action<string, Action<WorkingTransaction>> submit, Action<string> warn)
{
    /// <summary>The number of nodes that one change marks as down; that many records fit into it.</summary>
    private const int NodesAtOnce = 16;

    private NodeHeartbeats? _liveness;
    private EvictionBrake _brake = new();
    private ClockSkews _skews = new();
    private Volumes.MissingDataMonitor _missingData = new();

    /// <summary>
    /// What this leadership has heard of volumes. Commands run only on a leader, so they may always use it.
    /// </summary>
    public Volumes.VolumeSupervisor Volumes { get; private set; } = new();

    /// <summary>Returns the nodes that answer the path probes of this manager's own node.</summary>
    public Func<IEnumerable<NodeId>> ListAnsweringNodes { get; init; } = static () => [];

    public void LeadershipChanged(bool leads, StoreView committed, ClusterTime now)
    {
        (_liveness, _skews, Volumes) = (null, new(), new(now));
        _missingData = new();
        _brake = new();
        if (!leads) return;
        _liveness = new NodeHeartbeats(PeriodOf(committed));
        _liveness.Begin(committed, now);
    }

    public void Committed(IReadOnlyList<Change> changes, ClusterTime now)
    {
        foreach (Change change in changes)
        {
            _liveness?.Note(change, now);
            if (change is { IsDeletion: true, Row: NodeRecord removed }) _skews.Forget(removed.Id);
            if (change is { IsDeletion: true, Row: VolumeRecord gone }) Volumes.Forget(gone.Id);
        }
    }

    /// <summary>Marks silent nodes as late or down, and data as missing. Must be called several times in each heartbeat period.</summary>
    public void Tick(StoreView committed, ClusterTime now)
    {
        if (_liveness is null) return;
        _liveness.HeartbeatPeriod = PeriodOf(committed);
        IReadOnlyList<NodeId> expired = _liveness.Expired(now);
        if (expired.Count > 0)
        {
            _brake.Measure(committed, _liveness, now);
            if (_brake.IsOn) warn("Most nodes are silent, so their tasks are replaced one node at a time");
        }

        HashSet<NodeId> answering = expired.Count > 0 ? [.. ListAnsweringNodes()] : [];
        foreach (NodeId[] silent in expired.Chunk(NodesAtOnce))
        {
            string names = string.Join(", ", silent.Select(node => committed.GetNode(node)?.Name ?? node.ToString()));
            warn($"These nodes sent no heartbeat, and are marked as down: {names}");
            submit("liveness", tx => MarkDown(tx, silent, answering));
        }

        foreach (NodeId[] nodes in committed.Nodes.Where(node => IsLate(committed, node, now) != node.Status.IsLate)
            .Select(static node => node.Id).Chunk(NodesAtOnce))
            submit("liveness", tx => MarkLate(tx, nodes));

        if (_missingData.Scan(committed, now) is { Length: > 0 } claims)
            submit("volumes", tx => Control.Volumes.MissingDataMonitor.Mark(tx, claims));
    }

    /// <summary>Only nodes with members are marked, which spares an overloaded leader a write for each node.</summary>
    private bool IsLate(StoreView view, NodeRecord node, ClusterTime now)
    {
        if (_liveness is null || node.Status.State != NodeState.Ready) return false;
        bool isLate = _liveness.IsLate(node.Id, now);
        return node.Status.IsLate ? isLate || !_liveness.WasHeard(node.Id) : isLate && new Members.NodeMembers(view, node).AreAny;
    }

    private void MarkLate(WorkingTransaction transaction, NodeId[] nodes)
    {
        foreach (NodeRecord node in nodes.Select(transaction.GetNode).OfType<NodeRecord>())
            NodeStatusUpdates.SetLate(transaction, node.Id, IsLate(transaction, node, transaction.Now));
    }

    /// <summary>Under heavy write load this may run late, so it checks liveness again.</summary>
    private void MarkDown(WorkingTransaction transaction, NodeId[] silent, HashSet<NodeId> answering)
    {
        foreach (NodeId node in silent)
        {
            if (_liveness?.IsSilent(node, transaction.Now) == false) continue;
            NodeStatusUpdates.MarkDown(transaction, node, "heartbeat failure", _brake.TakeTurn(transaction.Now, answering.Contains(node)));
        }
    }

    /// <summary>
    /// Processes the session reports of one manager. Returns the nodes whose sessions must end, because the node was
    /// marked as down or has a newer session. Their agents open new sessions, which marks them as ready again.
    /// </summary>
    public IReadOnlyList<NodeId> Take(IReadOnlyList<SessionReport> sessions, StoreView committed, ClusterTime now)
    {
        if (_liveness is null) return [];
        foreach (SessionReport session in sessions)
            if (session.ClockSkew is { } ahead && committed.GetNode(session.NodeId) is { } node) CompareClock(node, ahead);
        return [.. sessions.Where(session => MustEnd(session, now)).Select(session => session.NodeId)];
    }

    /// <summary>
    /// Registers the node's session, which counts even before the record says Ready, and stores the node's description.
    /// </summary>
    public Result<NodeRecord> Welcome(WorkingTransaction transaction, SessionReport session, NodeDescription description, string address)
    {
        // First, so that the attempts of a refused node do not count as heartbeats.
        if (Encryption.EncryptionChecks.CheckAgent(transaction, description) is { } tooOld) return tooOld;
        if (Encryption.EncryptionRecovery.Keep(transaction, session.NodeId, description, warn) is { } tooEarly) return tooEarly;
        MustEnd(session, transaction.Now);
        return NodeStatusUpdates.MarkReady(transaction, session.NodeId, description, address);
    }

    /// <summary>
    /// Applies an update that a node sends within its session. An update from a superseded session may be stale, so it
    /// is rejected and the agent opens a new session.
    /// </summary>
    public Result<NodeRecord> UpdateNode(
        WorkingTransaction transaction, SessionReport session, NodeDescription description, string address, LeaveState departure)
    {
        if (MustEnd(session, transaction.Now)) return ClusterError.FailedPrecondition("this session is no longer valid: open a new one");
        return departure switch
        {
            LeaveState.Left => NodeStatusUpdates.MarkLeft(transaction, session.NodeId),
            LeaveState.Leaving => NodeStatusUpdates.MarkLeaving(transaction, session.NodeId, description, address),
            _ => NodeStatusUpdates.MarkReady(transaction, session.NodeId, description, address),
        };
    }

    private bool MustEnd(SessionReport session, ClusterTime now) =>
        _liveness is not null && _liveness.Heard(session.NodeId, session.Epoch, session.HeartbeatPeriod, now + -session.HeartbeatAge);

    private void CompareClock(NodeRecord node, TimeSpan ahead)
    {
        if (_skews.Heard(node.Id, ahead, node.Status.ClockSkew) is not { } skew) return;
        if (skew.Duration() >= ClockSkews.Alarming)
        {
            warn($"The clock of node {node.Name} is {GoDuration.Format(skew.Duration())} "
                + $"{(skew > TimeSpan.Zero ? "ahead of" : "behind")} this manager's: "
                + "certificates may be refused, and log timestamps are wrong; use the same time servers for both");
        }

        submit("clocks", tx => NodeStatusUpdates.SetClockSkew(tx, node.Id, skew));
    }

    private static TimeSpan PeriodOf(StoreView view) => (view.Cluster?.Spec ?? new ClusterSpec()).HeartbeatPeriod;
}
