using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Routes;

/// <summary>
/// Moves middlewares into the fields of <see cref="RouteSpec"/> that proxies of all releases know. Those fields hold one
/// step of each kind, and apply in a fixed order. Optional middlewares stay in the list.
/// </summary>
internal static class FlatRoute
{
    /// <summary>Returns null if the fields cannot hold the steps. The result has every guard, but maybe in another order.</summary>
    public static RouteSpec? Of(RouteSpec route)
    {
        Result<RouteSpec> flat = Add(route with { Middlewares = [] }, route.Middlewares);
        return flat.IsOk && RouteValidator.Validate(flat.Value) is null ? flat.Value : null;
    }

    /// <summary>Whether the fields, if they can hold the steps, have the same effect.</summary>
    public static bool IsExactFor(ValueList<RouteMiddleware> steps)
    {
        // The field's response headers are also on the responses of earlier steps, such as the redirect to HTTPS.
        if (
            steps.Any(static step =>
                step is HeaderChanges { Response.IsEmpty: false } or BasicAuth { Realm.Length: > 0 }
            )
        )
        {
            return false;
        }

        return steps.Index().All(later => steps.Take(later.Index).All(earlier => KeepsOrder(earlier, later.Item)));
    }

    public static Result<RouteSpec> Add(RouteSpec route, IEnumerable<RouteMiddleware> steps)
    {
        foreach (RouteMiddleware step in steps)
        {
            if (FindLimit(route, step) is { } limit)
            {
                return ClusterError.Invalid(limit);
            }

            route = Add(route, step);
        }

        return route;
    }

    private static string? FindLimit(RouteSpec route, RouteMiddleware step)
    {
        bool rewritesPath = !route.Strip.IsEmpty || route.Prefix.Length > 0;
        return step switch
        {
            Redirect { From: "", To: RouteSpec.ToHttps } when route.Tls == RouteTls.Off => null,
            Redirect when route.Redirect.Length > 0 => "a router can have only one redirectregex",
            Redirect when rewritesPath => "redirectregex must come before stripprefix and addprefix",
            PathRewrite { Kind: PathRewriteKind.Strip } when rewritesPath =>
                "a router can have only one stripprefix, before any addprefix",
            BasicAuth when !route.Users.IsEmpty => "a router can have only one basicauth",
            AllowList when !route.Allow.IsEmpty => "a router can have only one allow list",
            Redirect or HeaderChanges or PathRewrite { HasPatterns: false } or { IsOptional: true } => null,

            // An empty list in a field would admit everybody.
            BasicAuth { UserHeader: "", Users.IsEmpty: false }
            or AllowList { Subnets.IsEmpty: false, IsForForwardedClient: false } => null,
            _ => "it is not supported",
        };
    }

    private static RouteSpec Add(RouteSpec route, RouteMiddleware step) =>
        step switch
        {
            AllowList list => route with { Allow = list.Subnets },
            BasicAuth auth => route with { Users = auth.Users },
            Redirect redirect => route with
            {
                RedirectFrom = redirect.From,
                Redirect = redirect.To,
                IsPermanent = redirect.IsPermanent,
            },
            PathRewrite { Kind: PathRewriteKind.Strip } strip => route with { Strip = strip.From },
            PathRewrite prefix => route with { Prefix = prefix.To + route.Prefix },
            HeaderChanges changes => route with
            {
                RequestHeaders = [.. route.RequestHeaders, .. changes.Request],
                ResponseHeaders = [.. route.ResponseHeaders, .. changes.Response],
            },
            _ => route with { Middlewares = [.. route.Middlewares, step] },
        };

    private static bool KeepsOrder(RouteMiddleware earlier, RouteMiddleware later) =>
        (earlier, later) switch
        {
            (Compression, _) or (_, HeaderChanges or Compression or PathRewrite) => true,
            (HeaderChanges, _) => false,
            (_, Redirect) => earlier is AllowList,
            (_, AllowList) => earlier is PathRewrite,
            _ => earlier is not BasicAuth,
        };
}
