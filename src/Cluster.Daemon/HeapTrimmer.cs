using System.Runtime;

namespace Cluster.Daemon;

/// <summary>
/// Returns memory to the system when the daemon is idle. One compacting collection does that, but pauses it while
/// all live objects move: a few milliseconds per ten megabytes. A leader's followers tolerate only short pauses, so
/// with a large live heap the runtime instead releases memory gradually, once about twenty collections have found it
/// unused. An idle daemon would not have that many collections on its own.
/// </summary>
internal sealed class HeapTrimmer(TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>The daemon counts as idle if it allocates at most this much in a period.</summary>
    private const long MostBytesAtRest = 8 << 20;

    /// <summary>The largest live heap that is compacted in one pause.</summary>
    private const long MostBytesToMove = 48 << 20;

    /// <summary>The smallest gain that is worth a pause.</summary>
    private const long LeastBytesToGain = 4 << 20;

    /// <summary>
    /// An idle daemon makes garbage too, and the runtime would let tens of megabytes of it pile up. A heap larger than an
    /// idle worker's may have more, or a quarter of its size, since its collections take longer.
    /// </summary>
    private const long SmallHeap = 14 << 20, GarbageOfSmallHeap = 4 << 20, GarbageOfLargeHeap = 7 << 20;

    /// <summary>Some of them are full ones, because the log and the pools of buffers let go only a while after the work.</summary>
    private const int CollectionsAfterWork = 32, FullCollectionEvery = 10;

    /// <summary>
    /// Several are needed, because work in progress during the first may still have held the dropped data.
    /// </summary>
    private const int CollectionsToForget = 3;

    private volatile bool _mustForget;

    /// <summary>
    /// Erases data that was dropped before this call, such as secrets, from freed memory too. Pauses the daemon for a
    /// few milliseconds, at most once per period however often it is called. Thread-safe.
    /// </summary>
    public void Forget() => _mustForget = true;

    public async Task RunAsync(CancellationToken ct)
    {
        // Otherwise the runtime now and then stops a manager for a full collection: for a second with a million tasks.
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        using PeriodicTimer timer = new(Period, time);
        (int due, int forgetting, long before, long collectAt) = (0, 0, 0, 0);
        while (await timer.WaitForNextTickAsync(ct))
        {
            if (_mustForget) (_mustForget, forgetting) = (false, CollectionsToForget);
            if (forgetting > 0)
            {
                forgetting--;
                Compact();
            }

            long allocated = GC.GetTotalAllocatedBytes();
            bool rests = allocated - before <= MostBytesAtRest;
            before = allocated;
            if (!rests) due = CollectionsAfterWork;
            else if (due > 0) due = Continue(due);
            else if (allocated >= collectAt) collectAt = allocated + MostGarbageAtRest(CollectAtRest());
        }
    }

    private static long MostGarbageAtRest(long heap) => heap <= SmallHeap ? GarbageOfSmallHeap : Math.Max(GarbageOfLargeHeap, heap / 4);

    /// <summary>Compacts the live objects, and returns the remaining memory with its contents to the system.</summary>
    private static void Compact() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);

    /// <summary>Only full collections make the pools of buffers drop what has not been used for a minute.</summary>
    /// <returns>The size of the heap afterwards.</returns>
    private static long CollectAtRest()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) > MostBytesToMove) GC.Collect(0);
        else Compact();
        NativeHeap.Trim();
        ProgramPages.Trim();
        return GC.GetTotalMemory(forceFullCollection: false);
    }

    /// <summary>
    /// Starts with a full background collection, since only then is the live size known. The young generation is small
    /// when idle.
    /// </summary>
    /// <param name="due">The number of remaining collections.</param>
    /// <returns>The number remaining after this one.</returns>
    private static int Continue(int due)
    {
        long alive = GC.GetTotalMemory(forceFullCollection: false);
        if (due < CollectionsAfterWork && alive <= MostBytesToMove)
        {
            if (GC.GetGCMemoryInfo().TotalCommittedBytes - alive >= LeastBytesToGain) Compact();
            return 0;
        }

        bool isFull = (CollectionsAfterWork - due) % FullCollectionEvery == 0;
        GC.Collect(isFull ? GC.MaxGeneration : 0, GCCollectionMode.Forced, blocking: false);
        if (isFull) NativeHeap.Trim();
        return due - 1;
    }
}
