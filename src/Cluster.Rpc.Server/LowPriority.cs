namespace Cluster.Rpc.Server;

/// <summary>
/// A queue in front of the thread pool, for work that thousands of clients cause at the same moment. The pool serves in
/// order, so Raft's messages would wait behind such a burst for seconds, and the leader would lose its office. From this
/// queue, only a few items at a time are in the pool. Thread-safe.
/// </summary>
public static class LowPriority
{
    /// <summary>A place is held only until its work begins, so few keep all processors busy. Each more delays every other call.</summary>
    private static readonly SemaphoreSlim Places = new(Math.Max(1, Environment.ProcessorCount / 2));

    /// <summary>Completes when the work that was queued earlier has begun. The caller goes on in the pool.</summary>
    public static async Task WaitAsync(CancellationToken ct)
    {
        await Places.WaitAsync(ct);

        // This leads to the end of the pool's common queue. A new task would go to the thread's own, and run at once.
        await Task.Yield();
        Places.Release();
    }
}
