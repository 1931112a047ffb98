namespace Cluster.Containers.Images;

/// <summary>A stream that reports the byte count of each read, and disposes the underlying stream.</summary>
internal sealed class CountedStream(Stream source, Action<long> count) : ForwardStream
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read = await source.ReadAsync(buffer, cancellationToken);
        count(read);
        return read;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) source.Dispose();
        base.Dispose(disposing);
    }
}
