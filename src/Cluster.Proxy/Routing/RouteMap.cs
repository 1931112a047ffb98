using Cluster.Proxy.Edge;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.Routing;

/// <summary>All routes of the proxy, arranged for finding the one of a request. Immutable.</summary>
internal sealed class RouteMap
{
    public static readonly RouteMap Empty = new([]);

    /// <summary>For each host, in order of precedence: its own routes, and those of wildcards that cover it.</summary>
    private readonly Dictionary<string, LiveRoute[]>.AlternateLookup<ReadOnlySpan<char>> _byHost, _byParent;
    private readonly LiveRoute[] _ofAnyHost, _ofAddresses;
    private readonly bool _hasPrivate;

    public RouteMap(IReadOnlyList<LiveRoute> routes)
    {
        Routes = routes;
        ILookup<string, LiveRoute> hosts = routes.Where(static route => route.Spec.TcpPort == 0 && !route.Spec.IsStandIn())
            .ToLookup(static route => route.Spec.Host, StringComparer.Ordinal);
        Dictionary<string, LiveRoute[]> byHost = new(StringComparer.OrdinalIgnoreCase),
            byParent = new(StringComparer.OrdinalIgnoreCase);
        foreach (string host in hosts.Select(static group => group.Key))
        {
            if (host is ['*', '.', .. var parent]) byParent[parent] = Ranked(host, RouteSpec.AnyHost);
            else if (hosts[host].Any(static route => route.Tasks.IsDashboard)) byHost[host] = Ranked(host); // no wildcard may get its requests
            else byHost[host] = Ranked(host, $"*.{RouteOrder.ParentOf(host)}", RouteSpec.AnyHost);
        }

        (_byHost, _byParent) =
            (byHost.GetAlternateLookup<ReadOnlySpan<char>>(), byParent.GetAlternateLookup<ReadOnlySpan<char>>());
        _ofAnyHost = Ranked(RouteSpec.AnyHost);
        _ofAddresses = [.. hosts.Where(static host => System.Net.IPAddress.IsValid(host.Key)).SelectMany(static host => host)];
        _hasPrivate = routes.Any(static route => route.Spec.Address is not null);
        HasPassthrough = routes.Any(static route => route.Spec.Tls == RouteTls.Passthrough);

        LiveRoute[] Ranked(params string[] names) =>
            [.. RouteOrder.Sort(names.Distinct().SelectMany(name => hosts[name]), static route => route.Spec)];
    }

    public IReadOnlyList<LiveRoute> Routes { get; }

    public bool HasPassthrough { get; }

    /// <summary>Returns the routes of the host that exist for a connection.</summary>
    public LiveRoute[] Of(ReadOnlySpan<char> host, IFeatureCollection connection) => _hasPrivate ? Reached(Of(host), connection) : Of(host);

    /// <summary>Returns the routes whose host is an IP address, and that exist for a connection.</summary>
    public LiveRoute[] OfAddresses(IFeatureCollection connection) => Reached(_ofAddresses, connection);

    public LiveRoute[] OfTcpPort(int port) => [.. Routes.Where(route => route.Spec.TcpPort == port)];

    /// <summary>Chooses among the routes of a TCP port. Where it exists, a private one comes first.</summary>
    public static LiveRoute? FindTcp(LiveRoute[] routes) => routes.MinBy(static route => route.Spec.Address is null);

    /// <summary>Chooses among the routes of a TLS connection's name. Returns null if its TLS ends here.</summary>
    public static LiveRoute? FindPassthrough(LiveRoute[] routes)
    {
        LiveRoute? nearest = routes.Where(static route => route.Spec.Tls != RouteTls.Off)
            .MinBy(static route => route.Spec.Host is ['*', .. var rest] ? -rest.Length : int.MinValue);
        return nearest is { Spec.IsStream: true } ? nearest : null;
    }

    public static LiveRoute[] Reached(LiveRoute[] routes, IFeatureCollection connection) =>
        Array.FindAll(routes, route => ConnectionArrival.Reaches(connection, route));

