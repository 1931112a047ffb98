using System.Globalization;
using Cluster.Agent.Hosting;

namespace Cluster.Agent.Metrics;

/// <summary>Reads the CPU and memory usage of the whole machine from the kernel.</summary>
internal static class MachineUsageReader
{
    private const string Processors = "/proc/stat";

    /// <summary>
    /// The kernel reports hundredths of a second to user space (USER_HZ), whatever its own tick rate is.
    /// </summary>
    private const long MicrosecondsInTick = 10_000;

    public static Api.V1.MachineUsage Read(DateTimeOffset now)
    {
        string memory = File.ReadAllText(NodeDescriber.MemoryInfo);
        return new Api.V1.MachineUsage
        {
            AtTicks = ClusterTime.FromUtc(now).Ticks,
            CpuMicroseconds = BusyTicks(File.ReadLines(Processors).First()) * MicrosecondsInTick,
            MemoryBytes = NodeDescriber.TotalMemoryBytes(memory) - NodeDescriber.MemoryBytes(memory, "MemAvailable:"),
        };
    }

    /// <summary>
    /// Sums the busy ticks of the line <c>cpu user nice system idle iowait irq softirq steal guest guest_nice</c>.
    /// Guest time is already included in the first two fields, and steal time was not used by this machine.
    /// </summary>
    internal static long BusyTicks(string line)
    {
        string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        long[] ticks = [.. words.Skip(1).Select(static text => long.Parse(text, CultureInfo.InvariantCulture))];
        return ticks[0] + ticks[1] + ticks[2] + ticks[5] + ticks[6];
    }
}
