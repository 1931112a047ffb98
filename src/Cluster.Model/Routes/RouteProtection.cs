using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Routes;

/// <summary>Tells which routes keep requests away from tasks, and which other routes could bypass them.</summary>
public static class RouteProtection
{
    /// <summary>Whether the route refuses or challenges some clients.</summary>
    public static bool IsGuarded(this RouteSpec route) =>
        route.IsClosed
        || !route.Users.IsEmpty
        || !route.Allow.IsEmpty
        || !route.Deny.IsEmpty
        || route.Middlewares.Any(static middleware => middleware.IsGuard);

    /// <summary>Returns the lists of addresses and subnets that a client must each be on.</summary>
    public static IEnumerable<ValueList<string>> AllowLists(this RouteSpec route) =>
        route
            .Middlewares.OfType<AllowList>()
            .Select(static step => step.Subnets)
            .Prepend(route.Allow)
            .Where(static list => !list.IsEmpty);

    /// <summary>Whether the route refuses, challenges or redirects some requests.</summary>
    public static bool Protects(this RouteSpec route) =>
        route.IsGuarded()
        || route.Redirect.Length > 0
        || route.Middlewares.Any(static middleware => middleware is Redirect);

    /// <summary>Whether a route of the cluster's table is closed because its forward auth names no service.</summary>
    public static bool LacksAuthService(this RouteSpec route) =>
        route.Middlewares.Any(static step => step is ForwardAuth { Upstream.IsMissing: true });

    /// <summary>Whether the service has a closed route, and none that reaches it.</summary>
    public static bool IsClosed(ServiceRoutes service)
    {
        ILookup<bool, RouteSpec> isClosed = service
            .Routes.Where(static route => !route.IsStandIn())
            .ToLookup(static route => route.IsClosed || route.LacksAuthService());
        return isClosed[true].Any() && !isClosed[false].Any(ReachesTasks);
    }

    /// <summary>Whether the route forwards any request to a task.</summary>
    public static bool ReachesTasks(this RouteSpec route)
    {
        bool alwaysRedirects = route.Redirect.Length > 0 && route.RedirectFrom.Length == 0;
        bool stopsRest = route.Middlewares.Any(static middleware =>
            middleware is Redirect { From: "", To: not RouteSpec.ToHttps } or AllowList { Subnets.IsEmpty: true }
        );
        return !route.IsClosed && !alwaysRedirects && !stopsRest && route.FindRedirectToHttps() is null;
    }

    /// <summary>Returns the redirect to HTTPS with which a route for plain HTTP ends, or null.</summary>
    internal static Redirect? FindRedirectToHttps(this RouteSpec route) =>
        route switch
        {
            { Tls: not RouteTls.Off } => null,
            { Redirect: RouteSpec.ToHttps } => new() { To = RouteSpec.ToHttps, IsPermanent = route.IsPermanent },
            { Middlewares: [.., Redirect { From: "", To: RouteSpec.ToHttps } last] } => last,
            _ => null,
        };

    /// <summary>Whether one request may match the hosts and paths of both routes.</summary>
    public static bool Overlaps(this RouteSpec route, RouteSpec other)
    {
        if (route.TcpPort > 0 || other.TcpPort > 0)
        {
            return false;
        }

        bool shareHost = CoversHost(route.Host, other.Host) || CoversHost(other.Host, route.Host);
        bool sharePath = CoversPath(route, other.Path) || CoversPath(other, route.Path);
        return shareHost && sharePath;
    }

    /// <summary>Returns a route that matches the same requests and refuses all of them.</summary>
    public static RouteSpec Closed(this RouteSpec route) =>
        new()
        {
            Host = route.Host,
            Path = route.Path,
            Match = route.Match,
            Tls = route.Tls,
            Priority = route.Priority,
            Condition = route.Condition,
            Address = route.Address,
            IsClosed = true,
        };

    private static bool CoversHost(string pattern, string host) =>
        pattern is ['*', .. var suffix] ? host.EndsWith(suffix, StringComparison.Ordinal) : pattern == host;

    private static bool CoversPath(RouteSpec route, string path) =>
        route.Match == PathMatch.Exact ? path == route.Path : path.StartsWith(route.Path, StringComparison.Ordinal);
}
