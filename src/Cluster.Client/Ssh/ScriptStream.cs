namespace Cluster.Client.Ssh;

/// <summary>The standard input and output of a script as one connection. Disposing it ends the script.</summary>
internal sealed class ScriptStream(ScriptProcess script) : Stream
{
    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override int Read(byte[] buffer, int offset, int count) => script.Output.Read(buffer, offset, count);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        script.Output.ReadAsync(buffer, cancellationToken);

    public override void Write(byte[] buffer, int offset, int count)
    {
        script.Input.Write(buffer, offset, count);
        script.Input.Flush();
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        // HTTP/2 does not flush, and on Windows the pipe has a buffer.
        await script.Input.WriteAsync(buffer, cancellationToken);
        await script.Input.FlushAsync(cancellationToken);
    }

    public override void Flush() { }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            script.Dispose();
        }

        base.Dispose(disposing);
    }
}
