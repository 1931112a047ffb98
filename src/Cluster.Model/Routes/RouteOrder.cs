namespace Cluster.Model.Routes;

/// <summary>Decides which routes match a path, and which of them comes first. Proxies and managers share it.</summary>
public static class RouteOrder
{
    /// <summary>Sorts routes that may match the same host, the winner first.</summary>
    public static IEnumerable<T> Sort<T>(IEnumerable<T> routes, Func<T, RouteSpec> specOf) =>
        from route in routes
        let spec = specOf(route)
        orderby RankOf(spec) descending, spec.IsClosed descending, spec.Priority > 0
            && spec.Protects() descending, spec.Host == RouteSpec.AnyHost, spec.Host.StartsWith(
            '*'
        ), spec.Path.Length descending, spec.Match == PathMatch.Exact descending, spec.Address is null
        select route;

    public static bool Matches(RouteSpec route, ReadOnlySpan<char> path) =>
        route.Match == PathMatch.Exact
            ? path.SequenceEqual(route.Path)
            : StartsWith(path, route.Path, route.Match == PathMatch.Segments);

    public static bool StartsWith(ReadOnlySpan<char> path, string prefix, bool isSegment) =>
        path.StartsWith(prefix, StringComparison.Ordinal)
        && (!isSegment || path.Length == prefix.Length || prefix is [] or [.., '/'] || path[prefix.Length] == '/');

    public static ReadOnlySpan<char> ParentOf(ReadOnlySpan<char> host) =>
        host.IndexOf('.') is > 0 and var dot ? host[(dot + 1)..] : "";

    /// <summary>
    /// Traefik ranks routers by the length of their rules. Any other route of one host ranks as its rule would, and
    /// those of wildcards come last.
    /// </summary>
    private static int RankOf(RouteSpec route)
    {
        if (route.Priority > 0 || route.Host.StartsWith('*'))
        {
            return route.Priority;
        }

        return $"Host(`{route.Host}`)".Length + (route.Path.Length == 0 ? 0 : $" && PathPrefix(`{route.Path}`)".Length);
    }
}
