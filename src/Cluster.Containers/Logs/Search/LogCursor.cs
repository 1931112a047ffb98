using Cluster.Agent.Logs;
using Cluster.Model.Logs;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs.Search;

/// <summary>
/// A search's place in one log. Its sequences contain null wherever a block has been read, so that the search can
/// pause and report progress.
/// </summary>
/// <param name="locate">Returns the log's directory, which moves when the task is removed.</param>
/// <param name="since">In place of the plan's.</param>
internal sealed class LogCursor(
    TaskId taskId,
    Func<LogDirectory> locate,
    LogSearchPlan plan,
    long since,
    SearchBlock block
)
{
    private SegmentScanner? _scanner;
    private LogPlace _place;
    private string? _details;

    public TaskId TaskId => taskId;

    /// <summary>Null if the managers have a record of the task.</summary>
    public LogSource? Source { get; init; }

    /// <summary>No line is older, in UTC ticks.</summary>
    public long FirstAt { get; init; }

    /// <summary>The number of lines after the place that <see cref="SeekTail"/> has found.</summary>
    public long TailLines { get; private set; }

    /// <summary>Goes to the last matching lines, reading only as many segments from the end as that takes.</summary>
    public IEnumerable<FoundLogLine?> SeekTail(long lines)
    {
        List<long> segments = ListSegments();
        for (int i = segments.Count - 1; i >= 0; i--)
        {
            SegmentScanner scanner = new(plan, since, block);
            Queue<LogPlace> starts = new();
            foreach (ScannedLine? scanned in Scan(scanner, new LogPlace(segments[i], 0)))
            {
                if (scanned is null)
                {
                    yield return null;
                }
                else if (scanned.IsStart)
                {
                    starts.Enqueue(scanned.Place);
                    if (starts.Count > lines - TailLines)
                    {
                        starts.Dequeue();
                    }
                }
            }

            if (starts.TryPeek(out LogPlace first))
            {
                _place = first;
            }
            else if (i == segments.Count - 1)
            {
                _place = new LogPlace(segments[i], scanner.Place.Offset);
            }

            TailLines += starts.Count;
            if (TailLines == lines)
            {
                break;
            }
        }
    }

    /// <summary>Returns the matching lines from the place to the present end of the log.</summary>
    public IEnumerable<FoundLogLine?> Read()
    {
        _scanner ??= new SegmentScanner(plan, since, block);
        long firstSegment = _place.Segment;
        foreach (long segment in ListSegments().Where(number => number >= firstSegment))
        {
            foreach (
                ScannedLine? scanned in Scan(_scanner, segment == _place.Segment ? _place : new LogPlace(segment, 0))
            )
            {
                yield return scanned is null ? null : new FoundLogLine(taskId, Source, WithDetails(scanned.Line));
            }

            if (_scanner.Place.Segment == segment)
            {
                _place = _scanner.Place;
            }
        }
    }

    private IEnumerable<ScannedLine?> Scan(SegmentScanner scanner, LogPlace start)
    {
        // A log moves only once, so a second attempt is enough.
        using SafeFileHandle? file = SegmentFile.TryOpen(locate(), start.Segment)
            ?? SegmentFile.TryOpen(locate(), start.Segment);
        if (file is null)
        {
            yield break;
        }

        foreach (ScannedLine? scanned in scanner.Scan(file, start))
        {
            yield return scanned;
        }
    }

    private List<long> ListSegments() =>
        SegmentFile.List(locate()) is { Count: > 0 } segments ? segments : SegmentFile.List(locate());

    private ContainerLogLine WithDetails(ContainerLogLine line)
    {
        _details ??= ReadDetails();
        return _details is { Length: > 0 } details ? line with { Details = details } : line;
    }

    /// <summary>Returns null if the log has just moved.</summary>
    private string? ReadDetails()
    {
        string path = locate().Details;
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
