namespace Cluster.Control.Scheduler;

/// <summary>
/// Keeps the ranked nodes of one service from pass to pass, as long as a new ranking would be the same. A large service
/// takes many passes, and ranking all nodes for each would be a quarter of their work.
/// </summary>
internal sealed class RankingCache(NodeSet load)
{
    private (SpreadByPreference Nodes, ServiceRecord Service, long LoadVersion)? _kept;

    /// <summary>Returns null if the service, a node or its tasks have changed, or if an update replaces tasks.</summary>
    public ICandidateSource? Find(ServiceRecord service, CandidateRanking ranking) =>
        _kept is { } kept && ReferenceEquals(service, kept.Service) && load.Version == kept.LoadVersion && ranking.Leaving.Count == 0
            ? kept.Nodes
            : null;

    /// <param name="hasSkipped">Whether a node was taken and did not fit. It may fit in a later pass.</param>
    public void Keep(ServiceRecord service, CandidateRanking ranking, ICandidateSource source, bool hasSkipped) =>
        _kept = !hasSkipped && source is SpreadByPreference { OffersAll: true } nodes && (nodes == _kept?.Nodes || IsReusable(ranking))
            ? (nodes, service, load.Version)
            : null;

    public void Clear() => _kept = null;

    /// <summary>Failures count less as time passes, and the tasks that an update replaces differ from pass to pass.</summary>
    private static bool IsReusable(CandidateRanking ranking) => ranking.Leaving.Count == 0 && !ranking.HasFailures;
}
