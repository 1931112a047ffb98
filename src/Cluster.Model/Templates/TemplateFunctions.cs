using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cluster.Model.Templates;

/// <summary>Go's built-in template functions, and those that Docker adds.</summary>
internal static class TemplateFunctions
{
    public static readonly string[] Names =
    [
        "and", "eq", "ge", "gt", "index", "join", "le", "len", "lower", "lt", "ne", "not", "or", "print", "printf", "println", "split", "title",
        "upper",
    ];

    public static JsonNode? Call(string name, JsonNode?[] values) => (name, values) switch
    {
        ("and", [.., var last]) => Array.Find(values, static value => !IsTrue(value)) ?? (Array.TrueForAll(values, IsTrue) ? last : null),
        ("or", [.., var last]) => Array.Find(values, IsTrue) ?? last,
        ("not", [var value]) => !IsTrue(value),
        ("eq", [var one, var other, .. var more]) => Compare(one, other) == 0 || more.Any(third => Compare(one, third) == 0),
        ("ne", [var one, var other]) => Compare(one, other) != 0,
        ("lt", [var one, var other]) => Compare(one, other) < 0,
        ("le", [var one, var other]) => Compare(one, other) <= 0,
        ("gt", [var one, var other]) => Compare(one, other) > 0,
        ("ge", [var one, var other]) => Compare(one, other) >= 0,
        ("index", [var holder, .. var keys]) => keys.Aggregate(holder, Index),
        ("len", [var value]) => Length(value),
        ("print", _) => string.Concat(values.Select(TemplateText.Of)),
        ("println", _) => string.Join(' ', values.Select(TemplateText.Of)) + "\n",
        ("printf", _) => TemplateText.Format(values),
        ("upper", [var text]) => TemplateText.Of(text).ToUpperInvariant(),
        ("lower", [var text]) => TemplateText.Of(text).ToLowerInvariant(),
        ("title", [var text]) => CultureInfo.InvariantCulture.TextInfo.ToTitleCase(TemplateText.Of(text)),
        ("split", [var text, var separator]) => new JsonArray(
            [.. TemplateText.Of(text).Split(TemplateText.Of(separator)).Select(static part => (JsonNode?)part)]),

        // Docker's join takes a list, which may be missing; Swarm's takes strings.
        ("join", [null, _]) => "",
        ("join", [JsonArray list, var separator]) => string.Join(TemplateText.Of(separator), list.Select(TemplateText.Of)),
        ("join", [var separator, .. var texts]) => string.Join(TemplateText.Of(separator), texts.Select(TemplateText.Of)),
        _ => throw new TemplateException("a function has too few or too many arguments", name),
    };

    /// <summary>Empty and zero values are false.</summary>
    public static bool IsTrue(JsonNode? value) => value switch
    {
        null => false,
        JsonArray list => list.Count > 0,
        JsonObject map => map.Count > 0,
        _ => value.GetValueKind() switch
        {
            JsonValueKind.String => TemplateText.LengthOf(value) > 0,
            JsonValueKind.Number => TemplateText.NumberOf(value) != 0,
            JsonValueKind.False => false,
            _ => true,
        },
    };

    private static int Compare(JsonNode? one, JsonNode? other)
    {
        if (one is null || other is null) return (one is null ? 0 : 1) - (other is null ? 0 : 1);
        bool isText = one.GetValueKind() == JsonValueKind.String;
        if (isText != (other.GetValueKind() == JsonValueKind.String) || one is not JsonValue || other is not JsonValue)
            throw new TemplateException("strings can be compared only with strings, and numbers with numbers; .Task.Slot is a string, such as \"1\"");
        return !isText && TemplateText.NumberOf(one) is { } a && TemplateText.NumberOf(other) is { } b
            ? a.CompareTo(b)
            : string.CompareOrdinal(one.ToString(), other.ToString());
    }

    private static JsonNode? Index(JsonNode? holder, JsonNode? key) => holder switch
    {
        JsonObject map => map[TemplateText.Of(key)],
        JsonArray list when TemplateText.NumberOf(key) is { } at && at >= 0 && at < list.Count => list[(int)at],
        _ => null,
    };

    private static int Length(JsonNode? value) => value switch
    {
        JsonObject map => map.Count,
        JsonArray list => list.Count,
        _ => TemplateText.Of(value).Length,
    };
}
