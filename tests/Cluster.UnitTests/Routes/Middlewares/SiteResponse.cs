using System.IO.Compression;

namespace Cluster.UnitTests.Routes.Middlewares;

/// <summary>A whole response, with its body decompressed.</summary>
public sealed record SiteResponse(int Status, string Body, IReadOnlyDictionary<string, string> Headers)
{
    public string Text => $"{Status} {Body}".TrimEnd();

    public string? this[string header] => Headers.GetValueOrDefault(header);

    public static async Task<SiteResponse> ReadAsync(HttpResponseMessage response)
    {
        Dictionary<string, string> headers = response
            .Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .ToDictionary(
                static header => header.Key,
                static header => header.Value.ToString(),
                StringComparer.OrdinalIgnoreCase
            );
        Stream body = await response.Content.ReadAsStreamAsync();
        using StreamReader reader = new(
            headers.GetValueOrDefault("Content-Encoding") switch
            {
                "br" => new BrotliStream(body, CompressionMode.Decompress),
                "gzip" => new GZipStream(body, CompressionMode.Decompress),
                _ => body,
            }
        );
        return new((int)response.StatusCode, await reader.ReadToEndAsync(), headers);
    }
}
