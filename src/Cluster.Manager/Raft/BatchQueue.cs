using Cluster.Raft;

namespace Cluster.Manager.Raft;

/// <summary>
/// The queue from Raft's loop to the disk thread. Adding never blocks, because a hung disk would otherwise stop
/// heartbeats too. The core bounds the queue: a leader stops at its limit of uncommitted bytes, steps down after a
/// stall, and sends a follower at most one unacknowledged window.
/// </summary>
internal sealed class BatchQueue
{
    private readonly object _lock = new();
    private List<PersistBatch> _waiting = [];
    private volatile bool _isBusy;
    private bool _isClosed;

    /// <summary>Whether a batch is queued or being synced, so that a new batch would wait for it.</summary>
    public bool IsBusy => _isBusy;

    public void Add(PersistBatch batch)
    {
        lock (_lock)
        {
            _isBusy = true;
            _waiting.Add(batch);
            Monitor.Pulse(_lock);
        }
    }

    /// <summary>
    /// Waits for batches and takes them all, swapping in the given empty list. Returns false if the queue is closed.
    /// </summary>
    public bool TryTake(ref List<PersistBatch> batches)
    {
        lock (_lock)
        {
            while (_waiting.Count == 0 && !_isClosed) Monitor.Wait(_lock);
            if (_isClosed) return false;
            (batches, _waiting) = (_waiting, batches);
            return true;
        }
    }

    /// <summary>Waits for at most the given time. Returns false if the queue is closed.</summary>
    public bool TryPause(TimeSpan longest)
    {
        lock (_lock)
        {
            if (!_isClosed) Monitor.Wait(_lock, longest);
            return !_isClosed;
        }
    }

    /// <summary>Notes that the batches taken are synced.</summary>
    /// <returns>Whether the queue is empty.</returns>
    public bool TryRest()
    {
        lock (_lock)
        {
            if (_waiting.Count == 0) _isBusy = false;
            return !_isBusy;
        }
    }

    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            Monitor.Pulse(_lock);
        }
    }
}
