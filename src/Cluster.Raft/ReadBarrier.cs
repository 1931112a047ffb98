namespace Cluster.Raft;

/// <summary>
/// Makes reads of a state machine linearizable: a read waits until everything acknowledged before it was requested has
/// been applied. All reads of one event loop iteration share one <see cref="RaftCore.ReadIndex"/>. One thread owns it.
/// </summary>
/// <param name="tokensAfter">Separates the tokens of two barriers that ask one member.</param>
public sealed class ReadBarrier(ulong tokensAfter = 0)
{
    private readonly Dictionary<ulong, List<Action<bool>>> _asked = [];
    private readonly PriorityQueue<List<Action<bool>>, ulong> _confirmed = new();
    private List<Action<bool>> _fresh = [];
    private ulong _lastToken = tokensAfter;

    /// <summary>
    /// Queues a read. The callback receives false if no leader confirmed the read, which may then be retried.
    /// </summary>
    public void Add(Action<bool> read) => _fresh.Add(read);

    /// <summary>
    /// Returns the token for one read index request that covers all reads added since the last call. Null if there are
    /// none.
    /// </summary>
    public ulong? Begin()
    {
        if (_fresh.Count == 0) return null;
        _asked.Add(++_lastToken, _fresh);
        _fresh = [];
        return _lastToken;
    }

    /// <summary>Processes Raft's read results.</summary>
    public void Take(IReadOnlyList<ReadResult> results)
    {
        foreach (ReadResult result in results)
        {
            if (!_asked.Remove(result.Token, out List<Action<bool>>? reads)) continue;
            if (result.Confirmed) _confirmed.Enqueue(reads, result.Index);
            else reads.ForEach(read => read(false));
        }
    }

    /// <summary>Reports that the state machine has applied this index.</summary>
    public void Applied(ulong index)
    {
        while (_confirmed.TryPeek(out List<Action<bool>>? reads, out ulong needed) && needed <= index)
        {
            _confirmed.Dequeue();
            reads.ForEach(read => read(true));
        }
    }
}

/// <summary>
/// The result of a read index request. If <paramref name="Confirmed"/>, a read is linearizable once the state machine
/// has applied <paramref name="Index"/>. Otherwise leadership or the connection to the leader was lost, and the host
/// may retry.
/// </summary>
public readonly record struct ReadResult(ulong Token, bool Confirmed, ulong Index);
