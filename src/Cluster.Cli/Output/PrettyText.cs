using System.Globalization;

namespace Cluster.Cli.Output;

/// <summary>
/// Prints objects in human-readable form: one field per line, with nested fields indented and empty ones omitted.
/// </summary>
internal static class PrettyText
{
    /// <summary>The format of times in the JSON.</summary>
    private const string Times = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'";

    /// <param name="output">The output.</param>
    /// <param name="objects">The objects to show.</param>
    /// <param name="text">The field whose line breaks are kept, because it is the main content.</param>
    public static async Task WriteAsync(TextWriter output, IReadOnlyList<JsonObject> objects, string? text = null)
    {
        for (int i = 0; i < objects.Count; i++)
        {
            if (i > 0) await output.WriteLineAsync();
            Write(output, objects[i], "", text);
        }
    }

    private static void Write(TextWriter output, JsonObject holder, string indent, string? text)
    {
        foreach ((string key, JsonNode? value) in holder)
        {
            string name = Visible.Value(key);
            switch (value)
            {
                case null or JsonObject { Count: 0 } or JsonArray { Count: 0 }:
                    break;
                case JsonObject nested:
                    output.WriteLine($"{indent}{name}:");
                    Write(output, nested, indent + " ", text);
                    break;
                case JsonArray list when list.All(item => item is JsonValue):
                    output.WriteLine($"{indent}{name}:\t{Visible.Value(string.Join(' ', list.Select(item => item!.ToString())))}");
                    break;
                case JsonArray list:
                    output.WriteLine($"{indent}{name}:");
                    foreach (JsonNode? item in list) output.WriteLine($"{indent} {JsonText.Compact(item)}");
                    break;
                default:
                    (name, string shown) = name == text ? (name, value.ToString()) : Readable(name, value);
                    if (shown.Length > 0) output.WriteLine($"{indent}{name}:\t{shown}");
                    break;
            }
        }
    }

    /// <summary>Docker's API counts CPUs in billionths, and sizes in bytes.</summary>
    private static (string Name, string Text) Readable(string name, JsonNode value) => value.ToString() switch
    {
        var nanos when name == "NanoCPUs" => ("CPUs", CpuCount.Format(long.Parse(nanos, CultureInfo.InvariantCulture))),
        var bytes when name == "MemoryBytes" => ("Memory", ByteSize.Format(long.Parse(bytes, CultureInfo.InvariantCulture))),
        var time when DateTimeOffset.TryParseExact(time, Times, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) =>
            (name, at.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture)),
        var other => (name, Visible.Value(other)),
    };
}
