using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Cluster.Model.Parsing;

/// <summary>
/// Decodes text files written by users: UTF-8 with or without a byte order mark, or UTF-16 with one, as Windows saves
/// it. Any other encoding would be silently corrupted, so the offending line is reported.
/// </summary>
public static class TextFileDecoder
{
    /// <summary>The error message for the line that <see cref="TryDecode"/> reports.</summary>
    public const string Advice = "this is not UTF-8 text: save the file again as UTF-8";

    /// <summary>A Unicode noncharacter that marks undecodable input.</summary>
    private const char Unreadable = '\uFFFF';

    /// <param name="content">All bytes of the file.</param>
    /// <param name="text">The text without the byte order mark, or null if decoding fails.</param>
    /// <param name="line">The first invalid line, counted from 1.</param>
    public static bool TryDecode(ReadOnlySpan<byte> content, [NotNullWhen(true)] out string? text, out int line)
    {
        (Encoding encoding, int mark) = content switch
        {
            [0xFF, 0xFE, ..] => (Encoding.Unicode, 2),
            [0xFE, 0xFF, ..] => (Encoding.BigEndianUnicode, 2),
            [0xEF, 0xBB, 0xBF, ..] => (Encoding.UTF8, 3),
            _ => (Encoding.UTF8, 0),
        };

        text = Encoding.GetEncoding(encoding.CodePage, EncoderFallback.ExceptionFallback, new DecoderReplacementFallback($"{Unreadable}"))
            .GetString(content[mark..]);
        int wrong = text.AsSpan().IndexOfAny(Unreadable, '\0'); // a zero: UTF-16 without its mark, or no text at all
        line = wrong < 0 ? 0 : Lines(text[..wrong]).Length;
        if (wrong >= 0) text = null;
        return wrong < 0;
    }

    /// <param name="content">All bytes of the file.</param>
    /// <param name="name">The file's name, for the error message.</param>
    public static Result<string> Decode(ReadOnlySpan<byte> content, string name) =>
        TryDecode(content, out string? text, out int line) ? text : ClusterError.Invalid($"{name}, line {line}: {Advice}");

    /// <summary>
    /// Decodes a secret that was made from a user's file. Content that is not text is read as UTF-8, and left for the
    /// caller's own check to refuse.
    /// </summary>
    public static string DecodeSecret(ReadOnlySpan<byte> content) =>
        TryDecode(content, out string? text, out _) ? text : Encoding.UTF8.GetString(content);

    /// <summary>
    /// Splits text at the line endings of any operating system. Other line separator characters are kept as content.
    /// </summary>
    public static string[] Lines(string text) =>
        text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n').Split('\n');
}
