using Cluster.Containers.Images;

namespace Cluster.Containers.Archives;

/// <summary>
/// A stream over a tar archive that limits the size of extended headers (long names, attributes), because
/// <see cref="System.Formats.Tar.TarReader"/> reads each into memory whatever its size. It never reads ahead, so that
/// it knows where the headers are. Read-only; closes the underlying stream.
/// </summary>
internal sealed class TarHeaderLimit(Stream archive) : ForwardStream
{
    /// <summary>Go has the same limit, so containerd rejects larger headers in a layer.</summary>
    private const int MaxBytes = 1 << 20;

    private const int BlockBytes = 512;
    private const int SizeAt = 124, SizeBytes = 12, TypeAt = 156;

    private readonly byte[] _block = new byte[BlockBytes];
    private ReadOnlyMemory<byte> _checked;
    private long _position;
    private long _nextHeaderAt;

    /// <summary>
    /// Must be called after the reader has returned an entry, because extended attributes can override the size in the
    /// header.
    /// </summary>
    public void FollowedBy(long contentBytes) => _nextHeaderAt = _position + Padded(contentBytes);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_checked.IsEmpty && _position != _nextHeaderAt)
        {
            int read = await archive.ReadAsync(buffer, cancellationToken);
            _position += read;
            return read;
        }

        if (_checked.IsEmpty)
        {
            int length = await archive.ReadAtLeastAsync(_block, BlockBytes, throwOnEndOfStream: false, cancellationToken);
            _checked = _block.AsMemory(0, length);
            if (BytesAbout(_checked.Span) is { } bytes) _nextHeaderAt = _position + BlockBytes + Padded(bytes);
        }

        int count = Math.Min(buffer.Length, _checked.Length);
        _checked[..count].CopyTo(buffer);
        _checked = _checked[count..];
        _position += count;
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override ValueTask DisposeAsync() => archive.DisposeAsync();

    /// <summary>Applies the same limit to a seekable archive. Must be called before each entry is read.</summary>
    /// <returns>The size of the entry's extended headers, in bytes.</returns>
    public static long Check(Stream archive)
    {
        (long start, long all) = (archive.Position, 0);
        Span<byte> header = stackalloc byte[BlockBytes];
        while (BytesAbout(header[..archive.ReadAtLeast(header, BlockBytes, throwOnEndOfStream: false)]) is { } bytes)
        {
            all += bytes;
            archive.Position += Padded(bytes);
        }

        archive.Position = start;
        return all;
    }

    /// <summary>
    /// Returns the size of an extended header's data. Null for an entry's own header and at the end of the archive.
    /// </summary>
    private static long? BytesAbout(ReadOnlySpan<byte> header)
    {
        if (header.Length < BlockBytes || header[TypeAt] is not ((byte)'x' or (byte)'g' or (byte)'L' or (byte)'K')) return null;
        ReadOnlySpan<byte> size = header.Slice(SizeAt, SizeBytes);
        long bytes = size[0] >= 0x80 ? long.MaxValue : 0; // not in octal digits: only what these cannot say
        foreach (byte digit in size)
        {
            if (bytes <= MaxBytes && digit is >= (byte)'0' and <= (byte)'7') bytes = bytes * 8 + (digit - '0');
        }

        if (bytes > MaxBytes) throw new ImageFormatException($"the archive has an entry header of more than {MaxBytes >> 20} MiB");
        return bytes;
    }

    private static long Padded(long bytes) => (bytes + BlockBytes - 1) / BlockBytes * BlockBytes;
}
