namespace Cluster.Model.Routes.Traefik;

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

    public IEnumerable<RouteSpec> Resolve(LabelRoute route, List<string> notes)
    {
        RouteSpec spec = route.Spec;
        if (route.IsBlocker || spec is { IsClosed: true, Host: RouteSpec.AnyHost })
        {
            return WhereNeeded(route);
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
    private IEnumerable<RouteSpec> WhereNeeded(LabelRoute route)
    {
        // A guess at what Traefik does must not close sites that were never behind it.
        RouteSpec spec = route.Spec;
        IEnumerable<RouteSpec> others = route.IsBlocker ? _open : _open.Concat(fromSpecs);
        string[] hosts = [.. others.Where(spec.Overlaps).Select(static other => other.Host).Distinct()];
        if (spec.Host != RouteSpec.AnyHost || spec.IsStream)
        {
            return hosts.Length > 0 ? [spec] : [];
        }

        return hosts.Where(host => MayMatch(route, host)).Select(host => spec with { Host = host });
    }

    private bool MayMatch(LabelRoute route, string host)
    {
        if (route.InexactRule is null)
        {
            return true;
        }

        TraefikRule rule = new(route.InexactRule, pattern => patterns.MayMatchHost(pattern, host));
        return rule.Alternatives.Exists(static alternative => alternative.Host == RouteSpec.AnyHost);
    }
}
