namespace Cluster.Control.Scheduling;

/// <summary>Before all others the nodes that alone can have the image. Tasks are spread over these as always.</summary>
internal sealed class HolderCandidates : ICandidateSource
{
    private readonly CandidateRanking _ranking;
    private readonly ICandidateSource _others;
    private readonly PriorityQueue<NodeLoad, Candidate> _holders = new();

    /// <summary>The node that was taken last.</summary>
    private bool _isHolder;

    public HolderCandidates(IEnumerable<NodeLoad> holders, CandidateRanking ranking, ICandidateSource others)
    {
        (_ranking, _others) = (ranking, others);
        foreach (NodeLoad node in holders) _holders.Enqueue(node, ranking.Rank(node));
    }

    public bool TryTake(out NodeLoad node) => (_isHolder = _holders.TryDequeue(out node!, out _)) || _others.TryTake(out node);

    public void Return(NodeLoad node)
    {
        if (_isHolder) _holders.Enqueue(node, _ranking.Rank(node));
        else _others.Return(node);
    }
}
