using Cluster.Model.Doctor;

namespace Cluster.Containers.Doctor;

/// <summary>Checks the file systems that a node writes to.</summary>
internal static class DiskChecks
{
    private const long FullBytes = 64L << 20;
    private const long LowBytes = 5L << 30;
    private const long FullInodes = 100;
    private const long MaxExt4InternalBlocks = 4096;

    /// <summary>Returns one finding for each file system with a problem, under the first of its directories.</summary>
    public static List<Finding> Check(IEnumerable<string> directories)
    {
        List<Finding> findings = [];
        HashSet<(long Id, long Blocks)> reported = [];
        foreach (string directory in directories.Where(Path.Exists))
        {
            try
            {
                FileSystemStatus status = Interop.StatusOfFileSystem(directory);
                if (Judge(directory, status) is { } finding && reported.Add((status.Id, status.Blocks)))
                {
                    findings.Add(finding);
                }
            }
            catch (IOException e)
            {
                findings.Add(Finding.Obstacle(Checks.Disk, $"cannot {e.Message}", "look for disk errors with 'dmesg'"));
            }
        }

        return findings;
    }

    internal static Finding? Judge(string directory, FileSystemStatus status)
    {
        if ((status.Flags & FileSystemStatus.ReadOnlyFlag) != 0)
        {
            return Finding.Obstacle(
                Checks.Disk,
                $"the file system of {directory} is read-only",
                "look for disk errors with 'dmesg', repair the file system, and mount it read-write"
            );
        }

        string spaceFix = $"free up space: 'cluster image prune', and 'du -xhd1 {directory}' shows what uses it";
        string inodeFix =
            $"delete files: 'cluster image prune', and 'du --inodes -xd1 {directory}' shows where they are";
        long size = status.Blocks * status.BlockBytes;

        // The limits are shares of small file systems, such as /run. The daemon is root, and can use reserved blocks.
        if (BlocksForRoot(status) * status.BlockBytes < Math.Min(FullBytes, size / 100))
        {
            return Finding.Obstacle(Checks.Disk, $"the disk of {directory} is full", spaceFix);
        }

        if (status.Inodes > 0 && status.FreeInodes < FullInodes)
        {
            return Finding.Obstacle(Checks.Disk, $"the disk of {directory} is out of inodes", inodeFix);
        }

        long available = status.AvailableBlocks * status.BlockBytes;
        if (available < Math.Min(LowBytes, size / 10))
        {
            return Finding.Warning(
                Checks.Disk,
                $"the disk of {directory} has only {available >> 20} MiB free",
                spaceFix
            );
        }

        if (status.FreeInodes < status.Inodes / 20)
        {
            return Finding.Warning(
                Checks.Disk,
                $"the disk of {directory} has only {status.FreeInodes} free inodes",
                inodeFix
            );
        }

        return null;
    }

    /// <summary>ext4 reports up to 2% of its blocks as free, but as unavailable, and refuses them even to root.</summary>
    private static long BlocksForRoot(FileSystemStatus status)
    {
        long internalBlocks = Math.Min(MaxExt4InternalBlocks, status.Blocks / 50);
        return Math.Max(status.AvailableBlocks, status.FreeBlocks - internalBlocks);
    }
}
