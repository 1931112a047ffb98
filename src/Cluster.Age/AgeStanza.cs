using System.Security.Cryptography;

namespace Cluster.Age;

/// <summary>One entry of an age header: the file key, sealed for one recipient.</summary>
/// <param name="Arguments">The recipient type, followed by type-specific arguments.</param>
/// <param name="Body">The sealed key.</param>
public sealed record AgeStanza(string[] Arguments, byte[] Body)
{
    private const int TagBytes = 16;

    public string Kind => Arguments[0];

    /// <param name="wrapKey">A single-use key, which is why the nonce can be zero.</param>
    /// <param name="fileKey">The key to seal.</param>
    /// <param name="arguments">The arguments from which the recipient derives the wrapping key.</param>
    public static AgeStanza Seal(byte[] wrapKey, byte[] fileKey, params string[] arguments)
    {
        byte[] body = new byte[fileKey.Length + TagBytes];
        using ChaCha20Poly1305 cipher = new(wrapKey);
        cipher.Encrypt(new byte[12], fileKey, body.AsSpan(0, fileKey.Length), body.AsSpan(fileKey.Length));
        return new AgeStanza(arguments, body);
    }

    /// <returns>The file key, or null if the wrapping key is wrong.</returns>
    public byte[]? Open(byte[] wrapKey)
    {
        if (Body.Length != AgeHeader.FileKeyBytes + TagBytes) throw AgeHeader.Damaged;
        byte[] fileKey = new byte[AgeHeader.FileKeyBytes];
        using ChaCha20Poly1305 cipher = new(wrapKey);
        try
        {
            cipher.Decrypt(new byte[12], Body.AsSpan(0, fileKey.Length), Body.AsSpan(fileKey.Length), fileKey);
            return fileKey;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }
}
