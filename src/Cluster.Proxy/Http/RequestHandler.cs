using System.Text.RegularExpressions;
using Cluster.Proxy.Edge;
using Cluster.Proxy.RouteLogs;
using Cluster.Proxy.Routing;
using Cluster.Proxy.Tls;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace Cluster.Proxy.Http;

/// <summary>Finds the route of a request, and passes the request to that route's steps.</summary>
internal sealed class RequestHandler(
    Func<RouteMap> routes, Func<SiteSecrets> secrets, Func<EdgePolicy> edge, IHttpForwarder forwarder, TimeProvider time)
{
    private const string ChallengePath = "/.well-known/acme-challenge/";

    public required AccessLog Log { private get; init; }

    public OpenStreams Streams { private get; init; } = new();

    public async Task HandleAsync(HttpContext context)
    {
        ProxiedRequest request = new(context, forwarder, time);
        LoggedRequest? logged = Log.IsOn ? new(request) : null;
        try
        {
            await RouteAsync(request);
        }
        catch (RegexMatchTimeoutException) when (!context.Response.HasStarted)
        {
            await request.RespondAsync(StatusCodes.Status414UriTooLong, "a regular expression of the route took too long");
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            request.Reason = ForwardingFailure.ClientLeft;
        }
        catch (Exception e)
        {
            // Kestrel responds with this status, or breaks the response off. A message could quote the request.
            BadHttpRequestException? refusal = e as BadHttpRequestException;
            request.Reason = refusal is null ? $"internal error of the proxy: {e.GetType().Name}" : $"the request was refused: {e.Message}";
            if (!context.Response.HasStarted) context.Response.StatusCode = refusal?.StatusCode ?? StatusCodes.Status500InternalServerError;
            throw;
        }
        finally
        {
            request.Guard?.Dispose();
            logged?.End(Log);
        }
    }

    public static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private Task RouteAsync(ProxiedRequest request)
    {
        HttpRequest http = request.Http.Request;
        ForwardedRouting routing = ForwardedRouting.Begin(request, edge());
        Login.DashboardCookies.RemoveFrom(http.Headers);
        string target = request.RawTarget;
        if (target is not ['/', ..])
        {
            // Kestrel has checked that an absolute URL agrees with the Host header. The rest is CONNECT and OPTIONS *.
            if (!http.Path.HasValue) return request.RespondAsync(HttpMethods.IsConnect(http.Method) ? 405 : 400, "the URL has no path");
            target = http.Path.ToUriComponent() + http.QueryString;
        }

        if (RequestSyntax.Refusal(http, target) is { } refusal) return request.RespondAsync(refusal.Status, refusal.Reason);

        if (target.StartsWith(ChallengePath, StringComparison.Ordinal)
            && secrets().ChallengeOfToken(target[ChallengePath.Length..]) is { } challenge)
        {
            request.Reason = "ACME challenge";
            return request.Http.Response.WriteAsync(challenge.KeyAuthorization, request.Http.RequestAborted);
        }

        RouteMap map = routes();
        LiveRoute[] candidates = map.Of(request.Host, request.Http.Features);

        // A browser reuses the connection of another site whose wildcard certificate covers the dashboard. 421 makes it open a new one.
        if (http.IsHttps && candidates is [{ Tasks.IsDashboard: true }, ..])
            return request.RespondAsync(StatusCodes.Status421MisdirectedRequest, "the dashboard needs a TLS connection of its own");

        if (routing.Route(candidates, target) is { } problem) return request.RespondAsync(StatusCodes.Status400BadRequest, problem);
        if (request.Route is not { } route) return request.ExplainAsync(StatusCodes.Status404NotFound, "no route matches this host and path");
        request.Guard = new(Streams, map, routing, http.Headers.Host.ToString(), target);
        return route.Steps(request);
    }
}
