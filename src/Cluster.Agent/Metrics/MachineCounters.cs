using System.Globalization;
using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;

namespace Cluster.Agent.Metrics;

/// <summary>The kernel's counters for the whole machine.</summary>
/// <param name="Usage">The same counters as a container has; the memory limit is the machine's memory.</param>
/// <param name="DiskBytes">Excludes the space that the file system reserves, so that the used share is that of df(1).</param>
internal sealed record MachineCounters(TaskUsage Usage, int Processors, long DiskUsedBytes, long DiskBytes)
{
    /// <summary>Devices of containers repeat traffic that has already passed the machine's own.</summary>
    private static readonly string[] InnerDevices = ["cluster", "docker", "br-"];

    /// <param name="directory">A directory on the file system to measure.</param>
    public static MachineCounters Read(string directory, DateTimeOffset now)
    {
        Api.V1.MachineUsage machine = MachineUsageReader.Read(now);
        (long received, long sent) = NetworkOf(LinesOf("/proc/self/net/route"), LinesOf("/proc/self/net/dev"));
        (long read, long written) = DisksOf(LinesOf("/proc/vmstat"));
        DiskUsage disk = DiskUsage.Of(directory);
        TaskUsage usage = new(default, now)
        {
            Cpu = TimeSpan.FromMicroseconds(machine.CpuMicroseconds),
            MemoryBytes = machine.MemoryBytes,
            MemoryLimitBytes = NodeDescriber.TotalMemoryBytes(File.ReadAllText(NodeDescriber.MemoryInfo)),
            ReceivedBytes = received,
            SentBytes = sent,
            ReadBytes = read,
            WrittenBytes = written,
        };
        return new MachineCounters(usage, Environment.ProcessorCount, disk.UsedBytes, disk.CapacityBytes);
    }

    /// <summary>Sums the devices that have routes, so that a bond and its members do not both count.</summary>
    internal static (long Received, long Sent) NetworkOf(IEnumerable<string> routes, IEnumerable<string> devices)
    {
        const int receivedColumn = 1, sentColumn = 9;
        HashSet<string> routed = [.. routes.Select(static line => line.Split('\t')[0])];
        routed.RemoveWhere(static name => InnerDevices.Any(inner => name.StartsWith(inner, StringComparison.Ordinal)));
        string[][] rows =
            [.. devices.Select(static line => line.Split([' ', ':'], StringSplitOptions.RemoveEmptyEntries))
            .Where(row => row.Length > sentColumn && routed.Contains(row[0]))];
        return (rows.Sum(static row => Number(row[receivedColumn])), rows.Sum(static row => Number(row[sentColumn])));
    }

    /// <summary>Reads <c>pgpgin</c> and <c>pgpgout</c>, which count KiB despite their names.</summary>
    internal static (long Read, long Written) DisksOf(IEnumerable<string> lines)
    {
        string[] pages = [.. lines.Where(static line => line.StartsWith("pgpg", StringComparison.Ordinal))];
        return (Bytes("pgpgin "), Bytes("pgpgout "));

        long Bytes(string key) =>
            1024 * pages.Where(line => line.StartsWith(key, StringComparison.Ordinal))
                .Sum(line => Number(line[key.Length..]));
    }

    private static IEnumerable<string> LinesOf(string file) => File.Exists(file) ? File.ReadLines(file) : [];

    private static long Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;
}
