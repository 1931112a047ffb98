using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.RouteLogs;

/// <summary>
/// Logs the requests that Kestrel refuses before the proxy sees them. It replaces Kestrel's source of events, because a
/// subscription to the usual one would slow down every request.
/// </summary>
internal sealed class KestrelRefusals(AccessLog log) : DiagnosticSource
{
    public override bool IsEnabled(string name) => name == "Microsoft.AspNetCore.Server.Kestrel.BadRequest";

    [RequiresUnreferencedCode("The base method has this attribute. This one uses no reflection.")]
    public override void Write(string name, object? value)
    {
        if (
            value is not IFeatureCollection features
            || features.Get<IBadRequestExceptionFeature>()?.Error is not BadHttpRequestException refusal
        )
        {
            return;
        }

        // A request with a malformed body has reached the handler, which has replaced this feature and logs it.
        if (!ReferenceEquals(features.Get<IHttpResponseBodyFeature>(), features))
        {
            return;
        }

        // What Kestrel has not parsed is null.
        IHttpRequestFeature request = features.GetRequiredFeature<IHttpRequestFeature>();
        V1.RouteLogEntry entry = new()
        {
            Client = AccessLog.ClientOf(features.Get<IHttpConnectionFeature>()?.RemoteIpAddress),
            Scheme = features.Get<ITlsConnectionFeature>() is null ? "http" : "https",
            Host = HostOf(request.Headers),
            Method = request.Method ?? "",
            Path = AccessLog.PathOf(request.RawTarget),
            Protocol = request.Protocol ?? "",
            Status = refusal.StatusCode,
            UserAgent = request.Headers.UserAgent.ToString(),

            // After a colon, the message quotes the request.
            Reason = $"the request was refused: {refusal.Message.Split(':')[0].TrimEnd('.')}",
        };
        log.AddResponse(entry, route: null);
    }

    private static string HostOf(IHeaderDictionary headers)
    {
        string host = headers.Host.FirstOrDefault() ?? headers[":authority"].ToString();
        return new HostString(host[(host.LastIndexOf('@') + 1)..]).Host;
    }
}
