using System.Text.Json.Nodes;
using Cluster.Compose.Yaml;

namespace Cluster.Compose.Export;

/// <summary>Converts a document that this project has written to JSON, which is a Compose file with the same meaning.</summary>
public static class ComposeJson
{
    /// <exception cref="FormatException">The document is too large to be a Compose file.</exception>
    public static JsonObject Of(string document)
    {
        try
        {
            return Of(YamlReader.Read(document)) as JsonObject ?? [];
        }
        catch (YamlFormatException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private static JsonNode? Of(YamlValue? value) =>
        value switch
        {
            YamlMap map => new JsonObject(
                map.Entries.Select(static one => KeyValuePair.Create(one.Key, Of(one.Value)))
            ),
            YamlList list => new JsonArray([.. list.Items.Select(Of)]),
            YamlText { IsNull: false } text => OfScalar(text),
            _ => null,
        };

    private static JsonNode? OfScalar(YamlText scalar)
    {
        // Parsing keeps the digits of 1.10, which may be a version.
        bool isLiteral = scalar.Text is "true" or "false" || IsJsonNumber(scalar.Text);
        return isLiteral && !scalar.IsQuoted ? JsonNode.Parse(scalar.Text) : JsonValue.Create(scalar.Text);
    }

    /// <summary>JSON has no number with a leading zero, so a mode such as 0440 stays text.</summary>
    private static bool IsJsonNumber(string text) =>
        PlainText.IsNumber(text) && text.TrimStart('-') is not ['0', not '.', ..];
}
