using Cluster.Control.Routes;
using Cluster.Model.Clones;
using Cluster.Model.Routes;

namespace Cluster.Control.Clones;

/// <summary>Decides what each <c>--route</c> of a new clone means. Pure.</summary>
internal sealed class RouteRequests
{
    private readonly StoreView _view;
    private readonly CloneNames _names;
    private readonly ServiceSpec[] _services;

    /// <summary>Includes Traefik's labels even if the cluster ignores them, because a Traefik may serve them.</summary>
    private readonly RouteTable _production;

    /// <param name="services">Those of the source, followed by those of a changed version.</param>
    public RouteRequests(StoreView view, CloneNames names, IEnumerable<ServiceSpec> services)
    {
        _view = view;
        _names = names;
        _services = [.. services.Select(service => service with { Name = names.Of(service.Name) })];
        RouteSettings settings = RouteCommands.SettingsOf(view) with { ReadsTraefikLabels = true };
        _production = RouteCommands.Translate(view, RouteCommands.Candidates(view, settings), settings);
    }

    /// <param name="text"><c>[SERVICE=|PRODUCTION-HOST=]HOST[,option…]</c></param>
    public Result<CloneRoute> Resolve(string text)
    {
        int equals = text.Split(',', '/')[0].IndexOf('=', StringComparison.Ordinal);
        string origin = equals < 0 ? "" : text[..equals];
        Result<RouteSpec> parsed = RouteSyntax.Parse(text[(equals + 1)..]);
        if ((parsed.Error ?? CheckHost(parsed.Value)) is { } error)
        {
            return error;
        }

        RouteSpec route = parsed.Value;
        ServiceSpec[] services = [.. _services.Where(service => IsMeant(service, origin))];
        string[] hosts =
        [
            .. services
                .SelectMany(static service => service.Routes)
                .Where(one => one.TcpPort == 0 && one.Host != route.Host && one.ReachesTasks())
                .Select(static one => one.Host)
                .Distinct(),
        ];
        bool isOnlyHost = route == new RouteSpec { Host = route.Host };
        if (isOnlyHost && hosts.Length > 0)
        {
            return Replace(hosts.Contains(origin) ? [origin] : hosts, route);
        }

        return Add(services, route);
    }

    private static ClusterError Refuse(RouteSpec route, string reason) =>
        ClusterError.Invalid($"route '{RouteSyntax.AddressOf(route)}': {reason}");

    private static ClusterError Unprotected(RouteSpec route) =>
        Refuse(
            route,
            "production has protection that this route would lack: give it its own, such as "
                + $"--route SERVICE={route.Host},auth=USER:HASH or allow=SUBNET"
        );

    private static bool NamesMiddlewares(ServiceSpec service) =>
        service
            .Labels.Items.Keys.Concat(service.Container.Labels.Items.Keys)
            .Any(static key => key.EndsWith(".middlewares", StringComparison.OrdinalIgnoreCase));

    private ClusterError? CheckHost(RouteSpec route)
    {
        if (route.Host is "" or ['*', ..])
        {
            return Refuse(route, "a clone needs a host name of its own, without a wildcard or a TCP port");
        }

        string wildcard = "*." + route.Host.Split('.', 2)[^1];
        bool isTaken = _production
            .Services.SelectMany(static service => service.Routes)
            .Concat(
                _view.Stacks.SelectMany(static stack => stack.CloneInfo?.Routes ?? []).Select(static own => own.Route)
            )
            .Any(other => other.Host == route.Host || (other.Host == wildcard && other.ReachesTasks()));
        return isTaken
            ? Refuse(route, "another stack or service has this host name: use one that nothing serves")
            : null;
    }

    private bool IsMeant(ServiceSpec service, string origin)
    {
        if (origin.Length == 0)
        {
            return RoutesOf(service).Any() || RouteIsolation.FirstPortOf(service) > 0;
        }

        return _names.ShortOf(service.Name) == origin
            || service.Name == _names.Of(origin)
            || RoutesOf(service).Any(route => route.Host == origin);
    }

    private IEnumerable<RouteSpec> RoutesOf(ServiceSpec service) =>
        _production
            .Services.Where(routed => _names.Of(routed.Name) == service.Name)
            .SelectMany(static routed => routed.Routes)
            .Concat(service.Routes);

    private Result<CloneRoute> Replace(string[] hosts, RouteSpec route)
    {
        if (hosts is not [var host])
        {
            return Refuse(
                route,
                $"say which of {string.Join(", ", hosts)} it replaces, such as --route {hosts[0]}={route.Host}"
            );
        }

        // A Traefik router or another stack may guard a path of the site, and neither is cloned.
        int guards = _production.Services.SelectMany(static routed => routed.Routes).Count(IsGuard);
        int clonedGuards = _services
            .DistinctBy(static service => service.Name)
            .SelectMany(static service => service.Routes)
            .Count(IsGuard);
        return guards > clonedGuards ? Unprotected(route) : new CloneRoute(route) { ReplacedHost = host };

        bool IsGuard(RouteSpec other) => other.Host == host && other.IsGuarded();
    }

    private Result<CloneRoute> Add(ServiceSpec[] candidates, RouteSpec route)
    {
        if (candidates.DistinctBy(static service => service.Name).Count() != 1)
        {
            string names = string.Join(", ", _services.Select(service => _names.ShortOf(service.Name)).Distinct());
            return Refuse(route, $"name its service, as in --route SERVICE={route.Host}; the services are {names}");
        }

        RouteSpec[] original = [.. candidates.SelectMany(RoutesOf)];
        bool isProtected =
            original.Length == 0 ? candidates.Any(NamesMiddlewares) : original.Any(RouteProtection.IsGuarded);
        if (isProtected && !route.IsGuarded())
        {
            return Unprotected(route);
        }

        if (
            route.Port == 0
            && original.FirstOrDefault(static one => one.TcpPort == 0 && one.ReachesTasks()) is { } served
        )
        {
            route = route with { Port = served.Port };
        }

        return new CloneRoute(route) { Service = candidates[0].Name };
    }
}
