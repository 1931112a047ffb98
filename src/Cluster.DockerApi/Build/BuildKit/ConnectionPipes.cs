using System.Buffers;
using System.IO.Pipelines;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>A connection as two pipes, for an HTTP/2 server or client. The end of either way ends both.</summary>
internal sealed class ConnectionPipes : IDuplexPipe, IAsyncDisposable
{
    private readonly Pipe _input = new(), _output = new();
    private readonly CancellationTokenSource _closed = new();

    /// <param name="read">Gives the bytes that arrive.</param>
    /// <param name="writeAsync">Sends bytes.</param>
    /// <param name="rewrite">May change the bytes before they are sent.</param>
    public ConnectionPipes(Reader read, Writer writeAsync, Rewrite? rewrite)
    {
        Closed = _closed.Token;
        Ended = Task.WhenAll(PumpAsync(() => ReceiveAsync(read)), PumpAsync(() => SendAsync(writeAsync, rewrite)));
    }

    public delegate IAsyncEnumerable<ReadOnlyMemory<byte>> Reader(CancellationToken ct);

    public delegate Task Writer(ReadOnlyMemory<byte> bytes, CancellationToken ct);

    /// <summary>Changes bytes in place, and returns how many can be sent. The rest comes again with more.</summary>
    public delegate int Rewrite(Span<byte> bytes, bool isFirst);

    public PipeReader Input => _input.Reader;

    public PipeWriter Output => _output.Writer;

    public CancellationToken Closed { get; }

    public Task Ended { get; }

    public Stream AsStream() => new DuplexStream(Input.AsStream(), Output.AsStream());

    /// <summary>Ends the connection. Any thread may call, also after the end.</summary>
    public void Close() => _output.Reader.CancelPendingRead();

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await Ended.WaitAsync(CancellationToken.None);
    }

    private async Task PumpAsync(Func<Task> pumpAsync)
    {
        try
        {
            await pumpAsync();
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The client has gone, or the other way has ended.
        }
        finally
        {
            await _closed.CancelAsync();
        }
    }

    private async Task ReceiveAsync(Reader read)
    {
        try
        {
            await foreach (ReadOnlyMemory<byte> part in read(Closed))
                if ((await _input.Writer.WriteAsync(part, Closed)).IsCompleted) break;
        }
        finally
        {
            await _input.Writer.CompleteAsync();
        }
    }

    private async Task SendAsync(Writer writeAsync, Rewrite? rewrite)
    {
        try
        {
            for (bool isFirst = true, isLast = false; !isLast;)
            {
                ReadResult read = await _output.Reader.ReadAsync(Closed);
                byte[] bytes = read.Buffer.ToArray();
                int count = rewrite?.Invoke(bytes, isFirst) ?? bytes.Length;
                _output.Reader.AdvanceTo(read.Buffer.GetPosition(count), read.Buffer.End);
                if (count > 0) await writeAsync(bytes.AsMemory(0, count), Closed);
                (isFirst, isLast) = (isFirst && count == 0, read.IsCompleted || read.IsCanceled);
            }
        }
        finally
        {
            await _output.Reader.CompleteAsync();
        }
    }

    private sealed class DuplexStream(Stream input, Stream output) : Stream
    {
        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException(); set => throw new NotSupportedException();
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            output.WriteAsync(buffer, cancellationToken);

        public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

        public override void Write(byte[] buffer, int offset, int count) => output.Write(buffer, offset, count);

        public override void Flush() => output.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
