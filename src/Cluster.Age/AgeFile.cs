using System.Text;

namespace Cluster.Age;

/// <summary>Encrypts and decrypts small files in memory, such as those that are committed to a repository.</summary>
public static class AgeFile
{
    /// <summary>Each recipient costs a key agreement with each identity.</summary>
    public const int MaxRecipients = 16;

    private const int ArmorColumns = 64;
    private const int SniffedBytes = 1024;

    /// <summary>Returns the armored form, which is text and so survives Git and editors.</summary>
    public static string Encrypt(ReadOnlySpan<byte> content, IEnumerable<IAgeRecipient> recipients)
    {
        using MemoryStream file = new();
        using (AgeWriter writer = new(file, recipients))
        {
            writer.Write(content);
            writer.Finish();
        }

        StringBuilder text = new("-----BEGIN AGE ENCRYPTED FILE-----\n");
        foreach (char[] line in Convert.ToBase64String(file.ToArray()).Chunk(ArmorColumns))
        {
            text.Append(line).Append('\n');
        }

        return text.Append("-----END AGE ENCRYPTED FILE-----\n").ToString();
    }

    /// <summary>Decrypts a binary or armored file, also one whose line ends were converted.</summary>
    /// <returns>Null if the file is for none of the identities.</returns>
    /// <exception cref="AgeException">It is not an age file, or is damaged.</exception>
    public static byte[]? Decrypt(ReadOnlySpan<byte> file, IReadOnlyList<IAgeIdentity> identities)
    {
        if (AgeArmor.IsBeginning(file[..Math.Min(file.Length, SniffedBytes)]))
        {
            using AgeArmor armor = new(new MemoryStream(file.ToArray()));
            return Open(armor, identities);
        }

        if (!AgeHeader.IsBeginning(file))
        {
            throw new AgeException("it is not an age file");
        }

        // A binary file begins with text, so Git may convert its line ends, and an editor may add a last one. Undoing
        // that is safe, because a wrong guess fails the authentication.
        bool isConverted = file.StartsWith("age-encryption.org/v1\r\n"u8);
        byte[] binary = isConverted ? WithLineFeeds(file) : file.ToArray();
        try
        {
            return Open(new MemoryStream(binary), identities);
        }
        catch (AgeException) when (binary[^1] == '\n')
        {
            return Open(new MemoryStream(binary[..^1]), identities);
        }
    }

    private static byte[] WithLineFeeds(ReadOnlySpan<byte> file) =>
        Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(file).Replace("\r\n", "\n", StringComparison.Ordinal));

    private static byte[]? Open(Stream file, IReadOnlyList<IAgeIdentity> identities)
    {
        AgeHeader header = AgeHeader.Read(file);
        if (header.HasPassphrase)
        {
            throw new AgeException("it is encrypted with a passphrase, not to a recipient");
        }

        if (header.Recipients > MaxRecipients)
        {
            throw new AgeException($"it has {header.Recipients} recipients, and at most {MaxRecipients} are allowed");
        }

        if (header.Open(identities) is not { } fileKey)
        {
            return null;
        }

        using AgeReader reader = new(file, fileKey);
        using MemoryStream content = new();
        reader.CopyTo(content);
        return content.ToArray();
    }
}
