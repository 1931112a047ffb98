namespace Cluster.Age;

/// <summary>Base64 as the age header uses it: unpadded and canonical.</summary>
internal static class RawBase64
{
    public static string Encode(ReadOnlySpan<byte> content) => Convert.ToBase64String(content).TrimEnd('=');

    /// <returns>Null if the text is not in the form that <see cref="Encode"/> writes.</returns>
    public static byte[]? Decode(string text)
    {
        byte[] content = new byte[text.Length];
        bool isBase64 = Convert.TryFromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='), content, out int count);
        return isBase64 && Encode(content.AsSpan(0, count)) == text ? content[..count] : null;
    }
}
