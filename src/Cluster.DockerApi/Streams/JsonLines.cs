using System.Text;

namespace Cluster.DockerApi.Streams;

/// <summary>
/// A streaming response with one line of JSON per update. Until the first line, an error can still be an HTTP status.
/// </summary>
internal sealed class JsonLines(ApiCall call)
{
    private Stream? _body;

    public bool HasBegun => _body is not null;

    public async Task WriteAsync(params IEnumerable<JsonObject> news)
    {
        _body ??= await call.BeginStreamAsync("application/json");
        await _body.WriteAsync(Encoding.UTF8.GetBytes(string.Concat(news.Select(static one => JsonText.Compact(one) + "\n"))), call.Ct);
        await _body.FlushAsync(call.Ct);
    }

    /// <summary>Reports an error that occurred after the response began.</summary>
    public Task FailAsync(string message, int? exitCode = null)
    {
        JsonObject detail = exitCode is { } code ? new() { ["code"] = code, ["message"] = message } : new() { ["message"] = message };
        return WriteAsync(new JsonObject { ["errorDetail"] = detail, ["error"] = message });
    }
}
