using System.Runtime.CompilerServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs;

/// <summary>
/// Reads a task's stored lines, and follows them while its tail runs. Each reader has its own position, and none blocks
/// the tail.
/// </summary>
internal sealed class LogReader(LogDirectory directory, Func<LogTail?> runningTail)
{
    private const int ReadBytes = 128 * 1024;

    public async IAsyncEnumerable<ContainerLogLine> ReadAsync(LogQuery query, [EnumeratorCancellation] CancellationToken ct)
    {
        LogPlace start = query.Tail >= 0 ? FindTail(query.Tail, query.Until, new byte[ReadBytes]) : default;
        await foreach ((ContainerLogLine? line, _) in ReadFromAsync(start, query.Follow, ct))
        {
            if (line?.At > query.Until) yield break;
            if (line is not null && (query.Since is not { } since || line.At >= since)) yield return line;
        }
    }

    /// <summary>
    /// Returns the lines from a position on, each with the position after it. A null line means that no more are
    /// available now.
    /// </summary>
    public async IAsyncEnumerable<(ContainerLogLine? Line, LogPlace After)> ReadFromAsync(
        LogPlace start, bool follow, [EnumeratorCancellation] CancellationToken ct)
    {
        byte[] buffer = new byte[ReadBytes];
        (long number, long offset) = start;
        long?[] markedAt = new long?[2];
        while (true)
        {
            // Get the tail before reading, so that no line is missed in between.
            LogTail? tail = runningTail();
            Task changed = tail?.Changed ?? Task.CompletedTask;
            bool isEnded = tail is null || tail.IsEnded;
            foreach (long segment in directory.Segments().Where(candidate => candidate >= number))
            {
                long from = segment == number ? Math.Max(offset, LogSegmentHeader.Bytes) : LogSegmentHeader.Bytes;
                using SafeFileHandle? file = TryOpen(segment);
                if (file is null) continue;
                int count;
                while ((count = RandomAccess.Read(file, buffer, from)) > 0)
                {
                    int used = 0;
                    while (LogRecord.TryRead(buffer.AsSpan(used, count - used), out LogRecordHeader entry))
                    {
                        byte[] data = buffer[(used + LogRecord.HeaderBytes)..(used + entry.RecordBytes)];
                        used += entry.RecordBytes;
                        if (entry.IsMark)
                        {
                            markedAt[(int)entry.Stream] = entry.Position;
                            continue;
                        }

                        // A crash can separate a mark from its line. The positions show whether a line feed was read.
                        bool isUnterminated = !entry.GoesOn && markedAt[(int)entry.Stream] == entry.Position - entry.DataLength;
                        ContainerLogLine line = new(entry.At, entry.Stream, data) { GoesOn = entry.GoesOn, IsUnterminated = isUnterminated };
                        yield return (line, new LogPlace(segment, from + used));
                    }

                    if (used == 0) break; // the beginning of a record that is being written
                    from += used;
                    ct.ThrowIfCancellationRequested();
                }

                (number, offset) = (segment, from);
            }

            yield return (null, new LogPlace(number, offset));
            if (!follow || isEnded) yield break;
            await changed.WaitAsync(ct);
        }
    }

    /// <summary>
    /// Returns the position of the last <paramref name="lines"/> lines up to a time. A long line consists of several
    /// records.
    /// </summary>
    private LogPlace FindTail(long lines, DateTimeOffset? until, byte[] buffer)
    {
        long left = lines;
        List<long> numbers = directory.Segments();
        for (int i = numbers.Count - 1; i >= 0; i--)
        {
            List<long> offsets = Offsets(numbers[i], until, buffer, out long end);
            if (left == 0) return new LogPlace(numbers[i], end);
            if (offsets.Count >= left) return new LogPlace(numbers[i], offsets[^(int)left]);
            left -= offsets.Count;
            if (i > 0 && left == 0) return new LogPlace(numbers[i], LogSegmentHeader.Bytes);
        }

        return default;
    }

    private List<long> Offsets(long number, DateTimeOffset? until, byte[] buffer, out long end)
    {
        List<long> offsets = [];
        end = LogSegmentHeader.Bytes;
        bool[] goesOn = new bool[2];
        using SafeFileHandle? file = TryOpen(number);
        if (file is null) return offsets;
        int count;
        while ((count = RandomAccess.Read(file, buffer, end)) > 0)
        {
            int used = 0;
            while (LogRecord.TryRead(buffer.AsSpan(used, count - used), out LogRecordHeader entry))
            {
                if (!(entry.At > until) && !goesOn[(int)entry.Stream]) offsets.Add(end + used);
                goesOn[(int)entry.Stream] = entry.GoesOn;
                used += entry.RecordBytes;
            }

            if (used == 0) break;
            end += used;
        }

        return offsets;
    }

    /// <summary>Returns null if the segment has been deleted as the oldest meanwhile.</summary>
    private SafeFileHandle? TryOpen(long number)
    {
        try
        {
            return File.OpenHandle(directory.Segment(number), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
