using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Cluster.Age;

/// <summary>The secret key of a recipient, <c>AGE-SECRET-KEY-1…</c>, as age-keygen writes it.</summary>
public sealed class X25519Identity : IAgeIdentity
{
    private readonly byte[] _secret;
    private readonly byte[] _recipient = new byte[X25519.PointSize];

    /// <param name="secret">32 random bytes.</param>
    public X25519Identity(byte[] secret)
    {
        _secret = secret;
        X25519.ScalarMultBase(secret, 0, _recipient, 0);
    }

    /// <summary>The public key, <c>age1…</c>.</summary>
    public string Recipient => Bech32.Encode(_recipient, "age");

    /// <returns>Null if the text is not such a key.</returns>
    public static X25519Identity? Parse(string text) =>
        Bech32.Decode(text, "age-secret-key-") is { Length: X25519.ScalarSize } secret ? new X25519Identity(secret) : null;

    public byte[]? Unwrap(AgeStanza stanza)
    {
        if (stanza.Kind != X25519Recipient.Kind) return null;
        if (stanza.Arguments is not [_, var text] || RawBase64.Decode(text) is not { Length: X25519.PointSize } share) throw AgeHeader.Damaged;
        return stanza.Open(X25519Recipient.WrapKey(_secret, share, share, _recipient) ?? throw AgeHeader.Damaged);
    }
}
