namespace Cluster.Agent.Tasks;

/// <summary>
/// Drains the connections of a running task before it is stopped. The task first keeps accepting connections briefly,
/// until all nodes have stopped routing new ones to it. Then new connections are blocked, and open ones get time to
/// finish.
/// </summary>
internal sealed class ConnectionDrain
{
    /// <summary>
    /// Long enough to answer requests. An idle open connection is not worth making an update take minutes.
    /// </summary>
    public static readonly TimeSpan DefaultPeriod = TimeSpan.FromSeconds(2);

    /// <summary>
    /// A later connection, via a node that is slow to update, is dropped; its retry after a second reaches another
    /// task.
    /// </summary>
    private static readonly TimeSpan HearingTime = TimeSpan.FromMilliseconds(500);

    /// <summary>The time allowed for this node's own work, however busy it is.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(50), LongestPause = TimeSpan.FromSeconds(1);

    /// <summary>A status report is a write on every manager, so short drains are not reported.</summary>
    private static readonly TimeSpan TellAfter = TimeSpan.FromSeconds(1), TellAgainAfter = TimeSpan.FromSeconds(10);

    private readonly TimeSpan _limit;
    private ClusterTime _toldAt;

    private ConnectionDrain(ClusterTime since, ClusterTime closingAt, TimeSpan limit) =>
        (Since, ClosingAt, Until, _limit) = (since, closingAt, since + Timeout + limit, limit);

    public ClusterTime Since { get; }

    public ClusterTime ClosingAt { get; }

    /// <summary>The deadline at which draining ends, even with open connections.</summary>
    public ClusterTime Until { get; private set; }

    public bool IsClosed { get; private set; }

    /// <summary>The id of the running drain operation; 0 if there is none.</summary>
    public long OperationId { get; private set; }

    /// <summary>
    /// Returns null if the task takes no connections, needs no draining, or its drain period is over.
    /// </summary>
    public static ConnectionDrain? For(StoredTask task, ClusterTime now)
    {
        if (task is not { Status.State: TaskState.Running, Verdict: null, Assignment: { DesiredState: >= TaskState.Shutdown } assignment }
            || (assignment.Addresses.IsEmpty && assignment.HostPorts.IsEmpty))
            return null;
        TimeSpan limit = PeriodOf(assignment);
        if (limit == TimeSpan.Zero) return null;
        ClusterTime since = task.Status.DrainingSince.IsNone ? now : task.Status.DrainingSince;
        // Only this node routes to a host port, so there is no need to wait for other nodes.
        ConnectionDrain watch = new(since, assignment.Addresses.IsEmpty ? since : since + HearingTime, limit);
        return watch.Until > now ? watch : null;
    }

    /// <summary>Returns how long inbound connections may take to finish.</summary>
    public static TimeSpan PeriodOf(TaskAssignment task) => (task.StopPeriods ?? StopPeriods.Of(task.Template.Container)).Drain ?? DefaultPeriod;

    public void Begin(long operationId) => OperationId = operationId;

    /// <summary>
    /// Records the number of open connections after closing, and returns whether the task can be stopped.
    /// </summary>
    public bool End(int openConnections, ClusterTime now)
    {
        OperationId = 0;
        if (!IsClosed && now + _limit < Until) Until = now + _limit;
        IsClosed = true;
        return openConnections == 0;
    }

    /// <summary>Ends an operation that failed because of a problem on this node.</summary>
    public void End() => OperationId = 0;

    public ClusterTime NextLook(ClusterTime now)
    {
        TimeSpan pause = (now - Since) / 8;
        ClusterTime next = now + (pause < ShortestPause ? ShortestPause : pause > LongestPause ? LongestPause : pause);
        return next < Until ? next : Until;
    }

    /// <summary>Returns whether the number of open connections should be reported now.</summary>
    public bool IsToBeTold(ClusterTime now)
    {
        if (now - Since < TellAfter || (!_toldAt.IsNone && now - _toldAt < TellAgainAfter)) return false;
        _toldAt = now;
        return true;
    }
}
