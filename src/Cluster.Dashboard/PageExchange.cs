using System.IO.Compression;
using System.Net;
using System.Text;

namespace Cluster.Dashboard;

/// <summary>The browser has closed the connection.</summary>
public sealed class BrowserGoneException(Exception? cause) : Exception("the browser has gone", cause);

/// <summary>
/// A browser's request and its single response, independent of the server that received it. Every response carries the
/// page's security headers.
/// </summary>
public abstract class PageExchange
{
    /// <summary>
    /// Only the page's own resources are run or shown, no other page may frame it, and text never becomes markup.
    /// </summary>
    private const string ContentPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private static readonly KeyValuePair<string, string>[] Headers =
    [
        new("Content-Security-Policy", ContentPolicy), new("X-Frame-Options", "DENY"), new("Cross-Origin-Resource-Policy", "same-origin"),
        new("Cross-Origin-Opener-Policy", "same-origin"), new("X-Content-Type-Options", "nosniff"), new("Referrer-Policy", "same-origin"),
        new("Cache-Control", "no-store"),
    ];

    private static readonly KeyValuePair<string, string> Gzip = new("Content-Encoding", "gzip");

    private bool AcceptsGzip => Header("Accept-Encoding")?.Split(',').Any(static name => name.Trim() == "gzip") == true;

    public abstract string Method { get; }

    public abstract Stream Body { get; }

    /// <summary>Returns null if the request has no such header.</summary>
    public abstract string? Header(string name);

    /// <summary>Returns a query string parameter, or null if it is absent.</summary>
    public abstract string? Query(string name);

    public Task RefuseAsync(HttpStatusCode status, string error, CancellationToken ct) =>
        SendAsync(status, PageFile.Json, Encoding.UTF8.GetBytes(JsonText.Compact(new JsonObject { ["error"] = error })), ct);

    public async Task SendAsync(HttpStatusCode status, string type, ReadOnlyMemory<byte> content, CancellationToken ct)
    {
        Begin(status, type, content.Length, Headers);
        await WriteAsync(content, ct);
    }

    /// <summary>
    /// Only the page's files and the cluster's state are compressed. The size of a compressed answer can reveal its
    /// content, and logs and forms may contain passwords.
    /// </summary>
    internal async Task SendFileAsync(PageFile file, CancellationToken ct)
    {
        byte[] content = file.Content;
        if (AcceptsGzip)
        {
            using MemoryStream packed = new();
            await using (GZipStream gzip = new(packed, CompressionLevel.Optimal)) await gzip.WriteAsync(content, ct);
            content = packed.ToArray();
        }

        Begin(HttpStatusCode.OK, file.Type, content.Length, AcceptsGzip ? [.. Headers, Gzip] : Headers);
        await WriteAsync(content, ct);
    }

    /// <param name="time">The clock.</param>
    /// <param name="gzip">Compresses the stream if the browser accepts that. Null sends plain text.</param>
    internal EventStream OpenEvents(TimeProvider time, GzipChunks? gzip = null)
    {
        if (gzip is not null && AcceptsGzip)
        {
            Begin(HttpStatusCode.OK, "text/event-stream", length: null, [.. Headers, Gzip]);
            return new EventStream((content, ct) => WriteAsync(gzip.Pack(content.Span), ct), time);
        }

        Begin(HttpStatusCode.OK, "text/event-stream", length: null, Headers);
        return new EventStream(WriteAsync, time);
    }

    /// <exception cref="BrowserGoneException">The browser has disconnected.</exception>
    protected abstract void Begin(HttpStatusCode status, string type, int? length, IEnumerable<KeyValuePair<string, string>> headers);

    /// <summary>Writes the content and flushes it.</summary>
    /// <exception cref="BrowserGoneException">The browser has disconnected.</exception>
    protected abstract Task WriteAsync(ReadOnlyMemory<byte> content, CancellationToken ct);
}
