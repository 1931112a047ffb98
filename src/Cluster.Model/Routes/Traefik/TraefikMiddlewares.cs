using System.Globalization;

namespace Cluster.Model.Routes.Traefik;

/// <summary>
/// Applies Traefik's middlewares to a route. Anything that is not understood is an error, which closes the route,
/// unless it is known to keep nobody out.
/// </summary>
internal sealed class TraefikMiddlewares(bool isExtended)
{
    /// <summary>Chains may contain each other, so one router has a budget.</summary>
    private const int MaxSteps = 64;

    private static readonly string[] Harmless =
        ["compress", "retry", "circuitbreaker", "errors", "contenttype", "ratelimit", "inflightreq", "buffering"];

    private static readonly Dictionary<string, string> HeadersByValue = new(StringComparer.Ordinal)
    {
        ["customframeoptionsvalue"] = "X-Frame-Options",
        ["custombrowserxssvalue"] = "X-XSS-Protection",
        ["contentsecuritypolicy"] = "Content-Security-Policy",
        ["referrerpolicy"] = "Referrer-Policy",
        ["permissionspolicy"] = "Permissions-Policy",
    };

    private static readonly Dictionary<string, string> HeadersBySwitch = new(StringComparer.Ordinal)
    {
        ["framedeny"] = "X-Frame-Options:DENY",
        ["contenttypenosniff"] = "X-Content-Type-Options:nosniff",
        ["browserxssfilter"] = "X-XSS-Protection:1; mode=block",
    };

    /// <summary>Null for a name that services define in different ways.</summary>
    private readonly Dictionary<string, TraefikObject?> _known = new(StringComparer.Ordinal);

    /// <inheritdoc cref="RouteSettings.IsTraefikExtended"/>
    public bool IsExtended => isExtended;

    /// <summary>The name of the Traefik service; empty if the cluster has none.</summary>
    public string Caller { get; init; } = "";

    /// <summary>Finds a Traefik service by its name. The address has a scheme, a host and a port, and no path.</summary>
    public Func<string, Middlewares.Upstream?> FindService { get; init; } = static _ => null;

    /// <summary>Returns the lines of the htpasswd file at a path in Traefik's container.</summary>
    public Func<string, Result<ValueList<string>>> ReadUsers { get; init; } =
        static path => ClusterError.Invalid($"no Traefik service has the file {path}");

    /// <summary>Adds the middlewares of labels that Traefik accepts.</summary>
    public void Define(TraefikSource source)
    {
        if (source.Labels is not { IsEnabled: true, Problem: null }) return;
        foreach (TraefikObject middleware in source.Labels["http.middlewares"].Values) Define(middleware);
    }

    /// <summary>Adds one middleware. The name of one from the file provider ends in <c>@file</c>.</summary>
    public void Define(TraefikObject middleware) => _known[middleware.Name] =
        !_known.TryGetValue(middleware.Name, out TraefikObject? other)
            || other?.Values.SequenceEqual(middleware.Values) == true
            ? middleware
            : null;

    public Result<RouteSpec> Apply(RouteSpec route, string[] names, List<string> notes)
    {
        Stack<string> open = new(names.Reverse());
        for (int step = 0; open.TryPop(out string? name); step++)
        {
            if (step == MaxSteps) return ClusterError.Invalid($"it has more than {MaxSteps} middlewares");
            if (!_known.TryGetValue(TraefikLabels.LocalName(name), out TraefikObject? middleware))
                return ClusterError.Invalid($"no label that is read defines middleware {name}: define it on an enabled service");
            if (middleware is null) return ClusterError.Invalid($"services define middleware {name} in different ways");
            if (middleware.Values.Keys.DistinctBy(static key => key.Split('.')[0].ToLowerInvariant()).Count() > 1)
                return ClusterError.Invalid($"middleware {name} has several types, which Traefik rejects");
            foreach (string inner in TraefikLabels.ListOf(middleware["chain.middlewares"]).Reverse()) open.Push(inner);
            foreach ((string key, string value) in middleware.Values)
            {
                if (FindLimit(route, key) is { } limit) return ClusterError.Invalid($"middleware {name}: {limit}");
                RouteSpec? next = Apply(route, middleware, key, value);
                if (next is not null) route = next;
                else if (IsHarmless(key.ToLowerInvariant())) notes.Add($"{key} of middleware {name} has no effect");
                else return ClusterError.Invalid($"{key} of middleware {name} is not supported");
            }

            // Traefik answers here, so the middlewares that follow never see a request.
            if (route is { Redirect: RouteSpec.ToHttps, Tls: RouteTls.Off }) break;
        }

        return route;
    }

