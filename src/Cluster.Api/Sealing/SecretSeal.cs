using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Cluster.Api.Codec;
using Google.Protobuf;

namespace Cluster.Api.Sealing;

/// <summary>
/// Covers what is in secrets and configs between a manager and an agent, within TLS: the buffers of a connection keep what went through them for
/// long, and nobody can clear them all, so they never have it. Both ends take the next key with each content, and forget the last: who reads one
/// from memory opens nothing that came before. For one session; each end uses it in the order of the stream, and one thread at a time.
/// </summary>
public sealed class FileSeal : IDisposable
{
    private const int KeyBytes = 32, TagBytes = 16;

    /// <summary>Each key covers one content.</summary>
    private static readonly byte[] Nonce = new byte[12];

    private readonly ECDiffieHellman _own = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
    private byte[]? _key;

    public FileSeal() => PublicKey = ByteString.CopyFrom(_own.ExportSubjectPublicKeyInfo());

    /// <summary>For the other end.</summary>
    public ByteString PublicKey { get; }

    public void Dispose()
    {
        _own.Dispose();
        CryptographicOperations.ZeroMemory(_key);
    }

    /// <summary>Covers the secrets and configs that are in the message.</summary>
    /// <param name="reader">The agent's public key; empty: it is of a version that opens nothing.</param>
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

    /// <exception cref="CodecException">It was not sealed for this session, or is not the next one.</exception>
    public PackedItem Open(PackedItem item)
    {
        if (item.Key.Kind != AssignmentKind.File) return item;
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

    /// <summary>The key for one content; what is kept gives those that follow.</summary>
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
