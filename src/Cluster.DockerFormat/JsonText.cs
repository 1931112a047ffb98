using System.Text.Encodings.Web;
using System.Text.Json;
using Cluster.Model.Time;

namespace Cluster.DockerFormat;

/// <summary>Writes JSON for users and programs, in field order and with minimal escaping.</summary>
public static class JsonText
{
    private const long NanosecondsPerTick = 100;

    private static readonly JsonSerializerOptions CompactOptions = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonSerializerOptions IndentedOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        WriteIndented = true,
        IndentSize = 4,
        NewLine = "\n",
    };

    public static string Compact(JsonNode? node) => node?.ToJsonString(CompactOptions) ?? "null";

    public static string Indented(JsonNode? node) => node?.ToJsonString(IndentedOptions) ?? "null";

    public static JsonObject Of(IEnumerable<KeyValuePair<string, string>> map)
    {
        JsonObject json = [];
        foreach ((string key, string value) in map) json[key] = value;
        return json;
    }

    public static JsonArray Of(IEnumerable<string> list) => [.. list.Select(item => (JsonNode?)JsonValue.Create(item))];

    /// <summary>Formats a time as RFC 3339, or returns null if it is none.</summary>
    public static JsonNode? Of(ClusterTime time) => time.IsNone ? null : time.ToString();

    /// <summary>Converts a duration to nanoseconds, saturating at the maximum.</summary>
    public static JsonNode Of(TimeSpan duration) =>
        duration.Ticks > long.MaxValue / NanosecondsPerTick ? long.MaxValue : duration.Ticks * NanosecondsPerTick;
}
