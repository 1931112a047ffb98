using Cluster.Control.Supervision;

namespace Cluster.Control.Dispatch;

/// <summary>
/// The sessions that one manager holds, whether it leads or not: one for each node, the newest. One owner, one thread, in whose turns all is called;
/// time is the machine's, which never goes back or jumps. A session lives as long as signs of life come; what its end means for the node is the
/// leader's to say (<see cref="NodeSupervisor"/>). The limits are Swarm's.
/// </summary>
public sealed partial class AgentSessions(IIdSource ids, Random random)
{
    /// <summary>Each session's period differs by up to this part of it, so that agents do not beat in step.</summary>
    private const double Jitter = 0.1;

    /// <summary>A node may open this many sessions within <see cref="OpeningWindow"/>.</summary>
    private const int MaxOpenings = 3;
    private const int MaxSessions = 20_000;
    private static readonly TimeSpan OpeningWindow = TimeSpan.FromSeconds(8);

    /// <summary>More than an election takes, so that agents notice nothing of a leader's death; less than a heartbeat period.</summary>
    private static readonly TimeSpan PatienceWithoutLeader = TimeSpan.FromSeconds(3);

    private readonly SortedDictionary<NodeId, AgentSession> _sessions = [];
    private readonly SortedSet<(TimeSpan At, NodeId Node)> _deadlines = [];
    private readonly Dictionary<NodeId, Queue<TimeSpan>> _openings = [];
    private TimeSpan _heartbeatPeriod;
    private TimeSpan _leaderSeenAt;

    public int Count => _sessions.Count;

    /// <summary>The session of an agent that was welcomed.</summary>
    public AgentSession? Find(NodeId node) => _sessions.GetValueOrDefault(node) is { IsWelcome: true } session ? session : null;

    /// <param name="node">From the caller's certificate.</param>
    /// <param name="agent">What the agent has applied.</param>
    /// <param name="stream">To the agent.</param>
    /// <param name="committed">What this manager has applied.</param>
    /// <param name="hasLeader">Whether this manager hears of one.</param>
    /// <param name="time">By which managers compare the sessions of a node.</param>
    /// <param name="now">The machine's time.</param>
    public SessionAnswer Open(
        NodeId node, AgentPosition agent, IAgentStream stream, StoreView committed, bool hasLeader, ClusterTime time, TimeSpan now)
    {
        if (!hasLeader || committed.Cluster is null) return Busy("this manager has no contact to a leader at the moment: try another one");
        if (agent.IsAheadOf(new(committed.Incarnation, committed.Version)))
        {
            return new(
                SessionVerdict.Behind,
                null,
                $"this manager is at version {committed.Version}, the node has seen {agent.Version}; ask another manager");
        }

        AgentSession? older = _sessions.GetValueOrDefault(node);
        if (older is null && _sessions.Count >= MaxSessions) return Busy($"this manager serves {_sessions.Count} nodes already; ask another one");
        if (!MayOpen(node, now)) return Busy($"node {node} opens sessions too often; try again in {OpeningWindow.TotalSeconds:0} s");
        if (older is not null) End(older);
        FollowPeriod(committed);
        AgentSession session =
            new(node, Base36.Format(ids.Next()), Math.Max((ulong)time.Ticks, (older?.Epoch ?? 0) + 1), stream) { HeartbeatPeriod = Jittered() };
        _sessions[node] = session;
        Plan(session, now, session.HeartbeatPeriod);
        return new(SessionVerdict.Granted, session, "");
    }

    /// <summary>Any message is a sign of life. The stream of a session that is over ends.</summary>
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

    /// <summary>The leader was told of these sessions, and does not count those of some nodes any more. One that has begun since goes on.</summary>
    public void End(IEnumerable<SessionReport> told, IReadOnlyCollection<NodeId> over)
    {
        foreach (SessionReport report in told.Where(report => over.Contains(report.NodeId)))
        {
            if (Find(report.NodeId) is { } session && session.Epoch == report.Epoch) End(session);
        }
    }

    /// <summary>Also when the stream has ended. An older session's end does not concern its successor.</summary>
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
    /// Several times in the shortest heartbeat period. Ends what is silent; and all sessions when there was no leader for a while: their agents go to
    /// other managers, which know more. How many ended for which reason.
    /// </summary>
    public (int Silent, int Leaderless) Tick(StoreView committed, bool hasLeader, TimeSpan now)
    {
        FollowPeriod(committed);
        int silent = 0;
        for (; _deadlines.Count > 0 && _deadlines.Min.At <= now; silent++) End(_sessions[_deadlines.Min.Node]);
        if (hasLeader) _leaderSeenAt = now;
        return (silent, now - _leaderSeenAt < PatienceWithoutLeader ? 0 : EndAll());
    }

    /// <summary>For the leader, by node id. It hears of others when they begin.</summary>
    public IReadOnlyList<SessionReport> Report(TimeSpan now) =>
        [.. _sessions.Values.Where(session => session.IsWelcome).Select(session => session.Report(now))];

    private bool IsPresent(AgentSession session) => _sessions.GetValueOrDefault(session.NodeId) == session;

    private int EndAll()
    {
        AgentSession[] all = [.. _sessions.Values];
        foreach (AgentSession session in all) End(session);
        return all.Length;
    }

    /// <summary>Open sessions go on in another period; until the next sign of life the longer of the two counts.</summary>
    private void FollowPeriod(StoreView committed)
    {
        if (committed.Cluster is not { } cluster || cluster.Spec.HeartbeatPeriod == _heartbeatPeriod) return;
        _heartbeatPeriod = cluster.Spec.HeartbeatPeriod;
        foreach (AgentSession session in _sessions.Values)
        {
            session.HeartbeatPeriod = Jittered();
            Plan(session, session.Heard, session.Patience > session.HeartbeatPeriod ? session.Patience : session.HeartbeatPeriod);
            if (session.IsWelcome) session.Stream.ChangePeriod(session.HeartbeatPeriod);
        }
    }

    private TimeSpan Jittered() => _heartbeatPeriod * (1 + (Jitter * ((2 * random.NextDouble()) - 1)));

    private void Plan(AgentSession session, TimeSpan heard, TimeSpan patience)
    {
        _deadlines.Remove((session.Deadline, session.NodeId));
        (session.Heard, session.Patience) = (heard, patience);
        _deadlines.Add((session.Deadline, session.NodeId));
    }

    private bool MayOpen(NodeId node, TimeSpan now)
    {
        // Forgets nodes that were not heard of for long, so that the table stays small.
        if (_openings.Count > 2 * MaxSessions) _openings.Clear();
        if (!_openings.TryGetValue(node, out Queue<TimeSpan>? times)) _openings[node] = times = new();
        while (times.TryPeek(out TimeSpan first) && now - first >= OpeningWindow) times.Dequeue();
        if (times.Count >= MaxOpenings) return false;
        times.Enqueue(now);
        return true;
    }

    private static SessionAnswer Busy(string message) => new(SessionVerdict.Busy, null, message);
}
