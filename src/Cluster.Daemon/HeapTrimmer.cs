using System.Runtime;

namespace Cluster.Daemon;

/// <summary>
/// Returns memory to the system after work, and erases dropped secrets from memory. An idle process has too few
/// collections of its own for either. <see cref="HeapTrimPolicy"/> decides which collection runs when.
/// </summary>
internal sealed class HeapTrimmer(TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private bool _mustForget;

    /// <summary>
    /// Erases data that was dropped before this call, such as secrets, from freed memory too. Pauses the daemon for a
    /// few milliseconds, at most once per period however often it is called. Thread-safe.
    /// </summary>
    public void Forget() => Volatile.Write(ref _mustForget, true);

    public async Task RunAsync(CancellationToken ct)
    {
        // Otherwise the runtime now and then stops a manager for a full collection: for a second with a million tasks.
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        HeapTrimPolicy policy = new();
        using PeriodicTimer timer = new(Period, time);
        while (await timer.WaitForNextTickAsync(ct))
        {
            if (Interlocked.Exchange(ref _mustForget, false))
            {
                policy.BeginErasing();
            }

            long heapBytes = GC.GetTotalMemory(forceFullCollection: false);
            Collect(policy.Next(GC.GetTotalAllocatedBytes(), heapBytes));
        }
    }

    private static void Collect(HeapCollection collection)
    {
        switch (collection)
        {
            case HeapCollection.Compacting:
                // The aggressive mode returns all free memory to the system, which discards its contents.
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                NativeHeap.Trim();
                break;
            case HeapCollection.Background:
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
                NativeHeap.Trim();
                break;
            case HeapCollection.Young:
                GC.Collect(0);
                break;
        }
    }
}
