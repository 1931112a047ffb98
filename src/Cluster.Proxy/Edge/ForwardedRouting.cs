using Cluster.Model.Routes.Middlewares;
using Cluster.Proxy.Http;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Edge;

/// <summary>
/// Finds the origin and the route of one request. Each depends on the other: the scheme chooses among routes, and
/// routes from labels also trust the peers of Traefik's entry points.
/// </summary>
internal readonly struct ForwardedRouting
{
    private readonly ProxiedRequest _request;
    private readonly bool _hasTls;
    private readonly RequestOrigin _origin;
    private readonly RequestOrigin? _originForLabels;

    private ForwardedRouting(ProxiedRequest request, EdgePolicy edge)
    {
        HttpRequest http = request.Http.Request;
        _request = request;
        _hasTls = http.IsHttps;
        RequestOrigin peer = new(request.Client, _hasTls);
        _origin = peer.Follow(http.Headers, edge.ForAllRoutes.Forwarders);
        if (edge.HadEntryPoints)
        {
            TrustedPeers trusted = edge.ForLabels(_hasTls ? RouteSpec.HttpsPort : RouteSpec.HttpPort);
            _originForLabels = peer.Follow(http.Headers, trusted.Forwarders);
        }
    }

    /// <summary>Gives the request its client, scheme and forwarded headers, which <see cref="Route"/> may correct.</summary>
    public static ForwardedRouting Begin(ProxiedRequest request, EdgePolicy edge)
    {
        ForwardedRouting routing = new(request, edge);
        ForwardedHeaders.Apply(request, routing._originForLabels ?? routing._origin);
        return routing;
    }

    /// <summary>Sets the request's route and target. Returns why the request must be refused, or null.</summary>
    public string? Route(LiveRoute[] candidates, string target)
    {
        Choose(candidates, target);
        if (_originForLabels is not { } forLabels)
        {
            return _origin.Problem;
        }

        if (_request.Route is null || IsFromLabels(_request.Route.Spec))
        {
            return forLabels.Problem;
        }

        ForwardedHeaders.Apply(_request, _origin);
        Choose(candidates, target);
        return ProxyProtocolListener.IsOnlyForLabels(_request.Http.Features)
            ? ProxyProtocolListener.OnlyForLabels
            : _origin.Problem;
    }

    /// <summary>Returns the route and target that these candidates give the request, and changes nothing.</summary>
    public (LiveRoute? Route, string Target) Find(LiveRoute[] candidates, string target)
    {
        (LiveRoute? Route, string Target) chosen = Find(candidates, target, _hasTls);
        if (chosen.Route?.Spec is { Tls: RouteTls.Off } plain && _request.Http.Request.IsHttps)
        {
            (LiveRoute? Route, string Target) secure = Find(candidates, target, isSecure: true);
            chosen = Yields(plain, secure.Route?.Spec) ? secure : chosen;
        }

        return chosen;
    }

    private static bool IsFromLabels(RouteSpec route) => route.Priority > 0;

    /// <summary>Whether a route with tls=off leaves a request to the route for HTTPS, when a balancer has ended its TLS.</summary>
    private static bool Yields(RouteSpec plain, RouteSpec? secure)
    {
        // It would not redirect this request, and it lacks the guards of the route that it redirects to.
        if (
            plain.Redirect == RouteSpec.ToHttps
            || plain.Middlewares.Any(static step => step is Redirect { To: RouteSpec.ToHttps })
        )
        {
            return true;
        }

        // Traefik applies the guards of the entry point at which a request arrives.
        if (secure is null || (IsFromLabels(plain) && plain.IsGuarded()))
        {
            return false;
        }

        bool isTwin = plain.Host == secure.Host && plain.Path == secure.Path;
        return isTwin || plain.Redirect.Length > 0 || plain.Middlewares.Any(static step => step is Redirect);
    }

    private void Choose(LiveRoute[] candidates, string target) =>
        (_request.Route, _request.Target) = Find(candidates, target);

    private (LiveRoute? Route, string Target) Find(LiveRoute[] candidates, string target, bool isSecure)
    {
        LiveRoute? route = RequestTarget.Route(candidates, ref target, isSecure, _request);
        return (route, target);
    }
}
