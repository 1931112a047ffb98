using System.Globalization;

namespace Cluster.Containers.Runtime;

/// <summary>Reads containers' resource usage from the files of their cgroups and network namespaces.</summary>
/// <param name="countsMemory">Whether the kernel has the memory controller.</param>
internal sealed class UsageReader(Cgroups cgroups, TimeProvider timeProvider, bool countsMemory = true)
{
    private const string MountPoint = "/sys/fs/cgroup", LoopbackDevice = "lo";

    /// <summary>The value that means no limit in cgroup v1. Kernels for arm64 may have pages of 16 or 64 KiB.</summary>
    private static readonly long NoLimit = long.MaxValue / Environment.SystemPageSize * Environment.SystemPageSize;

    /// <returns>Null if the container has exited.</returns>
    public TaskUsage? ReadCgroup(TaskId taskId)
    {
        try
        {
            return cgroups.IsV2 ? ReadV2(taskId, MountPoint + cgroups.PathOf(taskId)) : ReadV1(taskId, cgroups.PathOf(taskId));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Like <see cref="ReadCgroup"/>, with the container's network traffic.</summary>
    public TaskUsage? Read(TaskId taskId, int pid)
    {
        if (ReadCgroup(taskId) is not { } usage) return null;
        try
        {
            (long received, long sent) = UsesHostNetwork(pid) ? default : NetworkOf(File.ReadLines($"/proc/{pid}/net/dev"));
            if (!countsMemory) usage = usage with { MemoryBytes = ProcessMemory.BytesOf(cgroups.Processes(taskId)) };
            return usage with { ReceivedBytes = received, SentBytes = sent };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Sums the counters of all devices except the loopback.</summary>
    internal static (long Received, long Sent) NetworkOf(IEnumerable<string> lines)
    {
        const int receivedColumn = 0, sentColumn = 8;
        long received = 0, sent = 0;
        foreach (string line in lines)
        {
            int colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon < 0 || line[..colon].Trim() == LoopbackDevice) continue;
            string[] counts = line[(colon + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            received += Number(counts[receivedColumn]);
            sent += Number(counts[sentColumn]);
        }

        return (received, sent);
    }

    /// <summary>Parses lines such as <c>8:0 rbytes=4096 wbytes=0 rios=1</c>.</summary>
    internal static (long Read, long Written) DisksOfV2(IEnumerable<string> lines)
    {
        string[] counts = [.. lines.SelectMany(line => line.Split(' '))];
        return (Sum("rbytes="), Sum("wbytes="));

        long Sum(string key) => counts.Where(count => count.StartsWith(key, StringComparison.Ordinal)).Sum(count => Number(count[key.Length..]));
    }

    /// <summary>Parses lines such as <c>8:0 Read 4096</c>.</summary>
    internal static (long Read, long Written) DisksOfV1(IEnumerable<string> lines)
    {
        string[][] counts = [.. lines.Select(line => line.Split(' ')).Where(words => words.Length == 3)];
        return (Sum("Read"), Sum("Write"));

        long Sum(string key) => counts.Where(words => words[1] == key).Sum(words => Number(words[2]));
    }

    private TaskUsage ReadV2(TaskId taskId, string path)
    {
        (long read, long written) = DisksOfV2(LinesOf(path + "/io.stat"));
        return new TaskUsage(taskId, timeProvider.GetUtcNow())
        {
            Cpu = TimeSpan.FromMicroseconds(Cgroups.CountOf("usage_usec", File.ReadLines(path + "/cpu.stat"))),
            MemoryBytes = NumberIn(path + "/memory.current") - Cgroups.CountOf("inactive_file", LinesOf(path + "/memory.stat")),
            MemoryLimitBytes = NumberIn(path + "/memory.max"),
            ReadBytes = read,
            WrittenBytes = written,
            Processes = (int)NumberIn(path + "/pids.current"),
        };
    }

    private TaskUsage ReadV1(TaskId taskId, string path)
    {
        string memory = $"{MountPoint}/memory{path}";
        (long read, long written) = DisksOfV1(LinesOf($"{MountPoint}/blkio{path}/blkio.throttle.io_service_bytes"));
        long limit = NumberIn(memory + "/memory.limit_in_bytes");
        return new TaskUsage(taskId, timeProvider.GetUtcNow())
        {
            Cpu = TimeSpan.FromMicroseconds(Number(File.ReadAllText($"{MountPoint}/cpuacct{path}/cpuacct.usage").Trim()) / 1000),
            MemoryBytes = NumberIn(memory + "/memory.usage_in_bytes") - Cgroups.CountOf("total_inactive_file", LinesOf(memory + "/memory.stat")),
            MemoryLimitBytes = limit >= NoLimit ? 0 : limit,
            ReadBytes = read,
            WrittenBytes = written,
            Processes = (int)NumberIn($"{MountPoint}/pids{path}/pids.current"),
        };
    }

    /// <summary>On the host network, the counters would be those of the whole machine.</summary>
    private static bool UsesHostNetwork(int pid) =>
        File.ResolveLinkTarget($"/proc/{pid}/ns/net", returnFinalTarget: false)?.Name
            == File.ResolveLinkTarget("/proc/self/ns/net", returnFinalTarget: false)?.Name;

    /// <summary>Returns 0 for a word such as <c>max</c>, and if the kernel does not provide the file.</summary>
    private static long NumberIn(string file) => File.Exists(file) ? Number(File.ReadAllText(file).Trim()) : 0;

    private static IEnumerable<string> LinesOf(string file) => File.Exists(file) ? File.ReadLines(file) : [];

    private static long Number(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;
}
