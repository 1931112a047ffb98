namespace Cluster.Cli.Output;

/// <summary>
/// Prints inspected objects as an indented JSON list, as <c>json</c> on one line, or through a template for each.
/// </summary>
internal static class InspectFormat
{
    /// <summary>Top-level fields that objects of any kind may lack. Any other missing field is a typo.</summary>
    private static readonly string[] Optional =
    [
        "Containers", "DrainingSince", "GenericResources", "JobStatus", "ManagerStatus", "PreviousSpec", "Services", "Slot", "Spec", "StartAfter",
        "UpdateStatus",
    ];

    public static async Task WriteAsync(TextWriter output, string? format, IReadOnlyList<JsonObject> objects)
    {
        if (string.IsNullOrEmpty(format) || format == "json")
        {
            JsonArray list = [.. objects.Select(one => (JsonNode?)one)];
            await output.WriteLineAsync(format == "json" ? JsonText.Compact(list) : JsonText.Indented(list));
            return;
        }

        FormatTemplate template = FormatTemplate.Parse(format, keepsLines: true, Optional);
        foreach (JsonObject one in objects) await output.WriteLineAsync(template.Render(one));
    }
}

/// <summary>Prints one object in a requested format: <c>json</c> on one line, or a template.</summary>
internal static class ObjectFormat
{
    /// <summary>
    /// Returns null if no format was requested, in which case the caller prints the human-readable form.
    /// </summary>
    public static string? Render(string? format, JsonObject json) =>
        string.IsNullOrEmpty(format) ? null : format == "json" ? JsonText.Compact(json) : FormatTemplate.Parse(format).Render(json);
}
