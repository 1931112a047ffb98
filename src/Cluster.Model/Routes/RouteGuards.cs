using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Routes;

/// <summary>Carries the options that decide who gets through a route over to the route that replaces it.</summary>
public static class RouteGuards
{
    private const string Address = "address";
    private const string Allow = "allow";
    private const string Deny = "deny";
    private const string Auth = "auth";
    private const string Condition = "if";

    /// <summary>Whether both routes are for the same requests, on whichever address of the nodes.</summary>
    public static bool Replaces(this RouteSpec route, RouteSpec other) => KeyOf(route) == KeyOf(other);

    /// <summary>Returns the option names of the route's guards. Maintenance is none, because it is meant to end.</summary>
    public static IEnumerable<string> GuardNames(this RouteSpec route)
    {
        string?[] names =
        [
            route.Address is null ? null : Address,
            route.Allow.IsEmpty ? null : Allow,
            route.Deny.IsEmpty ? null : Deny,
            route.Users.IsEmpty ? null : Auth,
            route.Condition.Length == 0 ? null : Condition,
            .. route.Middlewares.Select(NameOf),
        ];
        return names.OfType<string>().Distinct(StringComparer.Ordinal);
    }

    /// <summary>Returns the route as it would be for every client.</summary>
    public static RouteSpec WithoutGuards(this RouteSpec route) =>
        route with
        {
            Address = null,
            Allow = [],
            Deny = [],
            Users = [],
            Condition = "",
            Middlewares = [.. route.Middlewares.Where(static step => NameOf(step) is null)],
        };

    /// <summary>Adds each kind of guard that only the earlier route has. Fails if the route's other options exclude one.</summary>
    public static Result<RouteSpec> KeepingGuardsOf(this RouteSpec route, RouteSpec earlier)
    {
        HashSet<string?> omitted = [.. earlier.GuardNames().Except(route.GuardNames(), StringComparer.Ordinal)];
        RouteMiddleware[] steps = [.. earlier.Middlewares.Where(step => omitted.Contains(NameOf(step)))];
        RouteSpec guarded = route with
        {
            Address = route.Address ?? earlier.Address,
            Allow = omitted.Contains(Allow) ? earlier.Allow : route.Allow,
            Deny = omitted.Contains(Deny) ? earlier.Deny : route.Deny,
            Users = omitted.Contains(Auth) ? earlier.Users : route.Users,
            Condition = omitted.Contains(Condition) ? earlier.Condition : route.Condition,
            Middlewares = [.. route.Middlewares, .. steps],
        };
        bool excludesCache = omitted.Contains(Auth) || steps.Length > 0;
        if (excludesCache && route.Middlewares.OfType<Caching>().Any())
        {
            return ClusterError.Invalid(
                $"route '{RouteSyntax.AddressOf(route)}': cache cannot be used with a login or with steps"
            );
        }

        return RouteValidator.Validate(guarded) is { } error ? error : guarded;
    }

    private static (string Name, bool IsExact, bool IsPlain) KeyOf(RouteSpec route) =>
        (RouteSyntax.AddressOf(route), route.Match == PathMatch.Exact, route.Tls == RouteTls.Off);

    private static string? NameOf(RouteMiddleware step) =>
        step switch
        {
            AllowList => Allow,
            BasicAuth => Auth,
            ForwardAuth => "forward-auth",
            _ => null,
        };
}
