namespace Cluster.Daemon;

/// <summary>
/// Decides which garbage collection <see cref="HeapTrimmer"/> forces in each period. One thread owns it.
/// </summary>
/// <remarks>
/// A compacting collection returns all free memory at once, but pauses the daemon for a few milliseconds per ten
/// megabytes of live objects. A leader's followers tolerate only short pauses, so a large heap is collected in the
/// background instead, and the runtime releases its free memory gradually.
/// </remarks>
internal sealed class HeapTrimPolicy
{
    /// <summary>The daemon is idle if it allocates at most this much in a period.</summary>
    private const long MaxIdleBytes = 8 << 20;

    /// <summary>The largest heap that is compacted only to return memory.</summary>
    private const long MaxCompactedBytes = 48 << 20;

    /// <summary>The runtime releases memory once about twenty collections have found it unused.</summary>
    internal const int CollectionsToRelease = 32;

    /// <summary>Work in progress during the first collection may still hold the dropped data.</summary>
    private const int CollectionsToErase = 3;

    private long _allocatedAtLastPeriod;
    private long _allocatedAtLastTrim;
    private int _releasesLeft;
    private int _erasuresLeft;

    /// <summary>Makes the next periods compact the heap, however large it is and however busy the daemon is.</summary>
    public void BeginErasing() => _erasuresLeft = CollectionsToErase;

    /// <summary>Returns the collection for the period that has just ended.</summary>
    /// <param name="allocatedBytes">All that the process has allocated since its start.</param>
    /// <param name="heapBytes">The size of the heap, including garbage that has not been collected.</param>
    public HeapCollection Next(long allocatedBytes, long heapBytes)
    {
        bool isBusy = allocatedBytes - _allocatedAtLastPeriod > MaxIdleBytes;
        _allocatedAtLastPeriod = allocatedBytes;
        if (_erasuresLeft > 0)
        {
            _erasuresLeft--;
            return HeapCollection.Compacting;
        }

        if (isBusy)
        {
            return HeapCollection.None;
        }

        // The cost of a full collection grows with the heap, so a large heap waits for more garbage.
        bool isTrimDue = allocatedBytes - _allocatedAtLastTrim > Math.Max(MaxIdleBytes, heapBytes / 4);
        if (!isTrimDue && _releasesLeft == 0)
        {
            return HeapCollection.None;
        }

        // This also applies after a background collection has shown that most of a large heap was garbage.
        if (heapBytes <= MaxCompactedBytes)
        {
            _allocatedAtLastTrim = allocatedBytes;
            _releasesLeft = 0;
            return HeapCollection.Compacting;
        }

        if (isTrimDue)
        {
            _allocatedAtLastTrim = allocatedBytes;
            _releasesLeft = CollectionsToRelease;
            return HeapCollection.Background;
        }

        _releasesLeft--;
        return HeapCollection.Young;
    }
}

/// <summary>The kinds of garbage collection that <see cref="HeapTrimmer"/> forces.</summary>
internal enum HeapCollection
{
    None,

    /// <summary>Collects only new objects. It is cheap, and counts towards the release of unused memory.</summary>
    Young,

    /// <summary>Collects the whole heap while the daemon keeps running.</summary>
    Background,

    /// <summary>Pauses the daemon, moves the live objects together and returns all other memory.</summary>
    Compacting,
}
