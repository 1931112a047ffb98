using System.IO.Compression;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Cluster.UnitTests.Routes.Differential;

/// <summary>What became of a request.</summary>
/// <param name="Status">0 if the connection or its handshake failed.</param>
/// <param name="Fields">The response's headers, and what the stand-in received.</param>
internal sealed record Outcome(int Status, Dictionary<string, string> Fields)
{
    public const string ServerField = "server";
    public const string RequestHeader = "request ";
    public const string ResponseHeader = "response ";

    /// <summary>The service and port that sent the body, or null if the proxy did.</summary>
    public string? Server => Fields.GetValueOrDefault(ServerField);

    public string? Location => Fields.GetValueOrDefault(ResponseHeader + "location");

    public bool IsServed => Status == 200 && Server is not null;

    public bool HasNoRoute => Status is 0 or 404 && Server is null;

    public static async Task<Outcome> ReadAsync(HttpResponseMessage response)
    {
        Stream body = await response.Content.ReadAsStreamAsync();
        bool isCompressed = response.Content.Headers.ContentEncoding.Contains("gzip");
        using StreamReader reader = new(isCompressed ? new GZipStream(body, CompressionMode.Decompress) : body);
        string text = await reader.ReadToEndAsync();
        bool isEcho = text.StartsWith("{\"" + RequestHeader, StringComparison.Ordinal);
        Dictionary<string, string> fields = isEcho ? JsonSerializer.Deserialize<Dictionary<string, string>>(text)! : [];
        foreach (var (name, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
        {
            fields[ResponseHeader + name.ToLowerInvariant()] = Regex.Replace(values.ToString(), ", +", ",");
        }

        return new((int)response.StatusCode, fields);
    }

    public override string ToString() => Status == 0 ? "no connection" : $"{Status} {Server}{Location}".TrimEnd();
}
