using System.Globalization;

namespace Cluster.Model.Routes.Traefik;

/// <summary>
/// Turns Traefik's routers into routes. A router with something that is not understood is never served without it.
/// Leaving it out is not enough either, because a wider router would then take the requests that it guarded: it
/// becomes a closed route.
/// </summary>
internal sealed class TraefikRoutes
{
    private static readonly string[] PlainEntries = ["web", "http", "insecure", "web-insecure"];
    private static readonly string[] SecureEntries = ["websecure", "web-secure", "web-secured", "https", "secure"];

    private readonly TraefikMiddlewares _middlewares = new();

    public TraefikRoutes(IEnumerable<ServiceSpec> services)
    {
        foreach (TraefikLabels labels in services.Where(TraefikLabels.AreOn)
            .Select(static spec => new TraefikLabels(spec)))
        {
            if (labels.IsEnabled != true) continue;
            foreach (TraefikObject middleware in labels["http.middlewares"].Values) _middlewares.Define(middleware);
        }
    }

    /// <param name="notes">Receives a sentence for each label that has no effect, or closes a route.</param>
    public List<RouteSpec> Read(ServiceSpec spec, List<string> notes)
    {
        if (!TraefikLabels.AreOn(spec)) return [];
        TraefikLabels labels = new(spec);
        if (labels.IsEnabled is null)
            notes.Add("its Traefik labels are not read, because traefik.enable=true is missing");
        if (labels.IsEnabled != true) return [];
        if (spec.Network != NetworkMode.Bridge)
        {
            notes.Add("its Traefik labels are not read, because it is on the host's network or has none");
            return [];
        }

        notes.AddRange(labels.Unknown.Select(static label => $"label {label} is not understood"));
        List<RouteSpec> routes = [.. labels["http.routers"].Values.SelectMany(router => Http(router, labels, notes))];

        // A closed router of unknown hosts closes this service's sites, not those of the whole cluster.
        string[] hosts =
            [.. routes.Where(static route => !route.IsClosed).Select(static route => route.Host).Distinct()];
        return
        [
            .. routes.SelectMany(route => route is { IsClosed: true, Host: RouteSpec.AnyHost }
                ? hosts.Select(host => route with { Host = host })
                : [route]).Distinct(),
            .. labels["tcp.routers"].Values.SelectMany(router => Tcp(router, labels, notes)),
        ];
    }

    private IEnumerable<RouteSpec> Http(TraefikObject router, TraefikLabels labels, List<string> notes)
    {
        if (router["rule"] is not { Length: > 0 } text) return LeaveOut(router, "it has no rule", notes);
        if (router["service"] is { } service && service.EndsWith("@internal", StringComparison.Ordinal)
            && service != "noop@internal")
            return LeaveOut(router, $"{service} is a part of Traefik itself", notes);
        TraefikRule rule = new(text);
        string[] entries = TraefikLabels.ListOf(router["entrypoints"]?.ToLowerInvariant());
        bool isPlain = entries.Intersect(PlainEntries).Any(), isSecure = entries.Intersect(SecureEntries).Any();
        if (entries.Length > 0 && !isPlain && !isSecure)
            return LeaveOut(
                router, $"entry point {entries[0]} is not known to be port 80 (web) or 443 (websecure)", notes);
        bool hasTls = HasTls(router);

        // A router without TLS is for plain requests, unless TLS is set on the entry point, which labels do not tell.
        // Another router that asks for TLS is a sign that it is not.
        if (!hasTls && isPlain == isSecure && labels["http.routers"].Values.Any(HasTls))
            (isPlain, isSecure) = (true, false);
        RouteSpec basis = new()
        {
            Host = RouteSpec.AnyHost,
            Tls = isPlain && !isSecure ? RouteTls.Off : hasTls || (isSecure && !isPlain)
                ? RouteTls.Required
                : RouteTls.Optional,
            Priority = int.TryParse(router["priority"], CultureInfo.InvariantCulture, out int priority) && priority != 0
                ? Math.Max(1, priority)
                : text.Length,
        };
        if (hasTls && basis.Tls == RouteTls.Off) return LeaveOut(router, "it asks for TLS on port 80", notes);
        Result<RouteSpec> route = Complete(basis, router, labels, notes);
        if (rule.Unknown is { } part)
        {
            if (route is { IsOk: true,
                Value: { Users.IsEmpty: true, Allow.IsEmpty: true, Redirect: "" or RouteSpec.ToHttps } })
                return LeaveOut(router, $"{part} is not understood", notes);
            route = ClusterError.Invalid($"{part} is not understood");
        }

        if (route.Error is { } error) notes.Add($"router {router.Name} is closed and answers 403: {error.Message}");
        RouteSpec result = route.IsOk ? route.Value : basis with { IsClosed = true };
        return rule.Alternatives.Select(one => result with { Host = one.Host, Path = one.Path, Match = one.Match });
    }

    private static bool HasTls(TraefikObject router) => TraefikLabels.IsTrue(router["tls"])
        || router.Values.Keys.Any(static key => key.StartsWith("tls.", StringComparison.OrdinalIgnoreCase));

