namespace Cluster.Volumes.Pool;

/// <summary>
/// Decides whether the pool is nearly full. The alarm ends at a lower usage than it begins, because snapshots make the
/// usage swing, and each change is an event of the cluster.
/// </summary>
public sealed class PoolAlarm
{
    private const double RaiseBelowFreeShare = 0.10;
    private const double ClearFromFreeShare = 0.15;

    private bool _isRaised;

    /// <summary>Takes a new measurement, and returns whether the pool is nearly full.</summary>
    /// <param name="space">Null if the node has no pool.</param>
    public bool Update(PoolSpace? space)
    {
        double minFreeShare = _isRaised ? ClearFromFreeShare : RaiseBelowFreeShare;
        _isRaised = space is { } pool && pool.FreeBytes < minFreeShare * pool.SizeBytes;
        return _isRaised;
    }
}
