using Cluster.Control.EventLoop;
using Cluster.Raft;
using Cluster.Store;

namespace Cluster.Manager.EventLoop;

/// <summary>
/// Reads for which a person waits. They ask Raft themselves, so they wait for a busy event loop only if it has entries
/// to apply. Each costs a request of its own, so the reads of agents stay with the loop, which joins them. Thread-safe.
/// </summary>
internal sealed class UserReads(AppliedState start)
{
    /// <summary>The event loop's own tokens stay below this one.</summary>
    private const ulong FirstToken = 1UL << 62;

    private readonly Lock _lock = new();
    private readonly ReadBarrier _barrier = new(FirstToken);
    private AppliedState _published = start;

    /// <summary>Returns the token for <see cref="RaftCore.ReadIndex"/>.</summary>
    /// <param name="answer">Gets null if no leader confirmed the read. It must not block.</param>
    public ulong Begin(Action<StoreSnapshot?> answer)
    {
        lock (_lock)
        {
            _barrier.Add(isConfirmed => answer(isConfirmed ? _published.State : null));
            return _barrier.Begin()!.Value;
        }
    }

    public void Take(IReadOnlyList<ReadResult> results)
    {
        lock (_lock)
        {
            _barrier.Take(results);
            _barrier.Applied(_published.Index);
        }
    }

    public void Published(AppliedState state)
    {
        lock (_lock)
        {
            _published = state;
            _barrier.Applied(state.Index);
        }
    }
}
