namespace Cluster.Agent.Tasks;

/// <summary>
/// The end of a running task that others connect to. For a moment it goes on as it was, until all nodes have heard that it is to be sent nobody new;
/// then its door closes, and the connections that are open may end before it is asked to stop.
/// </summary>
internal sealed class DrainWatch
{
    /// <summary>Who comes later, by a node that is slow to hear, finds silence, and another task when it tries again after a second.</summary>
    private static readonly TimeSpan HearingTime = TimeSpan.FromMilliseconds(500);

    /// <summary>For this node to do its own part, however busy it is.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(50), LongestPause = TimeSpan.FromSeconds(1);

    /// <summary>A report is a write on every manager: short waits are not worth one.</summary>
    private static readonly TimeSpan TellAfter = TimeSpan.FromSeconds(1), TellAgainAfter = TimeSpan.FromSeconds(10);

    private readonly TimeSpan _limit;
    private ClusterTime _toldAt;

    private DrainWatch(ClusterTime since, ClusterTime closingAt, TimeSpan limit) =>
        (Since, ClosingAt, Until, _limit) = (since, closingAt, since + Patience + limit, limit);

    public ClusterTime Since { get; }

    public ClusterTime ClosingAt { get; }

    /// <summary>Then it is over, whatever is open.</summary>
    public ClusterTime Until { get; private set; }

    public bool IsClosed { get; private set; }

    /// <summary>The operation that works on it now; 0: none does.</summary>
    public long OperationId { get; private set; }

    /// <summary>Null: nobody connects to the task, nothing is to be waited for, or that is over.</summary>
    public static DrainWatch? For(HeldTask task, ClusterTime now)
    {
        if (task is not { Status.State: TaskState.Running, Verdict: null, Assignment: { DesiredState: >= TaskState.Shutdown } assignment }
            || (assignment.Addresses.IsEmpty && assignment.HostPorts.IsEmpty))
            return null;
        TimeSpan limit = assignment.Template.Container.DrainPeriod ?? TaskPlanner.DefaultDrain;
        if (limit == TimeSpan.Zero) return null;
        ClusterTime since = task.Status.DrainingSince.IsNone ? now : task.Status.DrainingSince;
        // Of a host port nobody knows but this node.
        DrainWatch watch = new(since, assignment.Addresses.IsEmpty ? since : since + HearingTime, limit);
        return watch.Until > now ? watch : null;
    }

    public void Begin(long operationId) => OperationId = operationId;

    /// <summary>Takes what was found behind the closed door, and gives whether the task can be stopped.</summary>
    public bool End(int openConnections, ClusterTime now)
    {
        OperationId = 0;
        if (!IsClosed && now + _limit < Until) Until = now + _limit;
        IsClosed = true;
        return openConnections == 0;
    }

    /// <summary>It did not work: this node's trouble.</summary>
    public void End() => OperationId = 0;

    public ClusterTime NextLook(ClusterTime now)
    {
        TimeSpan pause = (now - Since) / 8;
        ClusterTime next = now + (pause < ShortestPause ? ShortestPause : pause > LongestPause ? LongestPause : pause);
        return next < Until ? next : Until;
    }

    /// <summary>Whether people would want to know how many connections there are.</summary>
    public bool IsToBeTold(ClusterTime now)
    {
        if (now - Since < TellAfter || (!_toldAt.IsNone && now - _toldAt < TellAgainAfter)) return false;
        _toldAt = now;
        return true;
    }
}
