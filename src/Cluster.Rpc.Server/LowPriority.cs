namespace Cluster.Rpc.Server;

/// <summary>
/// A queue in front of the thread pool, for work that thousands of clients cause at the same moment. The pool serves in
/// order, so Raft's messages would wait behind such a burst for seconds, and the leader would lose its office. From this
/// queue, only a few items at a time are in the pool. Thread-safe.
/// </summary>
public static class LowPriority
{
    private const int ItemsInARow = 4;

    private static readonly TaskScheduler Queue =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, Environment.ProcessorCount, ItemsInARow).ConcurrentScheduler;

    /// <summary>Completes when the work that was queued earlier has begun. The caller goes on in the pool.</summary>
    public static Task WaitAsync(CancellationToken ct) =>
        Task.Factory.StartNew(static () => { }, ct, TaskCreationOptions.RunContinuationsAsynchronously, Queue);
}
