using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Model;

namespace Cluster.Compose.Yaml;

/// <summary>Reads and writes YAML files other than Compose files, within the same limits. Pure.</summary>
public static class YamlTree
{
    /// <summary>Every scalar becomes a string, and null an empty one. Errors quote nothing, as the text may be secret.</summary>
    /// <param name="lines">Receives the line of the key of each value in a map.</param>
    public static Result<JsonNode> Parse(string text, IDictionary<JsonNode, int>? lines = null)
    {
        try
        {
            return ToNode(YamlReader.Read(text), lines);
        }
        catch (YamlFormatException e)
        {
            return ClusterError.Invalid($"it has invalid YAML at line {e.Position.Line}, column {e.Position.Column}");
        }
    }

    /// <summary>Keys are in alphabetical order.</summary>
    public static string Write(JsonNode tree) => new YamlWriter(static text => text).Write(ToValue(tree));

    private static YamlValue ToValue(JsonNode? node) =>
        node switch
        {
            JsonObject map => new YamlMap(
                default,
                [.. map.Select(static entry => new YamlEntry(entry.Key, default, ToValue(entry.Value)))]
            ),
            JsonArray list => new YamlList(default, [.. list.Select(ToValue)]),
            JsonValue text when text.GetValueKind() == JsonValueKind.String => YamlText.Of(text.GetValue<string>()),
            _ => new YamlText(default, node?.ToJsonString() ?? "null", isQuoted: false),
        };

    private static KeyValuePair<string, JsonNode?> ToProperty(YamlEntry entry, IDictionary<JsonNode, int>? lines)
    {
        JsonNode value = ToNode(entry.Value, lines);
        lines?.Add(value, entry.Position.Line);
        return new(entry.Key, value);
    }

    private static JsonNode ToNode(YamlValue? value, IDictionary<JsonNode, int>? lines) =>
        value switch
        {
            YamlMap map => new JsonObject(map.Entries.Select(entry => ToProperty(entry, lines))),
            YamlList list => new JsonArray([.. list.Items.Select(item => ToNode(item, lines))]),
            YamlText { IsNull: false } scalar => JsonValue.Create(scalar.Text),
            _ => JsonValue.Create(""),
        };
}
