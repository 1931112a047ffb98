using System.Globalization;

namespace Cluster.Compose.Yaml;

/// <summary>Decides which unquoted values are strings, and which are numbers, in every version of YAML.</summary>
internal static class PlainText
{
    /// <summary>Some YAML version reads these words as a boolean or as null.</summary>
    private static readonly HashSet<string> Words =
        new(StringComparer.OrdinalIgnoreCase) { "true", "false", "yes", "no", "on", "off", "y", "n", "null" };

    /// <summary>
    /// Accepts names, paths and references, such as <c>lab/web:1</c> and <c>./data</c>, and sizes and durations, such
    /// as <c>1m30s</c>.
    /// </summary>
    public static bool Is(string text) => text.Length > 0 && (IsAmount(text) || (BeginsName(text) && text[^1] != ':' && !Words.Contains(text)
        && text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '/' or '-' or ':' or '@' or '=')));

    public static bool IsNumber(string text)
    {
        string digits = text.StartsWith('-') ? text[1..] : text;
        return digits.Length > 0 && char.IsAsciiDigit(digits[0]) && char.IsAsciiDigit(digits[^1])
            && digits.All(static c => char.IsAsciiDigit(c) || c == '.') && digits.Count(static c => c == '.') <= 1;
    }

    /// <summary>
    /// Gives <c>20_000</c>, <c>0x1F</c> and <c>0b101</c> as decimal numbers, as Docker does. Other texts stay as they
    /// are
    /// typed: <c>0755</c>, <c>1.10</c>, and numbers of more than 64 bits, which are keys or addresses.
    /// </summary>
    public static string AsDecimal(string text)
    {
        string sign = text.StartsWith('-') ? "-" : "";
        if (text.Length == sign.Length || !char.IsAsciiDigit(text[sign.Length])) return text;
        string digits = text[sign.Length..].Replace("_", "", StringComparison.Ordinal);
        (string rest, NumberStyles style) = digits switch
        {
            ['0', 'x' or 'X', .. var hex] => (hex, NumberStyles.AllowHexSpecifier),
            ['0', 'b' or 'B', .. var binary] => (binary, NumberStyles.AllowBinarySpecifier),
            ['0', ..] => ("", NumberStyles.None),
            _ => (digits, NumberStyles.None),
        };
        if (ulong.TryParse(rest, style, CultureInfo.InvariantCulture, out ulong number)) return $"{sign}{number}";
        return IsNumber(digits) && digits.Contains('.', StringComparison.Ordinal) ? sign + digits : text;
    }

    private static bool BeginsName(string text) => char.IsAsciiLetter(text[0]) || text[0] == '/'
        || text.StartsWith("./", StringComparison.Ordinal) || text.StartsWith("../", StringComparison.Ordinal);

    /// <summary>Excludes letters that could be read as an exponent or a base prefix.</summary>
    private static bool IsAmount(string text) =>
        char.IsAsciiDigit(text[0]) && char.IsAsciiLetter(text[^1])
            && text.All(static c => char.IsAsciiDigit(c) || c is 'h' or 'm' or 's' or 'k' or 'g');
}
