using System.Globalization;

namespace Cluster.UnitTests.Routes.Isolation;

internal sealed record RawHeader(string Name, string Value);

/// <summary>An HTTP request that need not be valid. Each character stands for one byte.</summary>
internal sealed record RawRequest(string Method, string Target)
{
    public string Scheme { get; init; } = "https";

    public string Host { get; init; } = "a.org";

    /// <summary>All headers except Host.</summary>
    public IReadOnlyList<RawHeader> Headers { get; init; } = [];

    public string Body { get; init; } = "";

    /// <summary>Sent only after a body.</summary>
    public IReadOnlyList<RawHeader> Trailers { get; init; } = [];

    public string? Header(string name) => Headers.FirstOrDefault(header => header.Name == name)?.Value;

    public string ToHttp1()
    {
        string head = $"{Method} {Target} HTTP/1.1\r\nHost: {Host}\r\nConnection: close\r\n{Lines(Headers)}";
        if (Body.Length == 0 || Header("content-length") is not null)
        {
            return $"{head}\r\n{Body}";
        }

        string size = Body.Length.ToString("x", CultureInfo.InvariantCulture);
        return $"{head}Transfer-Encoding: chunked\r\n\r\n{size}\r\n{Body}\r\n0\r\n{Lines(Trailers)}\r\n";
    }

    private static string Lines(IEnumerable<RawHeader> headers) =>
        string.Concat(headers.Select(static header => $"{header.Name}: {header.Value}\r\n"));
}
