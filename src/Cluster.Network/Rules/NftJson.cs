using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cluster.Network.Rules;

/// <summary>Reads the structure that all JSON listings of nft share; see libnftables-json(5). Pure.</summary>
internal static class NftJson
{
    /// <summary>Returns the tables, chains, rules, sets and other objects of a listing.</summary>
    /// <exception cref="IOException">It is no listing.</exception>
    public static List<(string Kind, JsonObject Item)> Objects(string json)
    {
        List<(string, JsonObject)> objects = [];
        foreach (JsonNode? entry in KindOf(Parse(json)).Body as JsonArray ?? [])
        {
            if (KindOf(entry) is (string kind and not "metainfo", JsonObject item))
                objects.Add((kind, item));
        }

        return objects;
    }

    /// <summary>Takes apart an object such as <c>{"jump": …}</c>. The kind of anything else is empty.</summary>
    public static (string Kind, JsonNode? Body) KindOf(JsonNode? node)
    {
        if (node is not JsonObject { Count: 1 } wrapper)
            return ("", null);
        (string kind, JsonNode? body) = wrapper.GetAt(0);
        return (kind, body);
    }

    private static JsonNode? Parse(string json)
    {
        try
        {
            return JsonNode.Parse(json);
        }
        catch (JsonException e)
        {
            throw new IOException($"nft lists invalid JSON: {e.Message}", e);
        }
    }
}
