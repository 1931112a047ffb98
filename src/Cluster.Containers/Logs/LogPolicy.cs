using System.Globalization;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Logs;

/// <summary>
/// The retention policy of a task's log. The oldest segment is deleted when all together exceed
/// <paramref name="TotalBytes"/>.
/// </summary>
internal sealed record LogPolicy(long SegmentBytes, long TotalBytes)
{
    /// <summary>The policy for a service that sets none. Docker's default is unlimited, which fills disks.</summary>
    public static readonly LogPolicy Default = new(LargestSegmentBytes, 64L << 20);

    /// <summary>
    /// Segments are read from their beginning after a restart, so they stay small regardless of max-size.
    /// </summary>
    private const long LargestSegmentBytes = 8L << 20;
    private const long SmallestSegmentBytes = 4096;

    /// <summary>The cap on max-size, so that its product with max-file cannot overflow.</summary>
    private const long LargestSize = 1L << 40;

    /// <summary>Returns null for the driver <c>none</c>. All other drivers keep a local copy.</summary>
    public static LogPolicy? Of(LogDriver? driver)
    {
        if (driver is null) return Default;
        if (driver.Name == LogDriver.None) return null;
        if (LogDriver.OptionsOf(driver.Name) is null)
            throw new RuntimeException($"this version does not support the log driver '{driver.Name}'", IsTemporary: false);
        if (driver.Options.Get("max-size") is null && driver.Options.Get("max-file") is null) return Default;
        long size = driver.Options.Get("max-size") is { } maxSize ? ParseSize(maxSize) : Default.TotalBytes;
        long files = driver.Options.Get("max-file") is not { } maxFile ? 1
            : long.TryParse(maxFile, NumberStyles.Integer, CultureInfo.InvariantCulture, out long count) && count is > 0 and <= 1000 ? count
            : throw new RuntimeException($"the log option max-file '{maxFile}' is not a number from 1 to 1000", IsTemporary: false);
        long total = Math.Max(size * files, SmallestSegmentBytes);
        return new LogPolicy(Math.Clamp(Math.Min(size, total / 2), SmallestSegmentBytes, LargestSegmentBytes), total);
    }

    /// <summary>Returns null if the directory has no valid policy file.</summary>
    public static LogPolicy? Read(LogDirectory directory) =>
        File.Exists(directory.Policy) && File.ReadAllText(directory.Policy).Split(' ') is [var segment, var total]
        && long.TryParse(segment, NumberStyles.None, CultureInfo.InvariantCulture, out long segmentBytes)
        && long.TryParse(total, NumberStyles.None, CultureInfo.InvariantCulture, out long totalBytes)
            ? new LogPolicy(segmentBytes, totalBytes)
            : null;

    public void Write(LogDirectory directory) =>
        File.WriteAllText(directory.Policy, string.Create(CultureInfo.InvariantCulture, $"{SegmentBytes} {TotalBytes}"));

    private static long ParseSize(string text) => ByteSize.Parse(text) is { IsOk: true, Value: > 0 } size
        ? Math.Min(size.Value, LargestSize)
        : throw new RuntimeException($"the log option max-size '{text}' is not a size such as 10m", IsTemporary: false);
}
