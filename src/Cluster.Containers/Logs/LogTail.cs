using System.Buffers;
using System.Text;

namespace Cluster.Containers.Logs;

/// <summary>
/// Collects the output of one task: reads new data, timestamps and stores its lines, and frees the space. Pending
/// output counts towards the size limit: if a container writes too fast, the oldest output is dropped unread, and a log
/// line reports how much. Used by one thread at a time, which the <see cref="LogCollector"/> ensures; readers wait for
/// <see cref="Changed"/>.
/// </summary>
internal sealed class LogTail : IDisposable
{
    private const int ReadBytes = 64 * 1024;

    private readonly LogPolicy _policy;
    private readonly LogWriter _writer;
    private readonly RawOutput[] _outputs;

    /// <summary>
    /// The factor by which each stream's output grew when it was last stored: the record of a short line is many times
    /// its size.
    /// </summary>
    private readonly double[] _growth = [1, 1];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public LogTail(LogDirectory directory, LogPolicy policy)
    {
        directory.Create();
        _policy = policy;
        _writer = new LogWriter(directory, policy);
        _outputs =
        [
            new RawOutput(directory.Stdout, _writer.Position(ContainerStream.Stdout)),
            new RawOutput(directory.Stderr, _writer.Position(ContainerStream.Stderr)),
        ];
    }

    /// <summary>Completes when there is more to read, or the log has ended.</summary>
    public Task Changed => _changed.Task;

    /// <summary>Completes when the log has ended.</summary>
    public Task Ended => _ended.Task;

    public bool IsEnded => _ended.Task.IsCompleted;

    /// <summary>The last poll could not store its output, and that was logged.</summary>
    public bool IsStuck { get; set; }

    /// <summary>All output has been collected, and the collector will be notified of more.</summary>
    public bool IsQuiet { get; set; }

    /// <summary>The number of bytes that the container has written to each stream.</summary>
    public (long Stdout, long Stderr) Printed => (_outputs[(int)ContainerStream.Stdout].Length, _outputs[(int)ContainerStream.Stderr].Length);

    public bool HasStored((long Stdout, long Stderr) printed) =>
        _writer.Position(ContainerStream.Stdout) >= printed.Stdout && _writer.Position(ContainerStream.Stderr) >= printed.Stderr;

    /// <summary>
    /// Collects pending output, up to a limit per call, and returns true if there may be more. Line order is preserved
    /// only within a stream.
    /// </summary>
    public bool Pump(DateTimeOffset now, bool isLast)
    {
        if (!IsEnded && Waiting(ContainerStream.Stdout) + Waiting(ContainerStream.Stderr) > 0) MakeRoom(now);
        bool hasMore = Pump(ContainerStream.Stdout, now, isLast) | Pump(ContainerStream.Stderr, now, isLast);
        if (isLast && !hasMore)
        {
            _ended.TrySetResult();
            _changed.TrySetResult();
        }

        return hasMore;
    }

    public void Dispose()
    {
        _ended.TrySetResult();
        _changed.TrySetResult();
        _writer.Dispose();
        foreach (RawOutput output in _outputs) output.Dispose();
    }

    private long Waiting(ContainerStream stream) => _outputs[(int)stream].Length - _writer.Position(stream);

    /// <summary>
    /// Pending output may take half of the limit once stored, since the current segment can take the other half. Any
    /// more would only displace itself, so it is dropped.
    /// </summary>
    private void MakeRoom(DateTimeOffset now)
    {
        long share = _policy.TotalBytes / 4;
        if (Stored(ContainerStream.Stdout) + Stored(ContainerStream.Stderr) > 2 * share)
        {
            Drop(ContainerStream.Stdout, share, now);
            Drop(ContainerStream.Stderr, share, now);
        }

        _writer.MakeRoomFor(Waiting(ContainerStream.Stdout) + Waiting(ContainerStream.Stderr));
    }

    private double Stored(ContainerStream stream) => Waiting(stream) * _growth[(int)stream];

    /// <summary>
    /// Frees the space first, since the disk may be too full for the notice. If this process crashes in between, the
    /// same output is still pending and is dropped again.
    /// </summary>
    private void Drop(ContainerStream stream, long storedBytes, DateTimeOffset now)
    {
        long position = _writer.Position(stream), dropped = Waiting(stream) - (long)(storedBytes / _growth[(int)stream]);
        if (dropped <= 0) return;
        long next = _outputs[(int)stream].LineAfter(position + dropped);
        _outputs[(int)stream].Free(next);
        byte[] note = Encoding.UTF8.GetBytes(
            $"[{next - position} bytes of output were dropped here: the output exceeded the size limit of this log]");
        byte[] record = new byte[LogRecord.SizeOf(note.Length)];
        LogRecord.Write(record, now, stream, next, note);
        _writer.Append(stream, record);
    }

    private bool Pump(ContainerStream stream, DateTimeOffset now, bool isLast)
    {
        if (IsEnded) return false;
        RawOutput output = _outputs[(int)stream];
        long position = _writer.Position(stream);
        if (output.Length <= position) return false;
        // The buffers are rented, because there are many tails and most are idle.
        byte[] input = ArrayPool<byte>.Shared.Rent(ReadBytes), records = ArrayPool<byte>.Shared.Rent(ReadBytes * 2);
        try
        {
            int count = output.Read(input.AsSpan(0, ReadBytes), position);
            bool isAll = count < ReadBytes;
            (int used, int written) = LineSplitter.Split(input.AsSpan(0, count), position, stream, now, isLast && isAll, records);
            if (used == 0) return false;
            _growth[(int)stream] = (double)written / used;
            _writer.Append(stream, records.AsSpan(0, written));
            output.Free(position + used);
            TaskCompletionSource changed = _changed;
            _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            changed.TrySetResult();

            // The records of short lines may not all fit in the buffer; the remaining lines are still pending.
            ReadOnlySpan<byte> rest = input.AsSpan(used, count - used);
            return !isAll || (rest.Length > 0 && (isLast || rest.Length > LogRecord.MaxLineBytes || rest.Contains((byte)'\n')));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(input);
            ArrayPool<byte>.Shared.Return(records);
        }
    }
}
