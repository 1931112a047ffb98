using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Cluster.Api.Codec;
using Google.Protobuf;

namespace Cluster.Api.Sealing;

/// <summary>
/// Encrypts the contents of secrets and configs between a manager and an agent, inside TLS. A connection's buffers
/// retain data for a long time and cannot all be cleared, so they never get the plaintext. Both ends derive a new key
/// for each content and erase the previous one, so a key read from memory decrypts nothing earlier. An instance serves
/// one session; each end uses it in stream order, on one thread at a time.
/// </summary>
public sealed class SecretSeal : IDisposable
{
    private const int KeyBytes = 32, TagBytes = 16;

    /// <summary>A fixed nonce is safe, because each key encrypts only one content.</summary>
    private static readonly byte[] Nonce = new byte[12];

    private readonly ECDiffieHellman _own = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
    private byte[]? _key;

    public SecretSeal() => PublicKey = ByteString.CopyFrom(_own.ExportSubjectPublicKeyInfo());

    /// <summary>The public key to send to the other end.</summary>
    public ByteString PublicKey { get; }

    public void Dispose()
    {
        _own.Dispose();
        CryptographicOperations.ZeroMemory(_key);
    }

    /// <summary>Encrypts the secrets and configs in the message.</summary>
    /// <param name="reader">The agent's public key, or empty if its version cannot decrypt.</param>
    public void Seal(V1.Assignments message, ByteString reader)
    {
        for (int i = 0; i < message.Put.Count && !reader.IsEmpty; i++)
        {
            if (message.Put[i].Kind != V1.AssignmentKind.File) continue;
            V1.FileContent file = V1.FileContent.Parser.ParseFrom(message.Put[i].Content);
            if (_key is null)
            {
                Agree(reader);
                file.SealKey = PublicKey;
            }

            (file.Sealed, file.Content) = (Cover(file.Content.Span), ByteString.Empty);
            message.Put[i] = new V1.AssignmentItem(message.Put[i]) { Content = file.ToByteString() }; // others are sent the same item
        }
    }

    /// <exception cref="CodecException">The item was not encrypted for this session, or is not the next
    /// one.</exception>
    public PackedItem Open(PackedItem item)
    {
        if (item.Key.Kind != AssignmentKind.Secret) return item;
        try
        {
            V1.FileContent file = V1.FileContent.Parser.ParseFrom(item.Content);
            if (file.Sealed.IsEmpty) return item;
            if (!file.SealKey.IsEmpty) Agree(file.SealKey);
            return item with { Opened = Uncover(file.Sealed.Span) };
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new CodecException(item.Key.ToString(), e.Message);
        }
    }

    private void Agree(ByteString other)
    {
        try
        {
            using ECDiffieHellman others = ECDiffieHellman.Create();
            others.ImportSubjectPublicKeyInfo(other.Span, out _);
            using ECDiffieHellmanPublicKey key = others.PublicKey;
            _key = _own.DeriveKeyFromHash(key, HashAlgorithmName.SHA256);
            _own.Dispose(); // nobody can derive it again
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or ObjectDisposedException)
        {
            throw new CodecException("seal_key", $"is no key of curve P-256, or not the first of this session: {e.Message}");
        }
    }

    private ByteString Cover(ReadOnlySpan<byte> content)
    {
        byte[] covered = new byte[content.Length + TagBytes];
        using AesGcm cipher = Next();
        cipher.Encrypt(Nonce, content, covered.AsSpan(0, content.Length), covered.AsSpan(content.Length));
        return UnsafeByteOperations.UnsafeWrap(covered);
    }

    private ImmutableArray<byte> Uncover(ReadOnlySpan<byte> covered)
    {
        if (_key is null || covered.Length < TagBytes) throw new CodecException("sealed", "comes without a key, or is cut off");
        byte[] content = ErasedBytes.Allocate(covered.Length - TagBytes);
        using AesGcm cipher = Next();
        try
        {
            cipher.Decrypt(Nonce, covered[..^TagBytes], covered[^TagBytes..], content);
        }
        catch (AuthenticationTagMismatchException)
        {
            throw new CodecException("sealed", "is not what this session's key opens next");
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(content);
    }

    /// <summary>Returns the cipher for one content, and keeps only the key material for later ones.</summary>
    private AesGcm Next()
    {
        Span<byte> next = stackalloc byte[2 * KeyBytes];
        HKDF.Expand(HashAlgorithmName.SHA256, _key, next, "cluster file"u8);
        next[KeyBytes..].CopyTo(_key);
        AesGcm cipher = new(next[..KeyBytes], TagBytes);
        CryptographicOperations.ZeroMemory(next);
        return cipher;
    }
}

/// <summary>
/// Allocates arrays that are zeroed once they are unreachable, however many users shared them. They are pinned, because
/// a move by the garbage collector would leave a copy.
/// </summary>
public static class ErasedBytes
{
    private static readonly ConditionalWeakTable<byte[], Eraser> Erasers = [];

    public static byte[] Allocate(int length)
    {
        if (length == 0) return [];
        byte[] bytes = GC.AllocateUninitializedArray<byte>(length, pinned: true);
        Erasers.Add(bytes, new Eraser(bytes));
        return bytes;
    }

    /// <summary>Lives as long as the array is reachable from elsewhere.</summary>
    private sealed class Eraser(byte[] bytes)
    {
        ~Eraser() => CryptographicOperations.ZeroMemory(bytes);
    }
}
