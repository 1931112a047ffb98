using Cluster.Model.Paths;

namespace Cluster.Control.Problems;

/// <summary>
/// The inputs of the rules that are not in the store. A new leader begins with none, and a rule neither raises nor
/// resolves a problem for which it lacks them. One owner uses it.
/// </summary>
public sealed class ProblemSignals
{
    private readonly Dictionary<NodeId, NodeUsageHistory> _nodes = [];
    private readonly Dictionary<ServiceId, RequestHistory> _requests = [];
    private ClusterTime _lastRoundAt;

    /// <summary>The members of Raft as the leader sees them. Null until they are known.</summary>
    public IReadOnlyList<ManagerSignal>? Managers { get; set; }

    /// <summary>The certificates of the routes, sorted by host. Null until they are known.</summary>
    public IReadOnlyList<SiteSignal>? Sites { get; set; }

    /// <summary>The services that no request reaches, because their routes are closed. Null until they are known.</summary>
    public IReadOnlyCollection<ServiceId>? ClosedServices { get; set; }

    /// <summary>When this leader first had answers of nodes. None until then.</summary>
    internal ClusterTime FirstRoundAt { get; private set; }

    /// <summary>What the nodes have said about their data paths in the last round.</summary>
    internal PathSurvey Paths { get; private set; } = PathSurvey.Empty;

    /// <summary>The tasks that some node's proxy had ejected in the last round, in order. Null before the first.</summary>
    internal ILookup<ServiceId, TaskId>? EjectedTasks { get; private set; }

    /// <summary>The time between two rounds of questions to the nodes.</summary>
    public TimeSpan RoundPeriod { get; set; }

    /// <summary>Takes the answers to one round of questions to the nodes.</summary>
    /// <param name="view">Resolves the names of services.</param>
    /// <param name="asked">The nodes that were asked.</param>
    /// <param name="samples">One for each node that has answered.</param>
    /// <param name="now">The time of the last answer.</param>
    public void TakeRound(StoreView view, IEnumerable<NodeId> asked, IReadOnlyList<NodeSample> samples, ClusterTime now)
    {
        foreach (NodeId node in asked)
        {
            HistoryOf(node).NoteQuestion();
        }

        foreach (NodeSample sample in samples)
        {
            HistoryOf(sample.Node).Take(sample, now);
        }

        TakeRequests(view, samples, now);
        Paths = new PathSurvey(
            from sample in samples
            where sample.Paths is not null
            select (sample.Node, sample.Paths!)
        );
        EjectedTasks = samples
            .SelectMany(static sample => sample.EjectedTasks)
            .Distinct()
            .Order()
            .Select(view.GetTask)
            .OfType<TaskRecord>()
            .ToLookup(static task => task.ServiceId, static task => task.Id);
        if (FirstRoundAt.IsNone && samples.Count > 0)
        {
            FirstRoundAt = now;
        }

        _lastRoundAt = now;
        RemoveWhere(_nodes, node => view.GetNode(node) is null);
        RemoveWhere(_requests, service => view.GetService(service) is null);
    }

    /// <summary>Returns null if this leader has not asked the node yet.</summary>
    internal NodeUsageHistory? Of(NodeId node) => _nodes.GetValueOrDefault(node);

    /// <summary>Returns null if this leader has seen no request to the service.</summary>
    internal RequestHistory? Of(ServiceId service) => _requests.GetValueOrDefault(service);

    private static void RemoveWhere<TKey, TValue>(Dictionary<TKey, TValue> items, Func<TKey, bool> isGone)
        where TKey : notnull
    {
        foreach (TKey key in items.Keys.Where(isGone).ToArray())
        {
            items.Remove(key);
        }
    }

    private NodeUsageHistory HistoryOf(NodeId node) =>
        _nodes.TryGetValue(node, out NodeUsageHistory? history) ? history : _nodes[node] = new();

    private void TakeRequests(StoreView view, IReadOnlyList<NodeSample> samples, ClusterTime now)
    {
        IEnumerable<RequestSample> counted = samples.SelectMany(static sample => sample.Requests);
        foreach (IGrouping<string, RequestSample> counts in counted.GroupBy(static one => one.Service))
        {
            long total = counts.Sum(static one => one.Total);
            if (total == 0 || view.FindServiceByName(counts.Key) is not { } service)
            {
                continue;
            }

            if (!_requests.TryGetValue(service.Id, out RequestHistory? history))
            {
                _requests[service.Id] = history = new();
            }

            history.Add(new(_lastRoundAt, now, total, Math.Min(total, counts.Sum(static one => one.Failed))));
        }
    }
}

/// <summary>What a node has measured since it was last asked.</summary>
/// <param name="DiskShare">How full the file system of its state directory is, from 0 to 1.</param>
/// <param name="CpuShare">How busy its CPUs were, from 0 to 1.</param>
/// <param name="Requests">What its proxy has counted.</param>
public sealed record NodeSample(NodeId Node, double DiskShare, double CpuShare, IReadOnlyList<RequestSample> Requests)
{
    /// <summary>Null if the node's version probes no paths.</summary>
    public PathReport? Paths { get; init; }

    /// <summary>The tasks that its proxy has ejected.</summary>
    public IReadOnlyList<TaskId> EjectedTasks { get; init; } = [];
}

/// <param name="Service">The service's name.</param>
/// <param name="Failed">The responses with 5xx, the requests that timed out, and the connections that found no task.</param>
public sealed record RequestSample(string Service, long Total, long Failed);

/// <summary>A member of Raft.</summary>
public sealed record ManagerSignal(ulong MemberId, bool IsVoter, bool IsReachable);

/// <summary>The certificate of a route's host.</summary>
/// <param name="Service">A service with a route for the host. None if the managers serve it.</param>
public sealed record SiteSignal(string Host, ServiceId Service)
{
    /// <summary>The name of the user's secret with the certificate. Empty if the cluster provides it.</summary>
    public string Secret { get; init; } = "";

    /// <summary>The validity of the certificate from that secret or from an ACME server. None if there is none.</summary>
    public ClusterTime NotBefore { get; init; }

    public ClusterTime NotAfter { get; init; }

    /// <summary>Whether a certificate must be ordered from the ACME server.</summary>
    public bool NeedsOrder { get; init; }

    /// <summary>Why this leader's last order has failed. Empty if none has.</summary>
    public string OrderError { get; init; } = "";
}
