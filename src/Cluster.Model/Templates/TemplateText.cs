using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Cluster.Model.Templates;

/// <summary>Formats values as Go prints them.</summary>
internal static partial class TemplateText
{
    private const int MaxWidth = 1_000;

    /// <summary>
    /// Formats strings unquoted, lists as <c>[a b]</c>, maps as <c>map[a:b]</c>, and nil as an empty string.
    /// </summary>
    public static string Of(JsonNode? value) => value switch
    {
        null => "",
        JsonArray list => $"[{string.Join(' ', list.Select(Of))}]",
        JsonObject map => $"map[{string.Join(' ', map.Select(field => $"{field.Key}:{Of(field.Value)}"))}]",
        _ => value.ToString(),
    };

    /// <summary>Returns the length of a string, and 0 for any other value.</summary>
    public static int LengthOf(JsonNode? value) => value is JsonValue text && text.TryGetValue(out string? characters) ? characters.Length : 0;

    /// <summary>Returns the value as a number, even if it is stored as a string, as a task's slot is.</summary>
    public static decimal? NumberOf(JsonNode? value) =>
        value is JsonValue && decimal.TryParse(value.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number)
            ? number
            : null;

    public static string Format(JsonNode?[] arguments)
    {
        if (arguments is not [JsonValue first, ..] || !first.TryGetValue(out string? format))
            throw new TemplateException("printf needs a format string first, such as \"%s-%s\"");
        int next = 1;
        string text = Verb().Replace(format, match =>
        {
            if (match.Value == "%%") return "%";
            if (next == arguments.Length) throw new TemplateException("printf has fewer values than its format needs");
            return Format(match, arguments[next++]);
        });
        return next == arguments.Length ? text : throw new TemplateException("printf has more values than its format needs");
    }

    private static string Format(Match match, JsonNode? value)
    {
        string flags = match.Groups["flags"].Value, precision = match.Groups["precision"].Value;
        int? digits = precision.Length == 0 ? null : Size(precision);
        string text = match.Groups["verb"].Value switch
        {
            "s" or "v" => digits is { } most && most < Of(value).Length ? Of(value)[..most] : Of(value),
            "q" => $"\"{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(Of(value))}\"",
            "t" when value?.GetValueKind() is JsonValueKind.True or JsonValueKind.False => Of(value),
            "d" when NumberOf(value) is { } number && decimal.IsInteger(number) => number.ToString("0", CultureInfo.InvariantCulture),
            "f" when NumberOf(value) is { } number => number.ToString($"F{digits ?? 6}", CultureInfo.InvariantCulture),
            "d" or "f" or "t" => throw new TemplateException("printf has a value whose type does not match its format", match.Value),
            _ => throw new TemplateException("printf does not support this verb; you can use %s, %v, %q, %d, %f, %t and %%", match.Value),
        };
        int width = match.Groups["width"] is { Length: > 0 } wanted ? Size(wanted.Value) : 0;
        if (flags.Contains('-', StringComparison.Ordinal)) return text.PadRight(width);
        if (!flags.Contains('0', StringComparison.Ordinal)) return text.PadLeft(width);
        return text.StartsWith('-') ? "-" + text[1..].PadLeft(width - 1, '0') : text.PadLeft(width, '0');
    }

    private static int Size(string digits) => int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int size) && size <= MaxWidth
        ? size
        : throw new TemplateException($"printf writes at most {MaxWidth} characters for a value that needs fewer");

    [GeneratedRegex(@"%(%|(?<flags>[-0]*)(?<width>\d*)(\.(?<precision>\d+))?(?<verb>.?))", RegexOptions.Singleline)]
    private static partial Regex Verb();
}
