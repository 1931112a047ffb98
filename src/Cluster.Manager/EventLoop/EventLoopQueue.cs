using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Cluster.Manager.EventLoop;

/// <summary>
/// The work that waits for the event loop. What comes from Raft waits apart, and an iteration takes only so much of it.
/// A follower can be a minute behind with its entries; if heartbeats waited behind them, all its nodes would count as
/// down. Reads come first: people wait for them, and Raft's read index says what they must see, not their place
/// here. It has one reader, and any thread may write.
/// </summary>
internal sealed class EventLoopQueue(TimeProvider time)
{
    /// <summary>An iteration takes no more from Raft once it has so many bytes of entries.</summary>
    public const int BytesInIteration = 1 << 20;

    /// <summary>An iteration begins no other work after this time, because its answers go out only at its end.</summary>
    public static readonly TimeSpan TimeInIteration = TimeSpan.FromMilliseconds(20);

    private const int MaxQueued = 65_536, MaxBatch = 1_024;

    private readonly Channel<Action> _work = Channel.CreateBounded<Action>(MaxQueued), _reads = Channel.CreateBounded<Action>(MaxQueued);
    private readonly ConcurrentQueue<(Action Work, long Bytes)> _fromRaft = new();
    private readonly ManualResetEventSlim _news = new(initialState: false, spinCount: 0);

    /// <summary>Waits if the loop is far behind.</summary>
    public ValueTask AddAsync(Action work, CancellationToken ct) => AddAsync(_work, work, ct);

    /// <summary>Adds short work that may pass all other.</summary>
    public ValueTask AddReadAsync(Action read, CancellationToken ct) => AddAsync(_reads, read, ct);

    /// <summary>Drops the work if the loop is far behind.</summary>
    public void TryAdd(Action work)
    {
        if (_work.Writer.TryWrite(work)) _news.Set();
    }

    /// <summary>Never waits: Raft's window bounds what can be outstanding.</summary>
    /// <param name="work">Runs in the order of these calls.</param>
    /// <param name="bytes">The size of the entries that it applies.</param>
    public void AddFromRaft(Action work, long bytes)
    {
        if (_fromRaft.Count >= MaxQueued) throw new InvariantException("the event loop is too far behind Raft");
        _fromRaft.Enqueue((work, bytes));
        _news.Set();
    }

    /// <summary>Refuses further work.</summary>
    public void Complete()
    {
        _work.Writer.TryComplete();
        _reads.Writer.TryComplete();
    }

    /// <summary>Blocks until there is work, or returns false after the timeout.</summary>
    public bool Wait(TimeSpan timeout, CancellationToken ct) => _news.Wait((int)Math.Ceiling(Math.Max(0, timeout.TotalMilliseconds)), ct);

    /// <summary>Returns the work of one iteration.</summary>
    public IEnumerable<Action> Take()
    {
        _news.Reset();
        for (int i = 0; i < MaxBatch && _reads.Reader.TryRead(out Action? read); i++) yield return read;
        long bytes = 0;
        for (int i = 0; i < MaxBatch && bytes < BytesInIteration && _fromRaft.TryDequeue(out (Action Work, long Bytes) next); i++)
        {
            bytes += next.Bytes;
            yield return next.Work;
        }

        long began = time.GetTimestamp();
        for (int i = 0; i < MaxBatch && time.GetElapsedTime(began) < TimeInIteration && _work.Reader.TryRead(out Action? work); i++)
            yield return work;
        if (!_fromRaft.IsEmpty || _work.Reader.Count + _reads.Reader.Count > 0) _news.Set();
    }

    private async ValueTask AddAsync(Channel<Action> queue, Action work, CancellationToken ct)
    {
        await queue.Writer.WriteAsync(work, ct);
        _news.Set();
    }
}
