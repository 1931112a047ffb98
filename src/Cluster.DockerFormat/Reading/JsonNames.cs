namespace Cluster.DockerFormat.Reading;

/// <summary>Finds the fields of a request by name in any case, as <see cref="JsonFields"/> reads them.</summary>
public static class JsonNames
{
    /// <summary>Returns the name as the client spelled it, or null. Of several spellings the last one counts.</summary>
    public static string? SpellingOf(this JsonObject json, string name) =>
        json.Select(static pair => pair.Key).LastOrDefault(key => key.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns null if the field is missing, or if <paramref name="json"/> is not an object.</summary>
    public static JsonNode? Field(this JsonNode? json, string name) =>
        json is JsonObject holder && holder.SpellingOf(name) is { } key ? holder[key] : null;

    /// <summary>Returns the objects in a list, and none if the field is not a list.</summary>
    public static IEnumerable<JsonObject> Objects(this JsonNode? json, string name) =>
        json.Field(name) is JsonArray list ? list.OfType<JsonObject>() : [];
}
