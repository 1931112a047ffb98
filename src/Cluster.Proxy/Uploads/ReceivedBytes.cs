using System.IO.Pipelines;
using Cluster.Proxy.Http;

namespace Cluster.Proxy.Uploads;

/// <summary>Buffers what a task sends, for one reader. It discards what that reader writes.</summary>
/// <param name="release">Called once, when the stream is disposed.</param>
internal sealed class ReceivedBytes(Action release) : AsyncStream
{
    private static readonly PipeOptions Inline = new(
        readerScheduler: PipeScheduler.Inline,
        useSynchronizationContext: false
    );

    private readonly Pipe _pipe = new(Inline);

    /// <summary>Never disposed, because other threads may still use its token. It has no timer.</summary>
    private readonly CancellationTokenSource _disposal = new();
    private bool _isDisposed;
    private volatile Exception? _failure;

    public CancellationToken Disposed => _disposal.Token;

    private Stream Reader => field ??= _pipe.Reader.AsStream();

    /// <summary>Waits while the reader is behind. Without a reader, the bytes are dropped.</summary>
    public async ValueTask AddAsync(ReadOnlyMemory<byte> bytes)
    {
        if (!Disposed.IsCancellationRequested)
        {
            await _pipe.Writer.WriteAsync(bytes, CancellationToken.None);
        }
    }

    /// <summary>The reader gets the failure after the bytes before it, whereas a failed pipe would drop those.</summary>
    public ValueTask EndAsync(Exception? failure)
    {
        _failure = failure;
        return _pipe.Writer.CompleteAsync();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count = await Reader.ReadAsync(buffer, Disposed);
        bool hasEnded = count == 0 && !buffer.IsEmpty;
        return hasEnded && _failure is { } failure ? throw new IOException(failure.Message, failure) : count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        ValueTask.CompletedTask;

    protected override void Dispose(bool disposing)
    {
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            _disposal.Cancel();
            _pipe.Writer.CancelPendingFlush();
            release();
        }

        base.Dispose(disposing);
    }
}
