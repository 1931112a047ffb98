using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Http;

/// <summary>
/// Chooses the route by a request's target, and the target that the task gets. That is the client's own text, unless
/// programs could read it as paths of different routes: <c>/public/..%2Fadmin</c> must meet the guard of <c>/admin</c>.
/// </summary>
internal static class RequestTarget
{
    /// <param name="target">The path and query as the client sent them. Replaced by their normal form if need
    /// be.</param>
    public static LiveRoute? Route(LiveRoute[] routes, ref string target, bool isSecure, ProxiedRequest request)
    {
        ReadOnlySpan<char> path = PathOf(target);
        if (!path.ContainsAny('%', '\\', ';') && !path.Contains("//", StringComparison.Ordinal)
            && !path.Contains("/.", StringComparison.Ordinal))
            return RouteMap.Find(routes, path, isSecure, request);

        string decoded = Uri.UnescapeDataString(path), normal = Normalize(decoded, out bool goesUp);
        LiveRoute? route = RouteMap.Find(routes, normal, isSecure, request);

        // Servers disagree about the segment that ".." removes after "//" or "%2F".
        bool isPathJudged = routes.Length > 1 || route?.Spec.Middlewares.Any(static step => !step.IsOptional) == true;
        bool isAmbiguous = (goesUp && isPathJudged) || route != RouteMap.Find(routes, decoded, isSecure, request)
            || (route is { Spec: { Strip.IsEmpty: false } or { Prefix.Length: > 0 } }
                && (goesUp || !path.StartsWith(route.Spec.Path, StringComparison.Ordinal)));
        if (route is not null && Array.Exists(routes, static one => one.Condition is not null))
        {
            // A pattern such as ^/users/[^/]+/keys was written for Traefik, to which %2F is no slash.
            LiveRoute? inTraefik = RouteMap.Find(routes, AsInTraefik(target), isSecure, request);
            bool isDisputed = inTraefik != route && (route.Condition ?? inTraefik?.Condition) is not null;
            if (isDisputed && !route.Spec.IsGuarded() && inTraefik?.Spec.IsGuarded() != false) return null;
            isAmbiguous |= isDisputed || goesUp;
        }

        if (isAmbiguous)
            target = string.Concat(
                string.Join('/', normal.Split('/').Select(Uri.EscapeDataString)), target.AsSpan(path.Length));
        else if (route is { Spec.MergesSlashes: true })
            target = string.Concat(MergeSlashes(path.ToString()), target.AsSpan(path.Length));
        return route;
    }

    /// <summary>Applies <see cref="RouteSpec.Strip"/> and <see cref="RouteSpec.Prefix"/>.</summary>
    /// <param name="stripped">The prefix that was removed, or null.</param>
    public static string Rewrite(RouteSpec route, string target, out string? stripped)
    {
        stripped = null;
        foreach (string prefix in route.Strip)
        {
            if (!RouteOrder.StartsWith(PathOf(target), prefix, route.Match == PathMatch.Segments)) continue;
            (stripped, target) = (prefix, target[prefix.Length..]);
            if (target is not ['/', ..]) target = "/" + target;

            // Stripping /api from /api../x must not lead out of the prefix that is added next.
            if (route.Prefix.Length > 0 && Uri.UnescapeDataString(PathOf(target))
                .StartsWith("/..", StringComparison.Ordinal)) target = "/";
            break;
        }

        return route.Prefix.Length == 0 ? target : route.Prefix.TrimEnd('/') + target;
    }

    /// <summary>Merges repeated slashes, resolves dot segments, and decodes unreserved characters in the path.</summary>
    public static string Canonicalize(string target)
    {
        string path = PathOf(target).ToString();
        string query = target[path.Length..];
        return new Uri("http://site" + MergeSlashes(path)).AbsolutePath + query;
    }

    private static string MergeSlashes(string path)
    {
        while (path.Contains("//", StringComparison.Ordinal)) path = path.Replace("//", "/", StringComparison.Ordinal);
        return path;
    }

    public static ReadOnlySpan<char> PathOf(string target) =>
        target.IndexOf('?', StringComparison.Ordinal) is >= 0 and var query
        ? target.AsSpan(0, query)
        : target;

    /// <summary>Returns the canonical path, decoded except for the reserved characters of RFC 3986.</summary>
    private static string AsInTraefik(string target)
    {
        string path = PathOf(Canonicalize(target.Replace("\\", "%5C", StringComparison.Ordinal))).ToString();
        foreach (char reserved in "%:/?#[]@!$&'()*+,;=")
        {
            path = path.Replace($"%{(int)reserved:X2}", $"%25{(int)reserved:X2}", StringComparison.OrdinalIgnoreCase);
        }

        return Uri.UnescapeDataString(path);
    }

    /// <summary>
    /// Reads the path as the most lenient servers do: a backslash separates, and ';' begins parameters.
    /// </summary>
    private static string Normalize(string path, out bool goesUp)
    {
        goesUp = false;
        List<string> segments = [];
        string last = "";
        foreach (string part in path.Split('/', '\\'))
        {
            last = part.Split(';')[0];
            goesUp |= last == "..";
            if (last == ".." && segments.Count > 0) segments.RemoveAt(segments.Count - 1);
            else if (last is not ("" or "." or "..")) segments.Add(last);
        }

        return "/" + string.Join('/', segments) + (segments.Count > 0 && last is "" or "." or ".." ? "/" : "");
    }
}
