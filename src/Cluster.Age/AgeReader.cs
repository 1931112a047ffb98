using System.Security.Cryptography;

namespace Cluster.Age;

/// <summary>
/// Decrypts the payload after an age header. It never returns modified data, and throws if the file is truncated.
/// </summary>
public sealed class AgeReader : Stream
{
    private const int ChunkBytes = ChunkCipher.ClearBytes + ChunkCipher.TagBytes;

    private readonly Stream _file;
    private readonly ChunkCipher _cipher;
    private readonly byte[] _clear = new byte[ChunkCipher.ClearBytes];

    /// <summary>The buffer has one extra byte, whose presence shows that the chunk is not the last.</summary>
    private readonly byte[] _chunk = new byte[ChunkBytes + 1];

    private int _ahead;
    private int _at;
    private int _end;
    private bool _isAtEnd;

    /// <param name="file">The stream, positioned after the header. It is closed with this reader.</param>
    /// <param name="fileKey">The file key from the header.</param>
    public AgeReader(Stream file, byte[] fileKey)
    {
        _file = file;
        byte[] nonce = new byte[ChunkCipher.NonceBytes];
        if (file.ReadAtLeast(nonce, nonce.Length, throwOnEndOfStream: false) < nonce.Length) throw Damaged;
        _cipher = new ChunkCipher(fileKey, nonce);
    }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    private static AgeException Damaged => new("it is truncated or was modified");

    public override int Read(Span<byte> buffer)
    {
        if (_at == _end && !_isAtEnd) ReadChunk();
        int count = Math.Min(buffer.Length, _end - _at);
        _clear.AsSpan(_at, count).CopyTo(buffer);
        _at += count;
        return count;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _cipher.Dispose();
            _file.Dispose();
        }

        base.Dispose(disposing);
    }

    private void ReadChunk()
    {
        bool isFirst = _end == 0;
        int count = _ahead + _file.ReadAtLeast(_chunk.AsSpan(_ahead), _chunk.Length - _ahead, throwOnEndOfStream: false);
        _isAtEnd = count <= ChunkBytes;
        int length = Math.Min(count, ChunkBytes);

        // Only an empty file has an empty chunk.
        if (length < ChunkCipher.TagBytes || (length == ChunkCipher.TagBytes && !isFirst)) throw Damaged;
        try
        {
            _cipher.Open(_chunk.AsSpan(0, length), _isAtEnd, _clear.AsSpan(0, length - ChunkCipher.TagBytes));
        }
        catch (AuthenticationTagMismatchException)
        {
            throw Damaged;
        }

        (_at, _end) = (0, length - ChunkCipher.TagBytes);
        _ahead = count - length;
        _chunk[0] = _chunk[^1];
    }
}
