using Cluster.Control.Dispatch;
using Cluster.Model.Parsing;

namespace Cluster.Control.Supervision;

/// <summary>
/// What the leader makes of the sessions that all managers hold (<see cref="AgentSessions"/>), its own among them: which nodes
/// live, whose clock is wrong, and what a node says of itself. One owner, one thread, in whose turns all is called; on a manager
/// that does not lead it knows and does nothing.
/// </summary>
/// <param name="submit">Runs a command whose outcome nobody waits for.</param>
/// <param name="warn">Tells people.</param>
public sealed class NodeSupervisor(Action<string, Action<WorkingTransaction>> submit, Action<string> warn)
{
    /// <summary>That are marked as down by one change: their rows have room in it.</summary>
    private const int NodesAtOnce = 16;

    private NodeLiveness? _liveness;
    private ClockSkews _skews = new();

    public void LeadershipChanged(bool leads, StoreView committed, ClusterTime now)
    {
        (_liveness, _skews) = (null, new());
        if (!leads) return;
        _liveness = new NodeLiveness(PeriodOf(committed));
        _liveness.Begin(committed, now);
    }

    public void Committed(IReadOnlyList<Change> changes, ClusterTime now)
    {
        foreach (Change change in changes)
        {
            _liveness?.Note(change, now);
            if (change is { IsDeletion: true, Row: NodeRecord removed }) _skews.Forget(removed.Id);
        }
    }

    /// <summary>Several times in the shortest heartbeat period: the nodes that are silent are down.</summary>
    public void Tick(StoreView committed, ClusterTime now)
    {
        if (_liveness is null) return;
        _liveness.HeartbeatPeriod = PeriodOf(committed);
        foreach (NodeId[] silent in _liveness.Expired(now).Chunk(NodesAtOnce))
        {
            warn($"No heartbeat: {string.Join(", ", silent.Select(static node => $"node {node}"))}");
            submit("liveness", tx => MarkDown(tx, silent));
        }
    }

    /// <summary>Where much is to be written, that may be later.</summary>
    private void MarkDown(WorkingTransaction transaction, NodeId[] silent)
    {
        foreach (NodeId node in silent)
            if (_liveness?.IsSilent(node, transaction.Now) != false) NodeStatusUpdates.MarkDown(transaction, node, "heartbeat failure");
    }

    /// <summary>
    /// The sessions of one manager. Those that are named must end: their nodes were given up meanwhile, or have newer ones. Their agents
    /// begin new ones, and are ready again by that.
    /// </summary>
    public IReadOnlyList<NodeId> Take(IReadOnlyList<SessionReport> sessions, StoreView committed, ClusterTime now)
    {
        if (_liveness is null) return [];
        foreach (SessionReport session in sessions)
            if (session.ClockSkew is { } ahead && committed.GetNode(session.NodeId) is { } node) CompareClock(node, ahead);
        return [.. sessions.Where(session => MustEnd(session, now)).Select(session => session.NodeId)];
    }

    /// <summary>The node has a session, which counts before the row says Ready; and it is what it says it is.</summary>
    public Result<NodeRecord> Welcome(WorkingTransaction transaction, SessionReport session, NodeDescription description, string address)
    {
        MustEnd(session, transaction.Now);
        return NodeStatusUpdates.MarkReady(transaction, session.NodeId, description, address);
    }

    /// <summary>
    /// What a node says within its session. What comes from one that does not count any more may be older than what is known: it
    /// is refused, and the agent says hello anew.
    /// </summary>
    public Result<NodeRecord> TakeNews(
        WorkingTransaction transaction, SessionReport session, NodeDescription description, string address, Departure departure)
    {
        if (MustEnd(session, transaction.Now)) return Refusal.FailedPrecondition("this session does not count any more: open a new one");
        return departure switch
        {
            Departure.Left => NodeStatusUpdates.MarkLeft(transaction, session.NodeId),
            Departure.Leaving => NodeStatusUpdates.Drain(transaction, session.NodeId),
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
            warn($"The clock of node {node.Id} ({node.Spec.Name}) is {GoDuration.Format(skew.Duration())} "
                + $"{(skew > TimeSpan.Zero ? "ahead of" : "behind")} this manager's: "
                + "certificates may not count there, and times in logs mislead; let both follow the same time servers");
        }

        submit("clocks", tx => NodeStatusUpdates.SetClockSkew(tx, node.Id, skew));
    }

    private static TimeSpan PeriodOf(StoreView view) => (view.Cluster?.Spec ?? new ClusterSpec()).HeartbeatPeriod;
}