    public LiveRoute[] Of(ReadOnlySpan<char> host)
    {
        host = host.TrimEnd('.');
        return _byHost.TryGetValue(host, out LiveRoute[]? routes) || _byParent.TryGetValue(RouteOrder.ParentOf(host), out routes)
            ? routes
            : _ofAnyHost;
    }

    /// <summary>
    /// Returns the route of a request. For a plain request that may be one that requires TLS, which redirects it.
    /// </summary>
    public static LiveRoute? Find(LiveRoute[] routes, ReadOnlySpan<char> path, bool isSecure, ProxiedRequest request) =>
        Find(routes, path, isSecure, request, skipsCatchAlls: false);

    /// <param name="skipsCatchAlls">Whether to leave out the conditional routes for all hosts.</param>
    private static LiveRoute? Find(LiveRoute[] routes, ReadOnlySpan<char> path, bool isSecure, ProxiedRequest request, bool skipsCatchAlls)
    {
        RuleRequest? subject = null;
        LiveRoute? secure = null;
        RouteSpec? guardedPlain = null;
        foreach (LiveRoute route in routes)
        {
            RouteSpec spec = route.Spec;
            if (spec.IsStream || !RouteOrder.Matches(spec, path)) continue;
            if (route.Condition is { } condition)
            {
                bool isCatchAll = spec.Host == RouteSpec.AnyHost;
                if (isCatchAll && skipsCatchAlls) continue;
                subject ??= new(request, path.ToString());
                if (!condition(subject)) continue;

                // A site that a service declares itself was never behind Traefik, so a long rule must not outrank it.
                LiveRoute? other = isCatchAll ? Find(routes, path, isSecure, request, skipsCatchAlls: true) : null;
                if (other is { Spec: { Priority: 0, Host: not RouteSpec.AnyHost } }) return other;
            }

            if (isSecure && spec.Tls == RouteTls.Off)
            {
                if (spec.IsGuarded()) guardedPlain ??= spec;
                continue;
            }

            // A wider route must not answer over HTTPS for a path that another route guards over HTTP.
            // Nor must a router that Traefik may serve over HTTP alone, where that guard outranks it.
            bool isPlainRouter = spec is { Priority: > 0, Tls: RouteTls.Optional };
            if (guardedPlain is not null && (isPlainRouter || IsWider(spec, guardedPlain))) return null;
            if (isSecure || spec.Tls != RouteTls.Required)
                return secure is null || IsAsNarrow(spec, secure.Spec) || RedirectsFor(spec, secure.Spec) ? route : secure;
            secure ??= route;
        }

        return secure;
    }

    /// <summary>A wider route must not answer plain requests for a path that another route guards over HTTPS.</summary>
    private static bool IsAsNarrow(RouteSpec plain, RouteSpec secure)
    {
        // As in Traefik, a router for HTTPS that protects nothing leaves plain requests to the routers for HTTP.
        if (plain is { Priority: > 0, Tls: RouteTls.Off } && secure.Priority > 0 && !secure.Protects() && plain.Priority >= secure.Priority)
            return true;
        bool guardsPart = secure.Condition.Length > 0 && secure.Condition != plain.Condition && secure.IsGuarded();
        return plain.Tls == RouteTls.Off && plain.Host == secure.Host && plain.Path == secure.Path && !guardsPart;
    }

    /// <summary>Among Traefik's routers, the one that redirects to HTTPS decides whether browsers may remember that.</summary>
    private static bool RedirectsFor(RouteSpec plain, RouteSpec secure) =>
        secure.Priority > 0 && plain is { Priority: > 0, Tls: RouteTls.Off, Redirect: RouteSpec.ToHttps, RedirectFrom: "" };

    /// <summary>Compares two routes that match the same request.</summary>
    private static bool IsWider(RouteSpec route, RouteSpec other) =>
        route.Path.Length < other.Path.Length || (other.Match == PathMatch.Exact && route.Match != PathMatch.Exact)
            || (route.Host != other.Host && route.Host.StartsWith('*') && other.Host != RouteSpec.AnyHost);
}
