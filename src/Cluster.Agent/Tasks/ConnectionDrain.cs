using Cluster.Agent.Networking;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Drains the connections of a running task before it is stopped. The task first keeps accepting connections briefly,
/// until all nodes have stopped routing new ones to it. Then new connections are blocked, and open ones get time to
/// finish. Unless the service sets that time, requests in progress get longer (<see cref="RequestProgress"/>).
/// </summary>
internal sealed class ConnectionDrain
{
    /// <summary>
    /// The time that every connection gets. An idle open connection is not worth making an update take minutes.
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

    /// <summary>Null if the drain has a fixed length.</summary>
    private readonly RequestProgress? _requests;
    private ClusterTime _toldAt;
    private ClusterTime _closedAt;

    private ConnectionDrain(ClusterTime since, ClusterTime closingAt, TimeSpan limit, RequestProgress? requests)
    {
        (Since, ClosingAt, Until, _limit) = (since, closingAt, since + Timeout + limit, limit);
        _requests = requests;
    }

    public ServiceId ServiceId { get; private init; }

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
        if (task.IsRestarting) return null;
        TimeSpan limit = PeriodOf(assignment);
        if (limit == TimeSpan.Zero) return null;
        ClusterTime since = task.Status.DrainingSince.IsNone ? now : task.Status.DrainingSince;
        // Only this node routes to a host port, so there is no need to wait for other nodes.
        ClusterTime closingAt = assignment.Addresses.IsEmpty ? since : since + HearingTime;

        // No other task can serve a host port while this one holds it.
        bool followsRequests = OwnPeriodOf(assignment) is null && assignment.HostPorts.IsEmpty;
        ConnectionDrain watch = new(since, closingAt, limit, followsRequests ? new() : null) { ServiceId = assignment.ServiceId };
        if (followsRequests) watch.AllowAnotherPoll(now);
        return watch.Until > now ? watch : null;
    }

    /// <summary>Returns how long inbound connections may take to finish.</summary>
    public static TimeSpan PeriodOf(TaskAssignment task) =>
        // A primary's connections are reset anyway, and no other member can take over until it has stopped.
        OwnPeriodOf(task) ?? (task.Template.Container.PrimaryCheck is null ? DefaultPeriod : TimeSpan.Zero);

    public void Begin(long operationId) => OperationId = operationId;

    /// <summary>
    /// Records the number of open connections after closing, and returns whether the task can be stopped.
    /// </summary>
    public bool End(int openConnections, TaskClients clients, ClusterTime now)
    {
        OperationId = 0;
        if (!IsClosed) _closedAt = now;
        IsClosed = true;
        if (openConnections == 0) return true;

        // The last task of a service must not keep all other visitors waiting for its replacement.
        if (_requests is null || !clients.HasAlternative)
        {
            if (_closedAt + _limit < Until) Until = _closedAt + _limit;
            return Until <= now;
        }

        AllowAnotherPoll(now);
        return now >= _closedAt + _limit && !_requests.Observe(clients.Connections, now);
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

    private static TimeSpan? OwnPeriodOf(TaskAssignment task) => (task.StopPeriods ?? StopPeriods.Of(task.Template.Container)).Drain;

    private void AllowAnotherPoll(ClusterTime now)
    {
        ClusterTime wanted = now + Timeout + _limit, latest = Since + StopPeriods.MaxDefaultDrain;
        Until = wanted < latest ? wanted : latest;
    }
}
