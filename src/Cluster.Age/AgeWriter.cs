using System.Security.Cryptography;

namespace Cluster.Age;

/// <summary>
/// Writes an age file, which only its recipients can read. Without <see cref="Finish"/> they detect it as truncated.
/// </summary>
public sealed class AgeWriter : IDisposable
{
    private readonly Stream _file;
    private readonly ChunkCipher _cipher;
    private readonly byte[] _clear = new byte[ChunkCipher.ClearBytes];
    private readonly byte[] _sealed = new byte[ChunkCipher.ClearBytes + ChunkCipher.TagBytes];
    private int _count;

    public AgeWriter(Stream file, IEnumerable<IAgeRecipient> recipients)
    {
        _file = file;
        byte[] fileKey = AgeHeader.Write(file, recipients), nonce = RandomNumberGenerator.GetBytes(ChunkCipher.NonceBytes);
        file.Write(nonce);
        _cipher = new ChunkCipher(fileKey, nonce);
    }

    public void Write(ReadOnlySpan<byte> content)
    {
        while (!content.IsEmpty)
        {
            // Write a chunk only when more data follows, because the last chunk is sealed as the last.
            if (_count == _clear.Length) WriteChunk(isLast: false);
            int taken = Math.Min(content.Length, _clear.Length - _count);
            content[..taken].CopyTo(_clear.AsSpan(_count));
            _count += taken;
            content = content[taken..];
        }
    }

    public void Finish() => WriteChunk(isLast: true);

    public void Dispose() => _cipher.Dispose();

    private void WriteChunk(bool isLast)
    {
        _cipher.Seal(_clear.AsSpan(0, _count), isLast, _sealed);
        _file.Write(_sealed, 0, _count + ChunkCipher.TagBytes);
        _count = 0;
    }
}
