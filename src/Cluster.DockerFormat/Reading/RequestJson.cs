using System.Text;
using System.Text.Json;

namespace Cluster.DockerFormat.Reading;

/// <summary>
/// Parses a client's JSON. .NET's reader detects duplicate names and invalid strings only when they are accessed; this
/// class rejects them up front.
/// </summary>
public static class RequestJson
{
    private static readonly JsonDocumentOptions Options = new() { AllowDuplicateProperties = false };

    /// <param name="json">The JSON in UTF-8.</param>
    /// <param name="what">Names the input in the error if it is invalid.</param>
    public static JsonNode? Parse(ReadOnlySpan<byte> json, string what)
    {
        try
        {
            CheckTexts(json);
            return JsonNode.Parse(json, documentOptions: Options);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw ApiException.Invalid($"{what} is not valid JSON: {e.Message}");
        }
    }

    public static JsonNode? Parse(string json, string what) => Parse(Encoding.UTF8.GetBytes(json), what);

    private static void CheckTexts(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json);
        while (reader.Read())
            if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName) reader.GetString();
    }
}
