namespace Cluster.Age;

/// <summary>Encodes keys as text with a checksum against typos (BIP 173, without its length limit).</summary>
internal static class Bech32
{
    private const string Alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private const int BitsPerCharacter = 5;
    private const int ChecksumCharacters = 6;

    private static readonly uint[] Generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

    /// <param name="content">The bytes.</param>
    /// <param name="prefix">The prefix in lower case, which a 1 follows.</param>
    public static string Encode(ReadOnlySpan<byte> content, string prefix)
    {
        List<int> values = [];
        int pending = 0, bits = 0;
        foreach (byte next in content)
        {
            pending = ((pending << 8) | next) & 0xfff;
            for (bits += 8; bits >= BitsPerCharacter; bits -= BitsPerCharacter) values.Add((pending >> (bits - BitsPerCharacter)) & 31);
        }

        if (bits > 0) values.Add((pending << (BitsPerCharacter - bits)) & 31);
        uint checksum = values.Concat(new int[ChecksumCharacters]).Aggregate(ChecksumOf(prefix), Add) ^ 1;
        for (int i = ChecksumCharacters - 1; i >= 0; i--) values.Add((int)(checksum >> (BitsPerCharacter * i)) & 31);
        return $"{prefix}1{string.Concat(values.Select(static value => Alphabet[value]))}";
    }

    /// <param name="text">The text, entirely in upper case or in lower case.</param>
    /// <param name="prefix">The expected prefix in lower case, which a 1 follows.</param>
    /// <returns>Null if the text has another prefix or is mistyped.</returns>
    public static byte[]? Decode(string text, string prefix)
    {
        if (text.Any(char.IsAsciiLetterLower) && text.Any(char.IsAsciiLetterUpper)) return null;
        string lower = text.ToLowerInvariant();
        if (!lower.StartsWith(prefix + '1', StringComparison.Ordinal) || lower.Length < prefix.Length + 1 + ChecksumCharacters) return null;

        uint checksum = ChecksumOf(prefix);
        List<byte> content = [];
        int pending = 0, bits = 0;
        for (int i = prefix.Length + 1; i < lower.Length; i++)
        {
            int value = Alphabet.IndexOf(lower[i], StringComparison.Ordinal);
            if (value < 0) return null;
            checksum = Add(checksum, value);
            if (i >= lower.Length - ChecksumCharacters) continue;
            pending = ((pending << BitsPerCharacter) | value) & 0xfff;
            bits += BitsPerCharacter;
            if (bits < 8) continue;
            bits -= 8;
            content.Add((byte)(pending >> bits));
        }

        bool isPadded = bits < BitsPerCharacter && (pending & ((1 << bits) - 1)) == 0;
        return checksum == 1 && isPadded ? [.. content] : null;
    }

    private static uint ChecksumOf(string prefix)
    {
        uint checksum = 1;
        foreach (char c in prefix) checksum = Add(checksum, c >> BitsPerCharacter);
        checksum = Add(checksum, 0);
        foreach (char c in prefix) checksum = Add(checksum, c & 31);
        return checksum;
    }

    private static uint Add(uint checksum, int value)
    {
        uint top = checksum >> 25;
        checksum = ((checksum & 0x1ffffff) << BitsPerCharacter) ^ (uint)value;
        for (int i = 0; i < Generator.Length; i++)
        {
            if (((top >> i) & 1) != 0) checksum ^= Generator[i];
        }

        return checksum;
    }
}
