using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Cluster.Age;

/// <summary>
/// Encrypts the payload after the header: a nonce, then the content in fixed-size chunks. Each chunk is sealed with its
/// index and a last-chunk flag, so none can be changed, reordered or dropped.
/// </summary>
internal sealed class ChunkCipher(byte[] fileKey, byte[] nonce) : IDisposable
{
    public const int NonceBytes = 16;
    public const int ClearBytes = 64 << 10;
    public const int TagBytes = 16;

    private readonly ChaCha20Poly1305 _cipher = new(HKDF.DeriveKey(HashAlgorithmName.SHA256, fileKey, 32, nonce, "payload"u8.ToArray()));
    private long _number;

    public void Dispose() => _cipher.Dispose();

    /// <param name="clear">The next chunk.</param>
    /// <param name="isLast">Whether this is the last chunk, the only one that may be shorter.</param>
    /// <param name="target">The output buffer, with room for the tag.</param>
    public void Seal(ReadOnlySpan<byte> clear, bool isLast, Span<byte> target) =>
        _cipher.Encrypt(NextNonce(isLast), clear, target[..clear.Length], target.Slice(clear.Length, TagBytes));

    /// <exception cref="AuthenticationTagMismatchException">The chunk is not the expected one, or its last-chunk flag
    /// is wrong.</exception>
    public void Open(ReadOnlySpan<byte> chunk, bool isLast, Span<byte> clear) =>
        _cipher.Decrypt(NextNonce(isLast), chunk[..^TagBytes], chunk[^TagBytes..], clear);

    private byte[] NextNonce(bool isLast)
    {
        byte[] next = new byte[12];
        BinaryPrimitives.WriteInt64BigEndian(next.AsSpan(3), _number++);
        next[^1] = isLast ? (byte)1 : (byte)0;
        return next;
    }
}
