namespace Cluster.Traefik;

/// <summary>Fits each route from labels to all other routes, so that none bypasses the guard of another.</summary>
/// <param name="fromLabels">All routes from labels.</param>
/// <param name="fromSpecs">All routes that services declare themselves.</param>
/// <param name="patterns">Evaluates <c>HostRegexp</c>.</param>
internal sealed class LabelRouteResolver(LabelRoute[] fromLabels, RouteSpec[] fromSpecs, TraefikPatterns patterns)
{
    private readonly RouteSpec[] _open = fromLabels
        .Select(static route => route.Spec)
        .Where(RouteProtection.ReachesTasks)
        .ToArray();

    private readonly RouteSpec[] _secureGuards = fromLabels
        .Where(static route => !route.IsTlsAssumed)
        .Select(static route => route.Spec)
        .Where(static spec => spec.Tls == RouteTls.Required && spec.IsGuarded())
        .ToArray();

    public IEnumerable<RouteSpec> Resolve(LabelRoute route, List<string> notes) =>
        Fit(route, notes).Concat(StandInsFor(route));

    /// <summary>Older proxies do not get a conditional route, so other routes would take the requests that it protects.</summary>
    private IEnumerable<RouteSpec> StandInsFor(LabelRoute route)
    {
        RouteSpec spec = route.Spec;
        if (spec.Condition.Length == 0 || !spec.Protects())
        {
            return [];
        }

        RouteSpec standIn = spec.Closed();
        if (spec.FindRedirectToHttps() is { } redirect)
        {
            standIn = standIn with { IsClosed = false, Redirect = redirect.To, IsPermanent = redirect.IsPermanent };
        }

        IEnumerable<RouteSpec> bypasses = _open.Where(other =>
            other.Condition.Length == 0 && !ProtectAlike(spec, other)
        );
        return WhereNeeded(route with { Spec = standIn }, bypasses)
            .Select(static needed => needed with { Condition = OlderProxies.StandIn });
    }

    /// <summary>They do, for example, if only their entry point has middlewares.</summary>
    private static bool ProtectAlike(RouteSpec route, RouteSpec other) =>
        route.ReachesTasks()
        && (route.Users, route.Allow, route.RedirectFrom, route.Middlewares)
            == (other.Users, other.Allow, other.RedirectFrom, other.Middlewares);

    private IEnumerable<RouteSpec> Fit(LabelRoute route, List<string> notes)
    {
        RouteSpec spec = route.Spec;
        if (route.IsBlocker || spec is { IsClosed: true, Host: RouteSpec.AnyHost })
        {
            // A guess at what Traefik does must not close sites that were never behind it.
            bool sparesSpecs = route.IsBlocker || spec.Condition.Length > 0;
            return WhereNeeded(route, sparesSpecs ? _open : _open.Concat(fromSpecs));
        }

        if (route.IsTlsAssumed && spec.ReachesTasks() && _secureGuards.Any(guard => Outranks(spec, guard)))
        {
            notes.Add(
                $"route '{RouteSyntax.AddressOf(spec)}' is not served over HTTPS, where another router protects it: "
                    + "give its router tls=true to serve it"
            );
            return spec.Tls == RouteTls.Optional ? [spec with { Tls = RouteTls.Off }] : [];
        }

        return [spec];
    }

    private static bool Outranks(RouteSpec route, RouteSpec other) =>
        route.Priority >= other.Priority && route.Overlaps(other);

    /// <summary>
    /// Returns the route only for hosts where another would take its requests. Elsewhere they get 404 anyway, and a
    /// route would occupy ports and order a certificate.
    /// </summary>
    private IEnumerable<RouteSpec> WhereNeeded(LabelRoute route, IEnumerable<RouteSpec> others)
    {
        RouteSpec spec = route.Spec;
        string[] hosts = [.. others.Where(spec.Overlaps).Select(static other => other.Host).Distinct()];
        if (spec.Host != RouteSpec.AnyHost || spec.IsStream)
        {
            return hosts.Length > 0 ? [spec] : [];
        }

        return hosts.Where(host => MayMatch(route, host)).Select(host => spec with { Host = host });
    }

    private bool MayMatch(LabelRoute route, string host)
    {
        string text = route.InexactRule ?? route.Spec.Condition;
        if (text.Length == 0)
        {
            return true;
        }

        TraefikRule rule = new(text, mayMatchHost: pattern => patterns.MayMatchHost(pattern, host));
        return rule.Alternatives.Exists(static alternative => alternative.Host == RouteSpec.AnyHost);
    }
}
