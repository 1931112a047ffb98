using System.Globalization;
using Cluster.Containers.Runtime;

namespace Cluster.Containers.Pressure;

/// <summary>Reads and writes files in /proc and /sys, which may be missing or vanish at any time.</summary>
internal static class KernelFiles
{
    private const string MemoryInfo = "/proc/meminfo";

    public static string[] LinesOf(string file)
    {
        try
        {
            return File.Exists(file) ? File.ReadAllLines(file) : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public static long NumberIn(string file) =>
        long.TryParse(LinesOf(file).FirstOrDefault(), CultureInfo.InvariantCulture, out long number) ? number : 0;

    public static void TryWrite(string file, long number)
    {
        try
        {
            using FileStream stream = new(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            stream.Write(System.Text.Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The kernel lacks the controller, or the cgroup or process is gone.
        }
    }

    /// <param name="name">A line of /proc/meminfo, such as <c>SwapFree</c>.</param>
    public static long MemoryBytes(string name)
    {
        string? line = Array.Find(LinesOf(MemoryInfo), line => line.StartsWith($"{name}:", StringComparison.Ordinal));
        string[] words = line?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return words.Length > 1 ? 1024 * long.Parse(words[1], CultureInfo.InvariantCulture) : 0;
    }

    public static long CountOomKills() => Cgroups.CountOf("oom_kill", LinesOf("/proc/vmstat"));

    /// <summary>Returns a percentage of the kernel's pressure stall information (PSI), or 0 if it has none.</summary>
    /// <param name="resource"><c>cpu</c>, <c>memory</c> or <c>io</c>.</param>
    /// <param name="who"><c>some</c> or <c>full</c>.</param>
    /// <param name="average"><c>avg10</c> or <c>avg60</c>.</param>
    public static double ReadStall(string resource, string who, string average) =>
        StallIn(LinesOf($"/proc/pressure/{resource}"), who, average);

    /// <summary>Parses lines such as <c>some avg10=1.50 avg60=0.30 avg300=0.06 total=9689650</c>.</summary>
    internal static double StallIn(IEnumerable<string> lines, string who, string average) =>
        (
            from line in lines
            let words = line.Split(' ')
            where words[0] == who
            from word in words
            where word.StartsWith($"{average}=", StringComparison.Ordinal)
            select double.Parse(word.AsSpan(average.Length + 1), CultureInfo.InvariantCulture)
        ).FirstOrDefault();
}
