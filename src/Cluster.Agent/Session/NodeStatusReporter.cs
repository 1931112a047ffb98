namespace Cluster.Agent.Session;

/// <summary>
/// Produces the node status updates of a session: the node description whenever it changes, and the fact that the node
/// is leaving.
/// </summary>
public sealed class NodeStatusReporter
{
    private volatile LeaveState _departure;
    private AgentMessage.NodeStatusUpdate? _said;

    /// <summary>
    /// The agent has reported that nothing runs here any more. The manager ends the session when that is committed,
    /// unless it has another reason to end it sooner.
    /// </summary>
    public bool HasSaidFarewell => _said is { Leave: LeaveState.Left };

    /// <summary>
    /// Marks the node as leaving its cluster, and returns whether that changed the status. Thread-safe.
    /// </summary>
    /// <param name="isIdle">No task runs here any more. A task assigned at this very moment is rescheduled when the
    /// manager learns that the node has left.</param>
    public bool Depart(bool isIdle)
    {
        LeaveState next = isIdle ? LeaveState.Left : LeaveState.Leaving;
        if (next <= _departure) return false;
        _departure = next;
        return true;
    }

    /// <summary>Records the description that the node presented at the start of a session.</summary>
    public void Begin(NodeDescription presented) => _said = new(presented, LeaveState.None);

    /// <summary>Returns the status update to send now, or null if nothing has changed.</summary>
    public AgentMessage.NodeStatusUpdate? Next(NodeDescription present)
    {
        AgentMessage.NodeStatusUpdate news = new(present, _departure);
        return news == _said ? null : _said = news;
    }
}