    /// <summary>Explains why a supported key cannot be combined with what the route has; null if it can.</summary>
    private static string? FindLimit(RouteSpec route, string key)
    {
        bool rewritesPath = !route.Strip.IsEmpty || route.Prefix.Length > 0;
        return key.ToLowerInvariant() switch
        {
            "redirectregex.regex" when route.Redirect.Length > 0 => "a router can have only one redirectregex",
            "redirectregex.regex" when rewritesPath => "redirectregex must come before stripprefix and addprefix",
            "stripprefix.prefixes" when rewritesPath => "a router can have only one stripprefix, before any addprefix",
            "basicauth.users" when !route.Users.IsEmpty => "a router can have only one basicauth",
            "ipallowlist.sourcerange" or "ipwhitelist.sourcerange" when !route.Allow.IsEmpty => "a router can have only one allow list",
            _ => null,
        };
    }

    private static bool IsHarmless(string key) => Harmless.Contains(key.Split('.')[0], StringComparer.Ordinal)
        || (key.StartsWith("headers.", StringComparison.Ordinal)
            && !key.StartsWith("headers.allowedhosts", StringComparison.Ordinal));

    /// <summary>Returns null if the key is not understood.</summary>
    private static RouteSpec? Apply(RouteSpec route, TraefikObject middleware, string key, string value)
    {
        bool isOn = TraefikLabels.IsTrue(value);
        ValueList<string> list = [.. TraefikLabels.ListOf(value)];
        return key.ToLowerInvariant().Split('.', 3) switch
        {
            ["chain", "middlewares"] or ["stripprefix", "forceslash"] => route,
            ["redirectscheme", _] when middleware["redirectscheme.scheme"] is null => null,
            ["redirectregex", _] when middleware["redirectregex.regex"] is null => null,
            ["basicauth", "realm"] when middleware["basicauth.users"] is not null => route,
            ["redirectscheme", "permanent"] or ["redirectregex", "permanent" or "replacement"] => route,
            ["redirectscheme", "port"] when value == "443" => route,
            ["redirectscheme", "scheme"] when value == "https" =>
                ToHttps(route, TraefikLabels.IsTrue(middleware["redirectscheme.permanent"])),
            ["headers", "sslredirect"] => isOn ? ToHttps(route, isPermanent: true) : route,
            ["headers", "ssltemporaryredirect"] => isOn ? ToHttps(route, isPermanent: false) : route,
            ["redirectregex", "regex"] when TraefikPatterns.IsPortable(value) => route with
            {
                RedirectFrom = value,
                Redirect = middleware["redirectregex.replacement"] ?? "",
                IsPermanent = TraefikLabels.IsTrue(middleware["redirectregex.permanent"]),
            },
            ["basicauth", "users"] when !list.IsEmpty => route with { Users = list },
            ["basicauth", "removeheader"] when middleware["basicauth.users"] is not null =>
                isOn ? route with { RequestHeaders = [.. route.RequestHeaders, "Authorization:"] } : route,
            ["ipallowlist" or "ipwhitelist", "sourcerange"] when !list.IsEmpty =>
                route with { Allow = list },
            ["stripprefix", "prefixes"] => route with { Strip = list },
            ["addprefix", "prefix"] => route with { Prefix = value + route.Prefix },
            ["buffering", "maxrequestbodybytes"]
                when long.TryParse(value, CultureInfo.InvariantCulture, out long bytes) =>
                route with { MaxBodyBytes = bytes },
            ["headers", _, "connection" or "upgrade"] => null, // the proxy sets these for WebSockets itself
            ["headers", "customrequestheaders", _] =>
                route with { RequestHeaders = [.. route.RequestHeaders, $"{key.Split('.', 3)[2]}:{value}"] },
            ["headers", "customresponseheaders", _] => Answering(route, $"{key.Split('.', 3)[2]}:{value}"),
            ["headers", "stsincludesubdomains" or "stspreload" or "forcestsheader"] => route,
            ["headers", "stsseconds"] => Answering(route, $"Strict-Transport-Security:max-age={value}"
                + (TraefikLabels.IsTrue(middleware["headers.stsincludesubdomains"]) ? "; includeSubDomains" : "")
                + (TraefikLabels.IsTrue(middleware["headers.stspreload"]) ? "; preload" : "")),
            ["headers", "framedeny"] when middleware["headers.customframeoptionsvalue"] is not null => route,
            ["headers", var name] when HeadersByValue.TryGetValue(name, out string? header) =>
                Answering(route, $"{header}:{value}"),
            ["headers", var name] when HeadersBySwitch.TryGetValue(name, out string? line) =>
                isOn ? Answering(route, line) : route,
            _ => null,
        };
    }

    private static RouteSpec ToHttps(RouteSpec route, bool isPermanent) => route.Tls == RouteTls.Off
        ? route with { Redirect = RouteSpec.ToHttps, RedirectFrom = "", IsPermanent = isPermanent }
        : route;

    private static RouteSpec Answering(RouteSpec route, string header) =>
        route with { ResponseHeaders = [.. route.ResponseHeaders, header] };
}
