using System.Globalization;

namespace Cluster.LabTests.Databases.Clients;

/// <summary>A write that the application has acknowledged.</summary>
/// <param name="At">When, by <see cref="WriteLog.Now"/>.</param>
/// <param name="Id">What was written.</param>
internal sealed record AcknowledgedWrite(TimeSpan At, string Id);

/// <summary>A time without an acknowledged write, by <see cref="WriteLog.Now"/>.</summary>
internal sealed record WriteGap(TimeSpan Start, TimeSpan End)
{
    public TimeSpan Length => End - Start;
}

/// <summary>What a client had recorded at one moment, oldest first. scripts/record writes the lines.</summary>
internal sealed record WriteLog(TimeSpan ReadAt, IReadOnlyList<AcknowledgedWrite> Writes, IReadOnlyList<string> Errors)
{
    /// <summary>The machine's uptime: a clock with hundredths of seconds that a shell reads without a process.</summary>
    public static TimeSpan Now => ParseSeconds(File.ReadAllText("/proc/uptime").Split(' ')[0]);

    public static WriteLog Read(string file)
    {
        List<AcknowledgedWrite> writes = [];
        List<string> errors = [];
        string text = File.Exists(file) ? File.ReadAllText(file) : "";

        // What follows the last line break is still being written.
        foreach (string line in text.Split('\n').SkipLast(1))
        {
            if (line.Split(' ') is [string uptime, "ok", string id])
                writes.Add(new AcknowledgedWrite(ParseSeconds(uptime), id));
            else
                errors.Add(line);
        }

        return new WriteLog(Now, writes, errors);
    }

    /// <summary>The gaps that end after that time. The last one is still open, and ends at <see cref="ReadAt"/>.</summary>
    public IEnumerable<WriteGap> GapsSince(TimeSpan start)
    {
        TimeSpan[] times = [.. Writes.Select(static write => write.At), ReadAt];
        return times.Zip(times.Skip(1), static (from, to) => new WriteGap(from, to)).Where(gap => gap.End > start);
    }

    private static TimeSpan ParseSeconds(string text) =>
        TimeSpan.FromSeconds(double.Parse(text, CultureInfo.InvariantCulture));
}
