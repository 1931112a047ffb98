namespace Cluster.Control.Dispatcher;

/// <summary>
/// The agent sessions of one manager, leader or not. Only the newest session of each node is kept. One owner calls
/// every member on the event loop, with the machine's monotonic time. A session lives as long as heartbeats arrive; the
/// leader decides what its end means for the node (<see cref="NodeSupervisor"/>). The limits are Swarm's.
/// </summary>
public sealed partial class AgentSessions(IIdSource ids, Random random, AssignmentBatcher batcher)
{
    /// <summary>
    /// Each session's period varies by up to this fraction, so that agents do not send heartbeats in lockstep.
    /// </summary>
    private const double Jitter = 0.1;

    /// <summary>A node may open this many sessions within <see cref="OpeningWindow"/>.</summary>
    private const int MaxOpenings = 3;
    private const int MaxSessions = 20_000;
    private static readonly TimeSpan OpeningWindow = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Longer than an election, so that agents do not notice a leader's failure, and shorter than a heartbeat period.
    /// </summary>
    private static readonly TimeSpan TimeoutWithoutLeader = TimeSpan.FromSeconds(3);

    /// <summary>Without a leader, so many sessions end at once, and the others in the course of a heartbeat period.</summary>
    private const int EndedAtOnce = 100;

    private readonly SortedDictionary<NodeId, AgentSession> _sessions = [];
    private readonly SortedSet<(TimeSpan At, NodeId Node)> _deadlines = [];
    private readonly Dictionary<NodeId, Queue<TimeSpan>> _openings = [];
    private readonly SortedSet<NodeId> _unreported = [];
    private ulong _reportedTerm;
    private TimeSpan _heartbeatPeriod;
    private TimeSpan _leaderSeenAt;
    private bool _hadLeader;
    private int _endedWithoutLeader;

    public int Count => _sessions.Count;

    /// <summary>How often <see cref="Tick"/> must be called.</summary>
    public TimeSpan TickPeriod => TimeSpan.FromSeconds(Math.Clamp(_heartbeatPeriod.TotalSeconds / 5, 0.1, 1));

    /// <summary>Returns the node's session if its agent has been welcomed.</summary>
    public AgentSession? Find(NodeId node) => _sessions.GetValueOrDefault(node) is { IsWelcome: true } session ? session : null;

    /// <param name="node">The id from the caller's certificate.</param>
    /// <param name="agent">The position that the agent has applied.</param>
    /// <param name="stream">The stream to the agent.</param>
    /// <param name="committed">The state that this manager has applied.</param>
    /// <param name="hasLeader">Whether this manager is in contact with a leader.</param>
    /// <param name="time">The cluster time, by which managers order the sessions of a node.</param>
    /// <param name="now">The machine's monotonic time.</param>
    public SessionAnswer Open(
        NodeId node, AgentPosition agent, IAgentStream stream, StoreView committed, bool hasLeader, ClusterTime time, TimeSpan now)
    {
        if (!hasLeader || committed.Cluster is null) return Busy("this manager cannot reach a leader at the moment: try another one");
        if (agent.IsAheadOf(new(committed.Incarnation, committed.Version)))
        {
            return new(
                SessionDecision.Behind,
                null,
                $"this manager is at version {committed.Version}, the node has seen {agent.Version}; try another manager");
        }

        AgentSession? older = _sessions.GetValueOrDefault(node);
        if (older is null && _sessions.Count >= MaxSessions) return Busy($"this manager already serves {_sessions.Count} nodes; try another one");
        if (!MayOpen(node, now)) return Busy($"node {node} opens sessions too often; try again in {OpeningWindow.TotalSeconds:0} s");
        if (older is not null) End(older);
        FollowPeriod(committed);
        AgentSession session =
            new(node, Base36.Format(ids.Next()), Math.Max((ulong)time.Ticks, (older?.Epoch ?? 0) + 1), stream) { HeartbeatPeriod = Jittered() };
        _sessions[node] = session;
        Plan(session, now, session.HeartbeatPeriod);
        return new(SessionDecision.Granted, session, "");
    }

    /// <summary>Counts any message as a heartbeat. If the session is already over, closes its stream.</summary>
    public void Heard(AgentSession session, TimeSpan? clockSkew, TimeSpan now)
    {
        if (!IsPresent(session))
        {
            session.Stream.End();
            return;
        }

        session.ClockSkew = clockSkew ?? session.ClockSkew;
        Plan(session, now, session.HeartbeatPeriod);
    }

    /// <summary>
    /// Ends the reported sessions that the leader no longer accepts. A session that was opened since the report
    /// continues.
    /// </summary>
    public void End(IEnumerable<SessionReport> told, IReadOnlyCollection<NodeId> over)
    {
        foreach (SessionReport report in told.Where(report => over.Contains(report.NodeId)))
        {
            if (Find(report.NodeId) is { } session && session.Epoch == report.Epoch) End(session);
        }
    }

