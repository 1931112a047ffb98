using System.Threading.Channels;
using Cluster.Api.V1;
using Google.Protobuf.Collections;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Logs;

/// <summary>
/// Merges streams of lines by time, holding one batch of each. The lines of a stream keep their order, also if its
/// clock has jumped. Everything else in a batch is passed on ahead of its lines.
/// </summary>
internal sealed class LogMerger(Func<LogBatch, Task> write)
{
    private const int MaxBatchBytes = 128 * 1024;

    /// <summary>About what ids and a time take in a message.</summary>
    private const int LineOverheadBytes = 80;

    private readonly PriorityQueue<Input, (long Ticks, int Number)> _inputs = new();
    private LogBatch _output = new();
    private int _bytes;

    public async Task RunAsync(IEnumerable<ChannelReader<LogBatch>> streams, CancellationToken ct)
    {
        foreach ((int number, ChannelReader<LogBatch> stream) in streams.Index())
        {
            await AdvanceAsync(new Input(stream, number), ct);
        }

        while (_inputs.TryDequeue(out Input? input, out _))
        {
            LogLine line = input.Lines[input.Next++];
            _output.Lines.Add(line);
            _bytes += LineOverheadBytes + line.Data.Length + line.Details.Length;
            await AdvanceAsync(input, ct);
        }

        await FlushAsync();
    }

    /// <summary>Queues the input by the time of its next line, unless it has ended.</summary>
    private async ValueTask AdvanceAsync(Input input, CancellationToken ct)
    {
        if (_bytes >= MaxBatchBytes)
        {
            await FlushAsync();
        }

        while (input.Next == input.Lines.Count)
        {
            if (input.Stream.TryRead(out LogBatch? batch))
            {
                Begin(input, batch);
                continue;
            }

            // The reader gets what is certain before the merge waits for a node.
            await FlushAsync();
            if (!await input.Stream.WaitToReadAsync(ct))
            {
                return;
            }
        }

        _inputs.Enqueue(input, (input.Lines[input.Next].AtTicks, input.Number));
    }

    private void Begin(Input input, LogBatch batch)
    {
        input.Lines = batch.Lines;
        input.Next = 0;
        _output.Sources.Add(batch.Sources);
        _output.Notes.Add(batch.Notes);
        _output.HasRetained |= batch.HasRetained;
        _bytes += batch.Sources.Sum(static source => source.CalculateSize());
    }

    private async Task FlushAsync()
    {
        if (_bytes > 0 || _output.Notes.Count > 0 || _output.HasRetained)
        {
            await write(_output);
            _output = new LogBatch();
            _bytes = 0;
        }
    }

    private sealed class Input(ChannelReader<LogBatch> stream, int number)
    {
        public ChannelReader<LogBatch> Stream => stream;

        public int Number => number;

        public RepeatedField<LogLine> Lines { get; set; } = [];

        public int Next { get; set; }
    }
}
