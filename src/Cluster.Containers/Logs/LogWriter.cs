using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs;

/// <summary>
/// Appends lines to a task's segments, starts a new segment when the last is full, and deletes the oldest when the
/// total is too large. Recovers each stream's position from the stored records. Used by one thread at a time.
/// </summary>
internal sealed class LogWriter : IDisposable
{
    private readonly LogDirectory _directory;
    private readonly LogPolicy _policy;
    private readonly Queue<(long Number, long Bytes)> _older = new();
    private readonly long[] _positions = new long[2];
    private SafeFileHandle _file;
    private long _number;
    private long _length = LogSegmentHeader.Bytes;
    private long _olderBytes;

    public LogWriter(LogDirectory directory, LogPolicy policy)
    {
        (_directory, _policy) = (directory, policy);
        List<long> numbers = directory.Segments();
        for (int i = 0; i + 1 < numbers.Count; i++)
        {
            long bytes = new FileInfo(directory.Segment(numbers[i])).Length;
            _older.Enqueue((numbers[i], bytes));
            _olderBytes += bytes;
        }

        _number = numbers.Count == 0 ? 1 : numbers[^1];
        _file = numbers.Count == 0 ? Begin(_number) : Recover(_number);
    }

    /// <summary>Returns how far the container's output on this stream has been collected.</summary>
    public long Position(ContainerStream stream) => _positions[(int)stream];

    /// <summary>
    /// Stores complete records written with <see cref="LogRecord.Write"/>; a record never spans segments. After a
    /// failure, <see cref="Position"/> shows how many of them were stored.
    /// </summary>
    public void Append(ContainerStream stream, ReadOnlySpan<byte> records)
    {
        int count = 0;
        long position = Position(stream);
        while (LogRecord.TryRead(records[count..], out LogRecordHeader entry))
        {
            long end = _length + count;
            if (end > LogSegmentHeader.Bytes && end + entry.RecordBytes > _policy.SegmentBytes)
            {
                Write(stream, records[..count], position);
                Rotate();
                records = records[count..];
                count = 0;
            }

            count += entry.RecordBytes;
            position = entry.Position;
        }

        Write(stream, records[..count], position);
    }

    /// <summary>
    /// Deletes in advance the segments that storing this much output would displace; a record is always longer than its
    /// line.
    /// </summary>
    public void MakeRoomFor(long waitingBytes) => MakeRoom(_length + waitingBytes);

    public void Dispose() => _file.Dispose();

    private void Write(ContainerStream stream, ReadOnlySpan<byte> records, long position)
    {
        RandomAccess.Write(_file, records, _length);
        _length += records.Length;
        _positions[(int)stream] = position;
    }

    /// <summary>
    /// May fail at any step, for example on a full disk, and can be retried: the current segment changes only once the
    /// next exists.
    /// </summary>
    private void Rotate()
    {
        MakeRoom(_length + _policy.SegmentBytes);
        SafeFileHandle next = Begin(_number + 1);
        _file.Dispose();
        _older.Enqueue((_number, _length));
        _olderBytes += _length;
        (_file, _number, _length) = (next, _number + 1, LogSegmentHeader.Bytes);
        MakeRoom(_policy.SegmentBytes); // the limit may have room for one segment only
    }

    /// <summary>Deletes the oldest segments until this many bytes of the limit are free.</summary>
    private void MakeRoom(long bytes)
    {
        while (_older.Count > 0 && _olderBytes + bytes > _policy.TotalBytes)
        {
            File.Delete(_directory.Segment(_older.Peek().Number));
            _olderBytes -= _older.Dequeue().Bytes;
        }
    }

    /// <summary>A segment without a header would lose the positions, so it is renamed only once it has one.</summary>
    private SafeFileHandle Begin(long number)
    {
        File.WriteAllBytes(_directory.Next, LogSegmentHeader.Encode(_positions[0], _positions[1]));
        File.Move(_directory.Next, _directory.Segment(number), overwrite: true);
        return Open(number);
    }

    /// <summary>Finds the end of the last segment, and truncates a partial record left by a crash.</summary>
    private SafeFileHandle Recover(long number)
    {
        byte[] bytes = File.ReadAllBytes(_directory.Segment(number));
        if (!LogSegmentHeader.TryDecode(bytes, out _positions[0], out _positions[1])) return Begin(number);
        int end = LogSegmentHeader.Bytes;
        while (LogRecord.TryRead(bytes.AsSpan(end), out LogRecordHeader entry))
        {
            _positions[(int)entry.Stream] = entry.Position;
            end += entry.RecordBytes;
        }

        SafeFileHandle file = Open(number);
        RandomAccess.SetLength(file, end);
        _length = end;
        return file;
    }

    private SafeFileHandle Open(long number) =>
        File.OpenHandle(_directory.Segment(number), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
}
