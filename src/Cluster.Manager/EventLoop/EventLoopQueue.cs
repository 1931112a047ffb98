using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Cluster.Manager.EventLoop;

/// <summary>
/// The work that waits for the event loop. What comes from Raft waits apart, and an iteration takes only so much of it.
/// A follower can be a minute behind with its entries; if heartbeats waited behind them, all its nodes would count as
/// down. It has one reader, and any thread may write.
/// </summary>
internal sealed class EventLoopQueue
{
    /// <summary>An iteration takes no more from Raft once it has so many bytes of entries.</summary>
    public const int BytesInIteration = 1 << 20;

    private const int MaxQueued = 65_536, MaxBatch = 1_024;

    private readonly Channel<Action> _work = Channel.CreateBounded<Action>(new BoundedChannelOptions(MaxQueued) { SingleReader = true });
    private readonly ConcurrentQueue<(Action Work, long Bytes)> _fromRaft = new();

    /// <summary>Waits if the loop is far behind.</summary>
    public ValueTask AddAsync(Action work, CancellationToken ct) => _work.Writer.WriteAsync(work, ct);

    /// <summary>Drops the work if the loop is far behind.</summary>
    public void TryAdd(Action work) => _work.Writer.TryWrite(work);

    /// <summary>Never waits: Raft's window bounds what can be outstanding.</summary>
    /// <param name="work">Runs in the order of these calls.</param>
    /// <param name="bytes">The size of the entries that it applies.</param>
    public void AddFromRaft(Action work, long bytes)
    {
        if (_fromRaft.Count >= MaxQueued) throw new InvariantException("the event loop is too far behind Raft");
        _fromRaft.Enqueue((work, bytes));
        Wake();
    }

    /// <summary>Causes an iteration.</summary>
    public void Wake() => TryAdd(static () => { });

    public void Complete() => _work.Writer.TryComplete();

    /// <summary>Returns false after <see cref="Complete"/>.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken ct) => _work.Reader.WaitToReadAsync(ct);

    /// <summary>Returns the work of one iteration.</summary>
    public IEnumerable<Action> Take()
    {
        long bytes = 0;
        for (int i = 0; i < MaxBatch && bytes < BytesInIteration && _fromRaft.TryDequeue(out (Action Work, long Bytes) next); i++)
        {
            bytes += next.Bytes;
            yield return next.Work;
        }

        for (int i = 0; i < MaxBatch && _work.Reader.TryRead(out Action? work); i++) yield return work;
        if (!_fromRaft.IsEmpty) Wake();
    }
}
