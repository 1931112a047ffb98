using System.Text.Json.Nodes;

namespace Cluster.Benchmarks.Swarm;

/// <summary>Reads fields that a response must have.</summary>
internal static class JsonFields
{
    public static JsonNode Field(this JsonNode node, params string[] path)
    {
        foreach (string name in path)
        {
            node = node[name] ?? throw new InvalidOperationException($"no field {name} in {node.ToJsonString()}");
        }

        return node;
    }

    /// <summary>A string or a number, as text.</summary>
    public static string Text(this JsonNode node, params string[] path) => node.Field(path).ToString();

    public static IEnumerable<JsonNode> Items(this JsonNode array) => array.AsArray().OfType<JsonNode>();
}
