namespace Cluster.Agent.Metrics;

/// <summary>
/// How full a file system is, as df(1) counts: the blocks that it reserves for root are neither used nor available.
/// The problem <c>disk-filling</c> and everything that makes room on a disk use this measure.
/// </summary>
public readonly record struct DiskUsage(long UsedBytes, long AvailableBytes)
{
    /// <summary>The size without the reserved blocks.</summary>
    public long CapacityBytes => UsedBytes + AvailableBytes;

    /// <param name="directory">A directory on the file system to measure.</param>
    public static DiskUsage Of(string directory)
    {
        DriveInfo disk = new(directory);
        return new DiskUsage(disk.TotalSize - disk.TotalFreeSpace, disk.AvailableFreeSpace);
    }

    public bool HasLessFreeThan(int percent) => AvailableBytes < CapacityBytes / 100 * percent;
}
