using System.Globalization;
using Cluster.Containers.Runtime;

namespace Cluster.Containers.Pressure;

/// <summary>The files of one cgroup, in either version. A cgroup or controller that is missing reads as 0.</summary>
internal sealed class CgroupFiles(string mountPoint, string path, bool isV2)
{
    public const long Unlimited = long.MaxValue;

    /// <summary>Version 1 writes "no limit" as a number near the largest.</summary>
    private const long LargestLimit = 1L << 62;

    public long MemoryLimit => LimitIn(MemoryLimitFile);

    public long ReservedBytes =>
        LimitIn(FileOf("memory", isV2 ? "memory.low" : "memory.soft_limit_in_bytes")) is var bytes and not Unlimited
            ? bytes
            : 0;

    /// <summary>Includes the page cache.</summary>
    public long ChargedBytes => LimitIn(FileOf("memory", isV2 ? "memory.current" : "memory.usage_in_bytes"));

    /// <summary>The memory that the kernel cannot take back without swap.</summary>
    public long UsedBytes
    {
        get
        {
            string[] statistics = KernelFiles.LinesOf(FileOf("memory", "memory.stat"));
            string[] reclaimable = isV2
                ? ["active_file", "inactive_file", "slab_reclaimable"]
                : ["total_active_file", "total_inactive_file"];
            long charged = isV2 ? ChargedBytes : ChargedBytes - LimitIn(FileOf("memory", "memory.kmem.usage_in_bytes")); // mostly caches
            return Math.Max(0, charged - reclaimable.Sum(key => Cgroups.CountOf(key, statistics)));
        }
    }

    public long ProcessLimit => LimitIn(FileOf("pids", "pids.max"));

    /// <summary>Includes threads.</summary>
    public long Processes => LimitIn(FileOf("pids", "pids.current"));

    public bool HasFailedToFork => Cgroups.CountOf("max", KernelFiles.LinesOf(FileOf("pids", "pids.events"))) > 0;

    private string MemoryLimitFile => FileOf("memory", isV2 ? "memory.max" : "memory.limit_in_bytes");

    public void LimitMemory(long bytes) => KernelFiles.TryWrite(MemoryLimitFile, bytes);

    public void LimitProcesses(long count) => KernelFiles.TryWrite(FileOf("pids", "pids.max"), count);

    /// <summary>Takes effect only where the kernel divides a disk's time by weight.</summary>
    public void LowerIoWeight() => KernelFiles.TryWrite(FileOf("blkio", isV2 ? "io.weight" : "blkio.bfq.weight"), 10);

    private static long LimitIn(string file)
    {
        string text = KernelFiles.LinesOf(file).FirstOrDefault() ?? "0";
        bool isNumber = long.TryParse(text, CultureInfo.InvariantCulture, out long number);
        return isNumber && number < LargestLimit ? number : Unlimited;
    }

    private string FileOf(string controller, string name) =>
        isV2 ? $"{mountPoint}{path}/{name}" : $"{mountPoint}/{controller}{path}/{name}";
}