    /// <summary>
    /// Ends a session; also called when its stream has closed. Ending an older session does not affect its successor.
    /// </summary>
    public void End(AgentSession session)
    {
        if (IsPresent(session))
        {
            _deadlines.Remove((session.Deadline, session.NodeId));
            _sessions.Remove(session.NodeId);
        }

        session.Stream.End();
    }

    /// <summary>
    /// Ends sessions that have timed out. Ends all sessions after some time without a leader, so that their agents move
    /// to better-informed managers. Returns the number ended for each reason.
    /// </summary>
    public (int Silent, int Leaderless) Tick(StoreView committed, bool hasLeader, TimeSpan now)
    {
        FollowPeriod(committed);
        int silent = 0;
        for (; _deadlines.Count > 0 && _deadlines.Min.At <= now; silent++) End(_sessions[_deadlines.Min.Node]);
        if (hasLeader) (_leaderSeenAt, _endedWithoutLeader) = (now, 0);
        else if (_hadLeader && _leaderSeenAt < now - TickPeriod) _leaderSeenAt = now - TickPeriod; // ticks can be late
        _hadLeader = hasLeader;
        TimeSpan overdue = now - _leaderSeenAt - TimeoutWithoutLeader;
        return (silent, overdue < TimeSpan.Zero || Count == 0 ? 0 : EndSome(overdue / _heartbeatPeriod));
    }

    /// <summary>
    /// Returns the welcomed sessions that were heard since the last report, ordered by node id. The leader learns of
    /// the other sessions when they begin.
    /// </summary>
    /// <param name="now">The machine's monotonic time.</param>
    /// <param name="term">Raft's term. A new leader is told of all sessions.</param>
    public IReadOnlyList<SessionReport> TakeReport(TimeSpan now, ulong term)
    {
        if (term != _reportedTerm) ReportLost();
        _reportedTerm = term;
        List<SessionReport> reports = [];
        foreach (NodeId node in _unreported)
        {
            if (Find(node) is not { } session) continue;
            reports.Add(session.Report(now));
            session.ClockSkew = null; // one late heartbeat must not count as several
        }

        _unreported.Clear();
        return reports;
    }

    /// <summary>Makes the next report name all sessions.</summary>
    public void ReportLost() => _unreported.UnionWith(_sessions.Keys);

    private bool IsPresent(AgentSession session) => _sessions.GetValueOrDefault(session.NodeId) == session;

    /// <summary>A slow election on busy managers must not cost them the handshakes of all their agents.</summary>
    /// <param name="share">The part of the sessions that should be over by now.</param>
    private int EndSome(double share)
    {
        int due = EndedAtOnce + (int)(Math.Min(share, 1) * (Count + _endedWithoutLeader));
        AgentSession[] ending = [.. _sessions.Values.Take(due - _endedWithoutLeader)];
        foreach (AgentSession session in ending) End(session);
        _endedWithoutLeader += ending.Length;
        return ending.Length;
    }

    /// <summary>
    /// Switches open sessions to a changed heartbeat period. The longer of the two periods applies until the next
    /// heartbeat.
    /// </summary>
    private void FollowPeriod(StoreView committed)
    {
        if (committed.Cluster is not { } cluster || cluster.Spec.HeartbeatPeriod == _heartbeatPeriod) return;
        _heartbeatPeriod = cluster.Spec.HeartbeatPeriod;
        foreach (AgentSession session in _sessions.Values)
        {
            session.HeartbeatPeriod = Jittered();
            Plan(session, session.Heard, session.Timeout > session.HeartbeatPeriod ? session.Timeout : session.HeartbeatPeriod);
            if (session.IsWelcome) session.Stream.ChangePeriod(session.HeartbeatPeriod);
        }
    }

    private TimeSpan Jittered() => _heartbeatPeriod * (1 + (Jitter * ((2 * random.NextDouble()) - 1)));

    private void Plan(AgentSession session, TimeSpan heard, TimeSpan timeout)
    {
        _deadlines.Remove((session.Deadline, session.NodeId));
        (session.Heard, session.Timeout) = (heard, timeout);
        _deadlines.Add((session.Deadline, session.NodeId));
        _unreported.Add(session.NodeId);
    }

    private bool MayOpen(NodeId node, TimeSpan now)
    {
        // Clears the table when it grows too large, so that nodes that are long gone do not accumulate.
        if (_openings.Count > 2 * MaxSessions) _openings.Clear();
        if (!_openings.TryGetValue(node, out Queue<TimeSpan>? times)) _openings[node] = times = new();
        while (times.TryPeek(out TimeSpan first) && now - first >= OpeningWindow) times.Dequeue();
        if (times.Count >= MaxOpenings) return false;
        times.Enqueue(now);
        return true;
    }

    private static SessionAnswer Busy(string message) => new(SessionDecision.Busy, null, message);
}
