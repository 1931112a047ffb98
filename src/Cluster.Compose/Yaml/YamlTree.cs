using System.Text.Json.Nodes;
using Cluster.Model;

namespace Cluster.Compose.Yaml;

/// <summary>Reads YAML files other than Compose files, within the same limits. Pure.</summary>
public static class YamlTree
{
    /// <summary>Every scalar becomes a string, and null an empty one. Errors quote nothing, as the text may be secret.</summary>
    public static Result<JsonNode> Parse(string text)
    {
        try
        {
            return ToNode(YamlReader.Read(text));
        }
        catch (YamlFormatException e)
        {
            return ClusterError.Invalid($"it has invalid YAML at line {e.Position.Line}, column {e.Position.Column}");
        }
    }

    private static JsonNode ToNode(YamlValue? value) =>
        value switch
        {
            YamlMap map => new JsonObject(
                map.Entries.Select(static entry => new KeyValuePair<string, JsonNode?>(entry.Key, ToNode(entry.Value)))
            ),
            YamlList list => new JsonArray([.. list.Items.Select(ToNode)]),
            YamlText { IsNull: false } scalar => JsonValue.Create(scalar.Text),
            _ => JsonValue.Create(""),
        };
}
