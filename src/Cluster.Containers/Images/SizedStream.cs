namespace Cluster.Containers.Images;

/// <summary>
/// A stream with a known length. <see cref="System.Formats.Tar.TarWriter"/> needs the length and takes it only from
/// seekable streams, although it just reads them from their position to the end.
/// </summary>
internal sealed class SizedStream(Stream source, long length) : ForwardStream
{
    private long _position;

    public override bool CanSeek => true;

    public override long Length => length;

    public override long Position { get => _position; set => throw new NotSupportedException(); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read = await source.ReadAsync(buffer, cancellationToken);
        if (read == 0 && !buffer.IsEmpty && _position < length) throw new EndOfStreamException();
        _position += read;
        return read;
    }
}
