using System.Globalization;
using Cluster.Api.V1;

namespace Cluster.DockerFormat;

/// <summary>An image's build steps as <c>docker history</c> shows them, newest first.</summary>
public static class ImageHistory
{
    private const string Missing = "<missing>";

    public static JsonArray Of(DescribeImageResponse image, IEnumerable<string> names)
    {
        JsonNode?[] steps = [.. JsonNode.Parse(image.Config.Span)!["history"] as JsonArray ?? []];

        // The lowest layers may have no history entries.
        int untold = Math.Max(0, image.LayerSizes.Count - steps.Count(IsLayer)), layer = untold;
        List<JsonObject> rows = [.. image.LayerSizes.Take(untold).Select(static size => Row(null, size))];
        foreach (JsonNode? step in steps) rows.Add(Row(step, IsLayer(step) && layer < image.LayerSizes.Count ? image.LayerSizes[layer++] : 0));
        if (rows.Count > 0) (rows[^1]["Id"], rows[^1]["Tags"]) = (image.Digest, JsonText.Of(names));
        rows.Reverse();
        return new JsonArray([.. rows]);
    }

    private static bool IsLayer(JsonNode? step) => (bool?)step?["empty_layer"] != true;

    private static JsonObject Row(JsonNode? step, long size) => new()
    {
        ["Id"] = Missing,
        ["Created"] =
            DateTimeOffset.TryParse((string?)step?["created"], CultureInfo.InvariantCulture, out DateTimeOffset at) ? at.ToUnixTimeSeconds() : 0,
        ["CreatedBy"] = (string?)step?["created_by"] ?? "",
        ["Tags"] = null,
        ["Size"] = size,
        ["Comment"] = (string?)step?["comment"] ?? "",
    };
}
