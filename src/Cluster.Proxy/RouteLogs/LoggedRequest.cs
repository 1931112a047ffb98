using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.RouteLogs;

/// <summary>The access log's entry for an open request. It is created before any step can change the headers.</summary>
internal readonly struct LoggedRequest(ProxiedRequest request)
{
    private readonly CountingBody _body = CountingBody.Install(request.Http.Features);

    private readonly V1.RouteLogEntry _entry = new()
    {
        Host = request.Host.ToString(),
        Method = request.Http.Request.Method,
        Path = AccessLog.PathOf(request.RawTarget),
        Protocol = request.Http.Request.Protocol,
        UserAgent = request.Http.Request.Headers.UserAgent.ToString(),
    };

    public void End(AccessLog log)
    {
        HttpResponse response = request.Http.Response;
        bool gotNothing = request.Reason == ForwardingFailure.ClientLeft && !response.HasStarted;
        _entry.Status = gotNothing ? StatusCodes.Status499ClientClosedRequest : response.StatusCode;
        _entry.Client = request.Client.ToString();
        _entry.Scheme = request.Http.Request.Scheme;
        _entry.Bytes = HttpMethods.IsHead(_entry.Method) ? 0 : _body.Bytes;
        _entry.DurationTicks = request.Time.GetElapsedTime(request.Began).Ticks;
        _entry.TaskId = request.Backend?.Id ?? "";
        _entry.Reason = request.Reason ?? "";
        log.AddResponse(_entry, request.Route);
    }
}