    private Result<RouteSpec> Complete(RouteSpec route, TraefikObject router, TraefikLabels labels, List<string> notes)
    {
        if (router.Values.Keys.FirstOrDefault(static key => !IsKnown(key.ToLowerInvariant())) is { } unknown)
            return ClusterError.Invalid($"{unknown} is not understood");
        Result<RouteSpec> result = _middlewares.Apply(route, TraefikLabels.ListOf(router["middlewares"]), notes);
        if (result.IsOk && router["service"] == "noop@internal")
            result = WithoutService(result.Value, route.Tls);
        else if (result is { IsOk: true, Value: { Redirect: "" } or { RedirectFrom.Length: > 0 } })
            result = WithService(result.Value, router, labels["http.services"], notes);
        return result.IsOk && RouteValidator.Validate(result.Value) is { } invalid
            ? ClusterError.Invalid(invalid.Message.Split(": ", 2)[^1])
            : result;
    }

    /// <summary>A router of <c>noop@internal</c> must redirect every request, so that none reaches a task.</summary>
    /// <param name="entry">The router's TLS before its middlewares were applied.</param>
    private static Result<RouteSpec> WithoutService(RouteSpec route, RouteTls entry) => route switch
    {
        { Redirect: "", Tls: RouteTls.Required } when entry == RouteTls.Optional =>
            route with { Tls = RouteTls.Off, Redirect = RouteSpec.ToHttps },
        { Redirect: RouteSpec.ToHttps, Tls: RouteTls.Off } => route,
        _ => ClusterError.Invalid("noop@internal is understood only with a redirect from HTTP to HTTPS"),
    };

    /// <summary><c>tls.options</c> is missing on purpose: it may ask for client certificates.</summary>
    private static bool IsKnown(string key) =>
        key is "rule" or "rulesyntax" or "entrypoints" or "priority" or "service" or "middlewares" or "tls"
            or "tls.certresolver"
            || key.StartsWith("tls.domains", StringComparison.Ordinal)
            || key.StartsWith("observability.", StringComparison.Ordinal);

    private static Result<RouteSpec> WithService(
        RouteSpec route, TraefikObject router, SortedDictionary<string, TraefikObject> services, List<string> notes)
    {
        TraefikObject? service = services.Values.FirstOrDefault();
        if (router["service"] is { } name)
        {
            if (!services.TryGetValue(TraefikLabels.LocalName(name), out service))
                return ClusterError.Invalid($"the labels of this service do not define Traefik service {name}");
        }
        else if (services.Count > 1)
        {
            return ClusterError.Invalid("it does not say which of the Traefik services it leads to");
        }

        foreach ((string key, string value) in service?.Values ?? [])
        {
            Result<RouteSpec> next = key.ToLowerInvariant() switch
            {
                "loadbalancer.server.port" => ushort.TryParse(value, CultureInfo.InvariantCulture, out ushort port)
                    ? route with { Port = port }
                    : ClusterError.Invalid($"'{value}' is not a port"),
                "loadbalancer.server.scheme" when value is "http" or "https" or "h2c" =>
                    route with { Scheme = Enum.Parse<RouteScheme>(value, ignoreCase: true) },
                "loadbalancer.passhostheader" when TraefikLabels.IsTrue(value) => route,
                "loadbalancer.sticky" or "loadbalancer.sticky.cookie" when !TraefikLabels.IsTrue(value) => route,
                var other when other.StartsWith("loadbalancer.sticky", StringComparison.Ordinal) =>
                    route with { StickyCookie =
                        service!["loadbalancer.sticky.cookie.name"] ?? RouteSyntax.DefaultCookie },
                var other when other.StartsWith("loadbalancer.", StringComparison.Ordinal)
                    && other != "loadbalancer.server.url" =>
                    Ignore(key),
                _ => ClusterError.Invalid($"{key} of Traefik service {service!.Name} is not understood"),
            };
            if (!next.IsOk) return next;
            route = next.Value;
        }

        return route;

        RouteSpec Ignore(string key)
        {
            notes.Add($"{key} of Traefik service {service!.Name} has no effect");
            return route;
        }
    }

    /// <summary>
    /// Only TLS that is passed through by name is understood: labels do not tell the port of an entry point.
    /// </summary>
    private static IEnumerable<RouteSpec> Tcp(TraefikObject router, TraefikLabels labels, List<string> notes)
    {
        TraefikRule rule = new(router["rule"] ?? "");
        Result<RouteSpec> route =
            WithService(new() { Tls = RouteTls.Passthrough }, router, labels["tcp.services"], notes);
        string[] entries = TraefikLabels.ListOf(router["entrypoints"]?.ToLowerInvariant());
        if (!TraefikLabels.IsTrue(router["tls.passthrough"]) || rule.Unknown is not null || !route.IsOk
            || router["middlewares"] is not null || (entries.Length > 0 && !entries.Intersect(SecureEntries).Any())
            || router.Values.Keys.Any(
                static key => key.ToLowerInvariant() is var own && own != "tls.passthrough" && !IsKnown(own))
            || rule.Alternatives.Exists(static one => one.Path.Length > 0))
            return LeaveOut(router,
                "only HostSNI with tls.passthrough on websecure is understood for TCP; use a route tcp:PORT", notes);
        return rule.Alternatives.Select(
            one => new RouteSpec { Host = one.Host, Tls = RouteTls.Passthrough, Port = route.Value.Port });
    }

    private static RouteSpec[] LeaveOut(TraefikObject router, string reason, List<string> notes)
    {
        notes.Add($"router {router.Name} is left out: {reason}");
        return [];
    }
}
