namespace Cluster.Containers.Pressure;

/// <summary>
/// Finds the container whose writable layer fills a file system, in bytes or in inodes. Only growth counts: a large layer
/// is innocent if a volume or an image takes the last space. It does no I/O, and one thread owns it.
/// </summary>
/// <param name="reserve">What must stay free for the system, containerd and the Raft log.</param>
internal sealed class DiskLedger(long reserve)
{
    /// <summary>A fast writer is stopped when the reserve is this many checks away.</summary>
    private const int ChecksAhead = 2;

    /// <summary>The size of each layer before the present loss of space. A container that started since has none.</summary>
    private Dictionary<TaskId, long>? _baseline;

    private long _freeAtBaseline;
    private long _freeAtMeasurement;
    private long? _lastFree;

    /// <summary>What was free beyond the reserve at the last check.</summary>
    public long Headroom => (_lastFree ?? long.MaxValue) - reserve;

    /// <summary>Takes one reading of the file system.</summary>
    /// <param name="free">What is available now.</param>
    /// <param name="measure">Returns the size of every layer. It is slow, and only called after the free space has changed.</param>
    /// <returns>The container to evict, or null.</returns>
    public TaskId? Check(long free, Func<Dictionary<TaskId, long>> measure)
    {
        long loss = Math.Max(0, (_lastFree ?? free) - free);
        _lastFree = free;
        bool isLow = free - (ChecksAhead * loss) < reserve;
        bool hasMoved = free > _freeAtBaseline + Step(free) || (!isLow && _freeAtBaseline - free >= Step(free));
        if (_baseline is null || hasMoved)
        {
            (_baseline, _freeAtBaseline, _freeAtMeasurement) = (measure(), free, free);
            return null;
        }

        // A single large file that has been written says little about the next second.
        bool isUrgent = free < reserve || (isLow && free < 4 * reserve);
        if (!isUrgent || Math.Abs(_freeAtMeasurement - free) < reserve / 16)
        {
            return null;
        }

        _freeAtMeasurement = free;
        Dictionary<TaskId, long> sizes = measure();
        TaskId? culprit = FindCulprit(sizes, _freeAtBaseline - free);
        if (culprit is null && _freeAtBaseline - free >= reserve / 2)
        {
            // Something else has taken that space, which must not excuse a layer that takes the rest.
            (_baseline, _freeAtBaseline) = (sizes, free);
        }

        return culprit;
    }

    /// <summary>The more room there is, the less often layers are measured.</summary>
    private long Step(long free) => Math.Max(reserve, free / 2);

    private TaskId? FindCulprit(Dictionary<TaskId, long> sizes, long loss)
    {
        (TaskId Id, long Growth)[] grown =
        [
            .. sizes
                .Select(layer => (Id: layer.Key, Growth: layer.Value - _baseline!.GetValueOrDefault(layer.Key)))
                .Where(layer => layer.Growth >= reserve / 8),
        ];
        if (grown.Length == 0 || grown.Sum(static layer => layer.Growth) < loss / 2)
        {
            return null;
        }

        return grown.MaxBy(static layer => layer.Growth).Id;
    }
}
