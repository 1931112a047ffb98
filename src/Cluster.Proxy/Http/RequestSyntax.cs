using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.Http;

/// <summary>
/// Refuses the malformed requests that Kestrel lets pass and nginx does not. Programs that were written to run behind
/// nginx have never had to refuse them.
/// </summary>
internal static class RequestSyntax
{
    /// <summary>Returns the refusal, or null for a request that may go on.</summary>
    public static (int Status, string Reason)? Refusal(HttpRequest request, string target)
    {
        if (HttpMethods.IsTrace(request.Method)) return (StatusCodes.Status405MethodNotAllowed, "TRACE is not forwarded");
        if (IsTunnel(request)) return (StatusCodes.Status405MethodNotAllowed, "CONNECT is only for WebSockets");
        if (!IsTarget(target)) return (StatusCodes.Status400BadRequest, "the URL is malformed");
        if (request.Headers.TransferEncoding is not { Count: > 0 } encoding) return null;
        if (!encoding.ToString().Equals("chunked", StringComparison.OrdinalIgnoreCase))
            return (StatusCodes.Status501NotImplemented, "the transfer encoding is not chunked");

        // Kestrel renames a length that comes together with chunks.
        return request.Headers.ContainsKey("X-Content-Length") || HttpProtocol.IsHttp10(request.Protocol)
            ? (StatusCodes.Status400BadRequest, "chunked encoding with a content length, or in HTTP/1.0")
            : null;
    }

    /// <summary>
    /// Whether the text is a path with an optional query that fits into a request line. Over HTTP/2, Kestrel also
    /// accepts spaces and bytes above 127.
    /// </summary>
    public static bool IsTarget(string target)
    {
        if (!target.StartsWith('/') || target.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            return false;
        }

        // Many servers end the path at '#', so /admin#x would avoid the guard of /admin.
        ReadOnlySpan<char> path = RequestTarget.PathOf(target);
        return !path.Contains('#') && IsPath(path);
    }

    /// <summary>Whether the request is a CONNECT other than a WebSocket over HTTP/2 (RFC 8441).</summary>
    private static bool IsTunnel(HttpRequest request)
    {
        if (!HttpMethods.IsConnect(request.Method))
        {
            return false;
        }

        string? protocol = request.HttpContext.Features.Get<IHttpExtendedConnectFeature>()?.Protocol;
        return !string.Equals(protocol, "websocket", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Whether each % has two hexadecimal digits, and no .. leads above the root.</summary>
    private static bool IsPath(ReadOnlySpan<char> path)
    {
        bool isEscaped = path.Contains('%');
        for (ReadOnlySpan<char> rest = path; rest.IndexOf('%') is >= 0 and var at; rest = rest[(at + 1)..])
        {
            if (at + 2 >= rest.Length || !char.IsAsciiHexDigit(rest[at + 1]) || !char.IsAsciiHexDigit(rest[at + 2]))
                return false;
        }

        if (isEscaped) path = Uri.UnescapeDataString(path);
        if (!path.Contains("/..", StringComparison.Ordinal)) return true;
        int depth = 0;
        foreach (Range segment in path.Split('/'))
        {
            depth += path[segment] switch { ".." => -1, "" or "." => 0, _ => 1 };
            if (depth < 0) return false;
        }

        return true;
    }
}
