using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cluster.Dashboard.Server;

/// <summary>A request received by the daemon's Kestrel server.</summary>
internal sealed class KestrelExchange(HttpContext http) : PageExchange
{
    public override string Method => http.Request.Method;

    public override Stream Body => http.Request.Body;

    public override string? Header(string name) => http.Request.Headers.TryGetValue(name, out StringValues value) ? value.ToString() : null;

    public override string? Query(string name) => http.Request.Query.TryGetValue(name, out StringValues value) ? value.ToString() : null;

    public Task SendJsonAsync(JsonObject body, CancellationToken ct) =>
        SendAsync(HttpStatusCode.OK, "application/json", Encoding.UTF8.GetBytes(body.ToJsonString()), ct);

    protected override void Begin(HttpStatusCode status, string type, int? length, IEnumerable<KeyValuePair<string, string>> headers)
    {
        http.Response.StatusCode = (int)status;
        http.Response.ContentType = type;
        http.Response.ContentLength = length;
        foreach ((string name, string value) in headers) http.Response.Headers[name] = value;
    }

    protected override async Task WriteAsync(ReadOnlyMemory<byte> content, CancellationToken ct)
    {
        await http.Response.Body.WriteAsync(content, ct);
        await http.Response.Body.FlushAsync(ct);
    }
}
