using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Cluster.Age;

/// <summary>A public key, <c>age1…</c>.</summary>
public sealed class X25519Recipient : IAgeRecipient
{
    public const string Kind = "X25519";

    private readonly byte[] _key;

    private X25519Recipient(byte[] key) => _key = key;

    /// <returns>Null if the text is not such a key.</returns>
    public static X25519Recipient? Parse(string text) =>
        Bech32.Decode(text, "age") is { Length: X25519.PointSize } key ? new X25519Recipient(key) : null;

    public AgeStanza Wrap(byte[] fileKey)
    {
        // An ephemeral key pair, of which only the public share is kept.
        byte[] secret = RandomNumberGenerator.GetBytes(X25519.ScalarSize), share = new byte[X25519.PointSize];
        X25519.ScalarMultBase(secret, 0, share, 0);
        byte[] wrapKey = WrapKey(secret, _key, share, _key) ?? throw new AgeException("a recipient's key is weak: anyone could decrypt the file");
        return AgeStanza.Seal(wrapKey, fileKey, Kind, RawBase64.Encode(share));
    }

    /// <returns>The wrapping key, which both sides derive alike. Null if the peer's key would give the same result for
    /// every secret.</returns>
    public static byte[]? WrapKey(byte[] secret, byte[] other, byte[] share, byte[] recipient)
    {
        byte[] common = new byte[X25519.PointSize];
        return X25519.CalculateAgreement(secret, 0, other, 0, common, 0)
            ? HKDF.DeriveKey(HashAlgorithmName.SHA256, common, 32, [.. share, .. recipient], "age-encryption.org/v1/X25519"u8.ToArray())
            : null;
    }
}
