using System.Collections.Immutable;
using System.Text;
using Cluster.Model.Routes.Middlewares;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.AspNetCore.WebUtilities;
using Yarp.ReverseProxy.Forwarder;

namespace Cluster.Proxy.Http;

/// <summary>Responds to a request, or passes it to the next step.</summary>
internal delegate Task RequestStep(ProxiedRequest request);

/// <summary>What the proxy knows about one request. The steps of its route use it one after the other.</summary>
internal sealed class ProxiedRequest(HttpContext http, IHttpForwarder forwarder, TimeProvider time)
{
    public HttpContext Http => http;

    public IHttpForwarder Forwarder => forwarder;

    public TimeProvider Time => time;

    /// <summary>A timestamp of <see cref="Time"/>.</summary>
    public long Began { get; } = time.GetTimestamp();

    /// <summary>The sender of the connection, or the one that its PROXY header names. Traefik's rules judge this address.</summary>
    public IPAddress Peer => RequestHandler.Unmapped(http.Connection.RemoteIpAddress!);

    public IPAddress Client { get; set; } = RequestHandler.Unmapped(http.Connection.RemoteIpAddress!);

    /// <summary>The path and query as the client sent them.</summary>
    public string RawTarget => http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;

    /// <summary>The path and query after the steps so far.</summary>
    public string Target { get; set; } = "";

    /// <summary>Null until a route matches.</summary>
    public LiveRoute? Route { get; set; }

    /// <summary>Null until a route matches.</summary>
    public ResponseGuard? Guard { get; set; }

    /// <summary>The task of the latest attempt.</summary>
    public Backend? Backend { get; set; }

    /// <summary>For the access log: why the proxy has made the response itself, or has ended it early.</summary>
    public string? Reason { get; set; }

    /// <summary>
    /// Called with the headers of the task's response, before the route changes them. If it returns true, the response is
    /// dropped, and the step that has set this responds instead.
    /// </summary>
    public Func<IHeaderDictionary, bool>? TakesResponse { get; set; }

    /// <summary>The rules of the step that compresses the response, or null.</summary>
    public IResponseCompressionProvider? Compression { get; set; }

    /// <summary>The error pages of the steps that the request is inside of.</summary>
    public ImmutableStack<ErrorPage> ErrorPages { get; set; } = [];

    /// <summary>The Host header without its port.</summary>
    public ReadOnlySpan<char> Host => WithoutPort(http.Request.Headers.Host.ToString());

    public bool IsUpgrade => http.Request.Headers.Upgrade.Count > 0 || HttpMethods.IsConnect(http.Request.Method);

    public bool HasBody => http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != false;

    public bool IsGrpc => IsGrpcType(http.Request.ContentType);

    public static ReadOnlySpan<char> WithoutPort(ReadOnlySpan<char> host) =>
        host.LastIndexOf(':') is >= 0 and var colon && host[^1] != ']' ? host[..colon] : host;

    public static bool IsGrpcType(string? type) =>
        type is not null
        && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
        && !type.StartsWith("application/grpc-web", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether an earlier step will write the body for the response's status, so that no other may.</summary>
    public bool GetsErrorPage => !ErrorPages.IsEmpty && ErrorPages.Any(page => page.Covers(http.Response.StatusCode));

    /// <summary>Sets the status and the route's headers of a response that no task has made, and counts it.</summary>
    public void BeginResponse(int status, string reason, bool isCounted = true)
    {
        Reason = reason;
        http.Response.StatusCode = status;
        Route?.ResponseHeaders.ApplyTo(http.Response.Headers);
        if (isCounted)
        {
            Route?.Tasks.Counters.Response(status, time.GetElapsedTime(Began));
        }
    }

    /// <summary>Responds with a short text. The reason may name internal addresses, so only the log shows it.</summary>
    public Task RespondAsync(int status, string reason)
    {
        BeginResponse(status, reason);
        return WriteStatusAsync(explanation: null);
    }

    /// <summary>Replaces <c>{url}</c> by the URL that the client has asked for, escaped for a query.</summary>
    public string InsertUrl(string template)
    {
        string url = $"{http.Request.Scheme}://{http.Request.Headers.Host}{RawTarget}";
        return template.Replace("{url}", Uri.EscapeDataString(url), StringComparison.Ordinal);
    }

    /// <summary>Responds with a short text that includes the reason.</summary>
    public Task ExplainAsync(int status, string reason)
    {
        BeginResponse(status, reason);
        return WriteStatusAsync(reason);
    }

    public Task WriteStatusAsync(string? explanation)
    {
        int status = http.Response.StatusCode;
        string line = $"{status} {ReasonPhrases.GetReasonPhrase(status)}";
        string text = explanation is null ? $"{line}\n" : $"{line}: {explanation}\n";
        http.Response.ContentType = "text/plain";
        return WriteBodyAsync(Encoding.UTF8.GetBytes(text));
    }

    public async Task WriteBodyAsync(ReadOnlyMemory<byte> body)
    {
        if (GetsErrorPage || http.Response.StatusCode is 204 or 205 or 304)
        {
            return;
        }

        http.Response.ContentLength = body.Length;
        await http.Response.Body.WriteAsync(body, CancellationToken.None);
    }

    /// <summary>Changes the response's headers just before they are sent. Earlier steps do so last.</summary>
    public void OnResponse(Action<IHeaderDictionary> change) =>
        http.Response.OnStarting(() =>
        {
            change(http.Response.Headers);
            return Task.CompletedTask;
        });
}
