using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Cluster.Manager.EventLoop;

/// <summary>
/// The work that waits for the event loop. What comes from Raft waits apart, and an iteration takes only so much of it.
/// A follower can be a minute behind with its entries; if heartbeats waited behind them, all its nodes would count as
/// down. Reads and commands come first: people wait for them, and Raft says what they must see, not their place
/// here. It has one reader, and any thread may write.
/// </summary>
internal sealed class EventLoopQueue(TimeProvider time)
{
    /// <summary>An iteration takes no more from Raft once it has so many bytes of entries.</summary>
    public const int BytesInIteration = 1 << 20;

    /// <summary>An iteration takes no more from a queue after this time, because the answers go out only afterwards.</summary>
    public static readonly TimeSpan TimeInIteration = TimeSpan.FromMilliseconds(10);

    private const int MaxQueued = 65_536, MaxBatch = 1_024;

    private readonly Channel<Action> _work = Channel.CreateBounded<Action>(MaxQueued), _ofUsers = Channel.CreateBounded<Action>(MaxQueued);
    private readonly ConcurrentQueue<(Action Work, long Bytes)> _fromRaft = new();
    private readonly ManualResetEventSlim _news = new(initialState: false, spinCount: 0);

    /// <summary>Waits if the loop is far behind.</summary>
    public ValueTask AddAsync(Action work, CancellationToken ct) => AddAsync(_work, work, ct);

    /// <summary>Adds a read or a command, which may pass all other work.</summary>
    public ValueTask AddOfUserAsync(Action request, CancellationToken ct) => AddAsync(_ofUsers, request, ct);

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
        _ofUsers.Writer.TryComplete();
    }

    /// <summary>Blocks until there is work, or returns false after the timeout.</summary>
    public bool Wait(TimeSpan timeout, CancellationToken ct) => _news.Wait((int)Math.Ceiling(Math.Max(0, timeout.TotalMilliseconds)), ct);

    /// <summary>Returns the work of one iteration.</summary>
    /// <param name="respond">Comes before the other work, so that the answers that are ready do not wait for it.</param>
    public IEnumerable<Action> Take(Action respond)
    {
        _news.Reset();
        (long bytes, int fromRaft) = (0, 0);
        foreach (Action first in TakeFirst()) yield return first;
        if (_work.Reader.Count > 0)
        {
            yield return respond;
            foreach (Action work in TakeSome(_work)) yield return work;
            foreach (Action meanwhile in TakeFirst()) yield return meanwhile;
        }

        if (!_fromRaft.IsEmpty || _work.Reader.Count + _ofUsers.Reader.Count > 0) _news.Set();

        IEnumerable<Action> TakeFirst()
        {
            foreach (Action request in TakeSome(_ofUsers)) yield return request;
            for (; fromRaft < MaxBatch && bytes < BytesInIteration && _fromRaft.TryDequeue(out (Action Work, long Bytes) next); fromRaft++)
            {
                bytes += next.Bytes;
                yield return next.Work;
            }
        }
    }

    private IEnumerable<Action> TakeSome(Channel<Action> queue)
    {
        long began = time.GetTimestamp();
        for (int i = 0; i < MaxBatch && time.GetElapsedTime(began) < TimeInIteration && queue.Reader.TryRead(out Action? work); i++)
            yield return work;
    }

    private async ValueTask AddAsync(Channel<Action> queue, Action work, CancellationToken ct)
    {
        await queue.Writer.WriteAsync(work, ct);
        _news.Set();
    }
}
