using System.Globalization;
using Cluster.Agent.Hosting;

namespace Cluster.Agent.Exec;

/// <summary>What all programs of this machine use of it, as its kernel counts.</summary>
internal static class MachineProbe
{
    private const string Processors = "/proc/stat";

    /// <summary>The kernel tells user space of hundredths of a second, whatever its own clock is (USER_HZ).</summary>
    private const long MicrosecondsInTick = 10_000;

    public static Api.V1.MachineUsage Read(DateTimeOffset now)
    {
        string memory = File.ReadAllText(NodeProbe.MemoryInfo);
        return new Api.V1.MachineUsage
        {
            AtTicks = ClusterTime.FromUtc(now).Ticks,
            CpuMicroseconds = BusyTicks(File.ReadLines(Processors).First()) * MicrosecondsInTick,
            MemoryBytes = NodeProbe.TotalMemoryBytes(memory) - NodeProbe.MemoryBytes(memory, "MemAvailable:"),
        };
    }

    /// <summary>
    /// Of the line <c>cpu  user nice system idle iowait irq softirq steal guest guest_nice</c>. What guests use is counted in the first two, too, and
    /// what others took of a virtual machine was not used here.
    /// </summary>
    internal static long BusyTicks(string line)
    {
        string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        long[] ticks = [.. words.Skip(1).Select(static text => long.Parse(text, CultureInfo.InvariantCulture))];
        return ticks[0] + ticks[1] + ticks[2] + ticks[5] + ticks[6];
    }
}
