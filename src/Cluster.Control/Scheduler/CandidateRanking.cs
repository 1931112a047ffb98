namespace Cluster.Control.Scheduler;

/// <summary>Ranks nodes for one service at one time.</summary>
/// <param name="historyLimit">The number of terminated tasks that each slot keeps; negative keeps all.</param>
internal sealed class CandidateRanking(NodeSet load, ServiceId service, ClusterTime now, int historyLimit)
{
    /// <summary>A node on which the service failed this often within <see cref="FailureWindow"/> comes last.</summary>
    private const int ManyFailures = 5;

    /// <summary>Long enough to hold that many failures even at the maximum restart back-off.</summary>
    private static readonly TimeSpan FailureWindow = TimeSpan.FromMinutes(25);

    /// <summary>The threshold is capped at the number of failures in the history plus the newest one.</summary>
    private readonly int _manyFailures = historyLimit < 0 ? ManyFailures : Math.Min(ManyFailures, historyLimit + 1);

    // Created with the service's first share, which may appear while its tasks are being placed.
    private Dictionary<NodeId, ServiceShare>? _shares;

    /// <summary>The tasks per node that stop before the tasks being placed start, and so are not counted.</summary>
    public required Dictionary<NodeId, int> Leaving { get; init; }

    private readonly ClusterTime _failuresSince = now.Ticks > FailureWindow.Ticks ? new(now.Ticks - FailureWindow.Ticks) : ClusterTime.Zero;

    /// <summary>The nodes that have a share of the service, unordered.</summary>
    public Dictionary<NodeId, ServiceShare> Shares => load.SharesOf(service) ?? [];

    /// <summary>Whether a task of the service has failed recently on any node.</summary>
    public bool HasFailures => load.SharesOf(service)?.Values.Any(share => share.FailuresSince(_failuresSince) > 0) == true;

    public bool HasShare(NodeId node) => ShareOn(node) is not null;

    public int ActiveOn(NodeId node) => ActiveOn(node, ShareOn(node));

    public Candidate Rank(NodeInfo node) => Rank(node, ShareOn(node.Id));

    public Candidate Rank(NodeInfo node, ServiceShare? share) =>
        new(share?.FailuresSince(_failuresSince) >= _manyFailures, node.IsUnderPressure, ActiveOn(node.Id, share), node.Active, node.Id);

    private int ActiveOn(NodeId node, ServiceShare? share) =>
        Math.Max(0, (share?.Active ?? 0) - (Leaving.TryGetValue(node, out int leaving) ? leaving : 0));

    private ServiceShare? ShareOn(NodeId node) =>
        (_shares ??= load.SharesOf(service)) is { } shares && shares.TryGetValue(node, out ServiceShare share) ? share : null;
}

/// <summary>
/// A node's rank for a service, lowest first. Nodes are ordered by whether the service failed there repeatedly, then by
/// pressure, then by their number of its tasks, then by their total number of tasks, then by id.
/// </summary>
internal readonly record struct Candidate(bool Penalised, bool IsUnderPressure, int ActiveOfService, int Active, NodeId Id) : IComparable<Candidate>
{
    public int CompareTo(Candidate other)
    {
        int order = Penalised.CompareTo(other.Penalised);
        if (order == 0) order = IsUnderPressure.CompareTo(other.IsUnderPressure);
        if (order == 0) order = ActiveOfService.CompareTo(other.ActiveOfService);
        if (order == 0) order = Active.CompareTo(other.Active);
        return order == 0 ? Id.CompareTo(other.Id) : order;
    }
}

/// <summary>
/// Yields nodes for the tasks of a group, best first. The caller either returns each node or drops it.
/// </summary>
internal interface ICandidateSource
{
    bool TryTake(out NodeInfo node);

    /// <summary>Returns the node that was taken last, which got a task and may be offered again.</summary>
    void Return(NodeInfo node);
}

/// <summary>Yields the node of a global service's slot, once.</summary>
internal sealed class OneCandidate(NodeInfo? only) : ICandidateSource
{
    private NodeInfo? _node = only;

    public bool TryTake(out NodeInfo node)
    {
        (node, _node) = (_node!, null);
        return node is not null;
    }

    public void Return(NodeInfo node)
    {
    }
}
