using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs.Search;

/// <summary>Opens segments, and finds the time range of one without scanning it. Times are UTC ticks.</summary>
internal static class SegmentFile
{
    /// <summary>The kernel stamps files with a coarser clock than the collector stamps lines.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    /// <summary>Returns null if the segment has been deleted or moved meanwhile.</summary>
    public static SafeFileHandle? TryOpen(LogDirectory files, long number)
    {
        try
        {
            return File.OpenHandle(
                files.Segment(number),
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete
            );
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Returns no segments if the log has been deleted or moved meanwhile.</summary>
    public static List<long> List(LogDirectory files)
    {
        try
        {
            return files.Segments();
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    /// <summary>Returns null if the log has no line.</summary>
    public static long? FirstTimeOf(LogDirectory files)
    {
        foreach (long number in List(files))
        {
            using SafeFileHandle? file = TryOpen(files, number);
            if (file is not null && FirstTimeOf(file) is { } first)
            {
                return first;
            }
        }

        return null;
    }

    /// <summary>Returns false only if no line of the segment is in the range.</summary>
    public static bool MayOverlap(SafeFileHandle file, long since, long until)
    {
        bool endsBefore = since > 0 && File.GetLastWriteTimeUtc(file).Ticks + Tolerance.Ticks < since;
        bool beginsAfter = until < long.MaxValue && FirstTimeOf(file) > until;
        return !endsBefore && !beginsAfter;
    }

    private static long? FirstTimeOf(SafeFileHandle file)
    {
        Span<byte> header = stackalloc byte[LogRecord.HeaderBytes];
        return RandomAccess.Read(file, header, LogSegmentHeader.Bytes) == header.Length
            ? LogRecord.PeekTicks(header)
            : null;
    }
}
