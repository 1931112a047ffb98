using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Org.BouncyCastle.Crypto.Generators;

namespace Cluster.Age;

/// <summary>
/// An age passphrase, which is both recipient and identity. Each attempt costs a second and 256 MB, which makes
/// guessing expensive.
/// </summary>
/// <param name="text">The passphrase.</param>
/// <param name="workFactor">The cost as a power of two. The default is age's.</param>
public sealed class Passphrase(string text, int workFactor = 18) : IAgeRecipient, IAgeIdentity
{
    public const string Kind = "scrypt";

    /// <summary>A file may require up to 1 GB of memory.</summary>
    private const int MaxWorkFactor = 20;

    private const int SaltBytes = 16;

    public AgeStanza Wrap(byte[] fileKey)
    {
        byte[] salt = RandomNumberGenerator.GetBytes(SaltBytes);
        string factor = workFactor.ToString(CultureInfo.InvariantCulture);
        return AgeStanza.Seal(WrapKey(salt, workFactor), fileKey, Kind, RawBase64.Encode(salt), factor);
    }

    public byte[]? Unwrap(AgeStanza stanza)
    {
        if (stanza.Kind != Kind) return null;
        if (stanza.Arguments is not [_, var saltText, var factorText]) throw AgeHeader.Damaged;
        if (RawBase64.Decode(saltText) is not { Length: SaltBytes } salt) throw AgeHeader.Damaged;
        bool isNumber = int.TryParse(factorText, NumberStyles.None, CultureInfo.InvariantCulture, out int factor) && factorText[0] != '0';
        if (!isNumber) throw AgeHeader.Damaged;
        if (factor > MaxWorkFactor) throw new AgeException($"its passphrase has a work factor of {factor}, and up to {MaxWorkFactor} are allowed");
        return stanza.Open(WrapKey(salt, factor));
    }

    private byte[] WrapKey(byte[] salt, int factor) =>
        SCrypt.Generate(Encoding.UTF8.GetBytes(text), [.. "age-encryption.org/v1/scrypt"u8, .. salt], 1 << factor, r: 8, p: 1, dkLen: 32);
}
