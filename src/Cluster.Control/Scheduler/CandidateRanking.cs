namespace Cluster.Control.Scheduling;

/// <summary>Ranks nodes for one service at one time.</summary>
/// <param name="historyLimit">How many tasks that have ended each slot keeps; negative: all.</param>
internal sealed class CandidateRanking(ClusterLoad load, ServiceId service, ClusterTime now, int historyLimit)
{
    /// <summary>A node on which the service failed this often within <see cref="FailureWindow"/> comes last.</summary>
    private const int ManyFailures = 5;

    /// <summary>So many failures fit into it also when a restart waits for as long as it ever does.</summary>
    private static readonly TimeSpan FailureWindow = TimeSpan.FromMinutes(25);

    /// <summary>No more than are remembered, with the one that has just come.</summary>
    private readonly int _manyFailures = historyLimit < 0 ? ManyFailures : Math.Min(ManyFailures, historyLimit + 1);

    // Made with the service's first share, which may come while its tasks are placed.
    private Dictionary<NodeId, ServiceShare>? _shares;

    private readonly ClusterTime _failuresSince = now.Ticks > FailureWindow.Ticks ? new(now.Ticks - FailureWindow.Ticks) : ClusterTime.Zero;

    /// <summary>In no order.</summary>
    public IEnumerable<NodeId> NodesWithShare => load.SharesOf(service)?.Keys ?? Enumerable.Empty<NodeId>();

    /// <summary>Whether something of the service has failed lately, wherever it was.</summary>
    public bool HasFailures => load.SharesOf(service)?.Values.Any(share => share.FailuresSince(_failuresSince) > 0) == true;

    public bool HasShare(NodeId node) => ShareOn(node) is not null;

    public int ActiveOn(NodeId node) => ShareOn(node)?.Active ?? 0;

    public Candidate Rank(NodeLoad node)
    {
        ServiceShare? share = ShareOn(node.Id);
        bool isPenalised = share is not null && share.FailuresSince(_failuresSince) >= _manyFailures;
        return new(isPenalised, share?.Active ?? 0, node.Active, node.Id);
    }

    private ServiceShare? ShareOn(NodeId node) => (_shares ??= load.SharesOf(service))?.GetValueOrDefault(node);
}
