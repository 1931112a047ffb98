namespace Cluster.Control.Scheduler;

/// <summary>
/// Prefers the nodes that have an image which other nodes cannot get. Tasks are spread over those nodes as usual.
/// </summary>
internal sealed class ImageLocality : ICandidateSource
{
    private readonly CandidateRanking _ranking;
    private readonly ICandidateSource _others;
    private readonly PriorityQueue<NodeInfo, Candidate> _holders = new();

    /// <summary>Whether the node that was taken last has the image.</summary>
    private bool _isHolder;

    public ImageLocality(IEnumerable<NodeInfo> holders, CandidateRanking ranking, ICandidateSource others)
    {
        (_ranking, _others) = (ranking, others);
        foreach (NodeInfo node in holders) _holders.Enqueue(node, ranking.Rank(node));
    }

    public bool TryTake(out NodeInfo node) => (_isHolder = _holders.TryDequeue(out node!, out _)) || _others.TryTake(out node);

    public void Return(NodeInfo node)
    {
        if (_isHolder) _holders.Enqueue(node, _ranking.Rank(node));
        else _others.Return(node);
    }
}
