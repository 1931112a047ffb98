using Cluster.Model.Certificates;

namespace Cluster.Control.Dispatcher;

/// <summary>
/// One agent's session with this manager. The members that may be read outside the event loop never change.
/// </summary>
/// <param name="nodeId">The id from the agent's certificate.</param>
/// <param name="id">A new session id.</param>
/// <param name="epoch">Grows with each session of a node, across all managers. The session with the highest epoch is
/// the valid one.</param>
/// <param name="stream">The stream to the agent.</param>
public sealed class AgentSession(NodeId nodeId, string id, ulong epoch, IAgentStream stream)
{
    public NodeId NodeId => nodeId;

    public string Id => id;

    public ulong Epoch => epoch;

    public IAgentStream Stream => stream;

    /// <summary>
    /// Whether the node's description has parts that lower feature levels drop. The session then ends when the
    /// level rises, so that the agent describes its node again.
    /// </summary>
    public bool EndsWithLevel { get; set; }

    /// <summary>The cluster's feature level when the agent was welcomed.</summary>
    public int FeatureLevel { get; internal set; }

    /// <summary>The period at which the agent must send heartbeats.</summary>
    public TimeSpan HeartbeatPeriod { get; internal set; }

    /// <summary>The heartbeat period from which the session's deadline is computed.</summary>
    internal TimeSpan Timeout { get; set; }

    internal TimeSpan Heard { get; set; }

    internal TimeSpan Deadline => Heard + Heartbeats.TimeoutFor(Timeout);

    /// <summary>
    /// How far the agent's clock was ahead of this manager's at the last heartbeat. Null once the leader has been
    /// told.
    /// </summary>
    internal TimeSpan? ClockSkew { get; set; }

    /// <summary>The version at which the leader marked the node as ready.</summary>
    internal ulong ReadyAt { get; set; }

    internal bool IsWelcome { get; set; }

    /// <summary>Creates the report for the leader. Runs on the event loop.</summary>
    public SessionReport Report(TimeSpan now) => new(NodeId, Epoch, Timeout, now - Heard, ClockSkew);
}

/// <summary>A point in the cluster's history, up to which an agent or a manager has applied changes.</summary>
public readonly record struct AgentPosition(ulong Incarnation, ulong Version)
{
    /// <summary>
    /// Whether this position is newer than the other. Versions of different incarnations are not comparable, so the
    /// incarnation decides first.
    /// </summary>
    public bool IsAheadOf(AgentPosition other) =>
        Incarnation != other.Incarnation ? Incarnation > other.Incarnation : Version > other.Version;
}

/// <summary>
/// The stream to a connected agent, as <see cref="AgentSessions"/> uses it on the event loop. No method blocks or
/// returns a result.
/// </summary>
public interface IAgentStream
{
    /// <summary>Sends the welcome, which is always the first message.</summary>
    void Welcome(AgentSession session, IEnumerable<string> managers, DesiredIdentity identity);

    void ChangePeriod(TimeSpan heartbeatPeriod);

    void ChangeManagers(IEnumerable<string> addresses);

    void ChangeIdentity(DesiredIdentity identity);

    /// <summary>
    /// Signals that the node's assignments in <see cref="AgentSessions.Assignments"/> may have changed.
    /// </summary>
    void ChangeAssignments();

    /// <summary>Closes the stream. The agent reconnects to this or another manager.</summary>
    void End();
}

public enum SessionDecision
{
    Granted,

    /// <summary>
    /// The agent has seen newer state than this manager, and must try another manager or retry later.
    /// </summary>
    Behind,

    /// <summary>
    /// This manager knows no leader, has too many sessions, or the node has opened too many recently. The agent must
    /// retry later.
    /// </summary>
    Busy,
}

/// <summary>
/// The answer to an agent's request for a session. <paramref name="Session"/> is set if the request was granted.
/// </summary>
public sealed record SessionAnswer(SessionDecision Decision, AgentSession? Session, string Message);

/// <summary>A manager's report to the leader about one of its sessions.</summary>
/// <param name="ClockSkew">How far the agent's clock is ahead of the reader's clock, or null if unknown.</param>
public readonly record struct SessionReport(NodeId NodeId, ulong Epoch, TimeSpan HeartbeatPeriod, TimeSpan HeartbeatAge, TimeSpan? ClockSkew);
