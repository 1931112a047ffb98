using Cluster.Agent.Logs;
using Cluster.Model.Logs;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs.Search;

/// <summary>A matching line or a part of one, with the place of its record.</summary>
/// <param name="IsStart">It does not continue an earlier part.</param>
internal sealed record ScannedLine(ContainerLogLine Line, LogPlace Place, bool IsStart);

/// <summary>
/// Finds the matching lines in consecutive segments of one log, block by block. Of a record without a hit it reads only
/// the length and the flags. It allocates only for lines that match, and for parts of long lines.
/// </summary>
/// <param name="since">In place of the plan's.</param>
internal sealed class SegmentScanner(LogSearchPlan plan, long since, SearchBlock block)
{
    private readonly LongLineFilter<ScannedLine> _stdout = new(plan.Filter);
    private readonly LongLineFilter<ScannedLine> _stderr = new(plan.Filter);

    /// <summary>The place after the last scanned record.</summary>
    public LogPlace Place { get; private set; }

    /// <summary>
    /// Returns the matching lines from a place to the end of its segment, and null after each block, so that the caller
    /// regains control even if nothing matches.
    /// </summary>
    public IEnumerable<ScannedLine?> Scan(SafeFileHandle file, LogPlace start)
    {
        Place = start with { Offset = Math.Max(start.Offset, LogSegmentHeader.Bytes) };
        if (!SegmentFile.MayOverlap(file, since, plan.Until))
        {
            yield break;
        }

        List<ScannedLine> found = [];
        while (ScanBlock(block.Read(file, Place.Offset), found) is > 0 and var used)
        {
            Place = Place with { Offset = Place.Offset + used };
            foreach (ScannedLine line in found)
            {
                yield return line;
            }

            found.Clear();
            yield return null;
        }
    }

    /// <summary>Returns the offset of the first record that has the hit, goes on, or is not whole.</summary>
    private static int Skip(ReadOnlySpan<byte> records, int at, int hit)
    {
        while (hit - at >= LogRecord.HeaderBytes)
        {
            ReadOnlySpan<byte> header = records.Slice(at, LogRecord.HeaderBytes);
            int length = LogRecord.PeekDataLength(header);
            bool endsBeforeHit = (uint)length <= (uint)(hit - at - LogRecord.HeaderBytes);
            if (!endsBeforeHit || LogRecord.PeekGoesOn(header))
            {
                break;
            }

            at += LogRecord.SizeOf(length);
        }

        return at;
    }

    /// <summary>Returns the size of the whole records. A record that is being written or is damaged ends them.</summary>
    private int ScanBlock(ReadOnlySpan<byte> records, List<ScannedLine> found)
    {
        int at = 0;
        while (true)
        {
            // The hit of a long line may be in any of its parts, or span two.
            if (!_stdout.IsInLine && !_stderr.IsInLine)
            {
                at = Skip(records, at, block.NextHit(at));
            }

            if (!LogRecord.TryRead(records[at..], out LogRecordHeader header))
            {
                return at;
            }

            Examine(header, records.Slice(at + LogRecord.HeaderBytes, header.DataLength), at, found);
            at += header.RecordBytes;
        }
    }

    private void Examine(in LogRecordHeader header, ReadOnlySpan<byte> data, int at, List<ScannedLine> found)
    {
        LongLineFilter<ScannedLine> stream = header.Stream == ContainerStream.Stderr ? _stderr : _stdout;
        bool isStart = !stream.IsInLine;
        if (header.IsMark || (isStart && !IsInRange(header)))
        {
            return;
        }

        bool isWholeLine = isStart && !header.GoesOn;
        if (isWholeLine && !plan.Filter.Matches(data))
        {
            return;
        }

        ContainerLogLine line = new(header.At, header.Stream, data.ToArray()) { GoesOn = header.GoesOn };
        ScannedLine scanned = new(line, Place with { Offset = Place.Offset + at }, isStart);
        if (isWholeLine)
        {
            found.Add(scanned);
        }
        else
        {
            stream.Add(scanned, data, header.GoesOn, found);
        }
    }

    private bool IsInRange(in LogRecordHeader header)
    {
        long ticks = header.At.UtcTicks;
        return ticks >= since && ticks <= plan.Until && (plan.Stream ?? header.Stream) == header.Stream;
    }
}
