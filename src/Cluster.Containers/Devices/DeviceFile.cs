using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Cluster.Containers.Devices;

/// <summary>A file of the Container Device Interface, in JSON or YAML. One that cannot be read has no devices.</summary>
internal sealed record DeviceFile(string Path, JsonNode? Root, string? Error = null)
{
    /// <summary>Aliases can nest without end.</summary>
    private const int MaxDepth = 16;

    public string Kind => TextOf(Root, "kind");

    public IEnumerable<JsonNode> Devices => ItemsOf(Root, "devices");

    public static DeviceFile Read(string path)
    {
        try
        {
            string text = File.ReadAllText(path);
            return new(path, path.EndsWith(".json", StringComparison.Ordinal) ? JsonNode.Parse(text) : FromYaml(text));
        }
        catch (Exception e) when (e is JsonException or YamlException or IOException or UnauthorizedAccessException)
        {
            return new(path, null, e.Message);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or IndexOutOfRangeException)
        {
            return new(path, null, "it is not valid YAML"); // the scanner throws these for an open bracket
        }
    }

    public static JsonNode? FieldOf(JsonNode? owner, string name) => (owner as JsonObject)?[name];

    public static IEnumerable<JsonNode> ItemsOf(JsonNode? owner, string name) =>
        (FieldOf(owner, name) as JsonArray ?? []).OfType<JsonNode>();

    public static string TextOf(JsonNode? owner, string name) => (FieldOf(owner, name) as JsonValue)?.ToString() ?? "";

    public static string[] TextsOf(JsonNode? owner, string name) =>
        [.. ItemsOf(owner, name).Select(static item => item.ToString())];

    private static JsonNode? FromYaml(string text)
    {
        YamlStream stream = new();
        stream.Load(new StringReader(text));
        return stream.Documents.Count > 0 ? Convert(stream.Documents[0].RootNode, depth: 0) : null;
    }

    private static JsonNode? Convert(YamlNode node, int depth) =>
        node switch
        {
            _ when depth > MaxDepth => null,
            YamlSequenceNode list => new JsonArray([.. list.Select(item => Convert(item, depth + 1))]),
            YamlMappingNode map => new JsonObject(
                map.Select(entry => KeyValuePair.Create(entry.Key.ToString(), Convert(entry.Value, depth + 1)))
            ),
            _ => JsonValue.Create(node.ToString()),
        };
}
