using System.Globalization;

namespace Cluster.Traefik;

/// <summary>
/// Turns the Traefik labels of all services into routes, under the static configuration of their Traefik. A request
/// that Traefik would challenge, redirect to HTTPS or not route must not reach a task.
/// </summary>
internal sealed class TraefikRoutes
{
    private readonly Dictionary<ServiceSpec, (List<LabelRoute> Routes, List<string> Notes)> _services =
        new(ReferenceEqualityComparer.Instance);

    private readonly TraefikPatterns _patterns = new();
    private readonly TraefikInstance[] _instances;
    private readonly LabelRouteResolver _resolver;
    private readonly bool _isExtended;

    public TraefikRoutes(IReadOnlyList<ServiceSpec> services, bool isExtended, TraefikFileLookup? files)
    {
        _isExtended = isExtended;
        ServiceSpec[] labelled = [.. services.Where(RouteTable.HasTraefikLabels)];
        foreach (ServiceSpec service in services) _services[service] = ([], []);
        _instances = TraefikInstance.FindAll(services, isExtended, files);
        foreach (TraefikInstance traefik in _instances) ReadBehind(traefik, labelled, services);
        if (isExtended) RedirectOtherHosts(services);
        _resolver = new(
            [.. services.SelectMany(service => _services[service].Routes)],
            [.. services.SelectMany(static service => service.Routes)],
            _patterns);
    }

    public ValueList<Model.Routes.Edge.EntryPointTrust> Trust => TraefikTrust.Of(_instances);

    public IEnumerable<string> SecretValues => _instances.SelectMany(static traefik => traefik.Files?.SecretValues ?? []).Distinct();

    /// <param name="notes">Receives a sentence for each label that has no effect, or closes a route.</param>
    public List<RouteSpec> Read(ServiceSpec spec, List<string> notes)
    {
        if (!_services.TryGetValue(spec, out var own)) return [];
        notes.AddRange(own.Notes);
        TraefikInstance[] inFront = TraefikInstance.InFrontOf(spec, _instances);
        bool mergesSlashes = _isExtended && inFront.All(static traefik => traefik.MergesSlashes);
        return [.. own.Routes.SelectMany(route => _resolver.Resolve(route, notes))
            .Select(route => TraefikCertificate.Apply(route with { MergesSlashes = mergesSlashes && !route.IsStream }, inFront)).Distinct()];
    }

    /// <summary>Reads the routers behind one Traefik. They can use the middlewares of every service that it sees.</summary>
    private void ReadBehind(TraefikInstance traefik, ServiceSpec[] labelled, IReadOnlyList<ServiceSpec> all)
    {
        List<TraefikSource> seen = [.. labelled.SelectMany(
            service => TraefikSource.Of(service, traefik, _patterns, IsBehind(service) ? _services[service].Notes : []))];
        if (_isExtended && traefik.Service is { } own)
        {
            seen.Add(TraefikSource.OfFiles(traefik));
            _services[own].Notes.AddRange(TraefikAdvice.For(traefik, seen));
        }

        TraefikBackends backends = new(traefik, seen, all);
        TraefikMiddlewares middlewares =
            new(_isExtended) { Caller = traefik.Name, Version = traefik.Version, FindService = backends.FindUpstream, ReadUsers = traefik.ReadUsers };
        seen.ForEach(middlewares.Define);

        List<TraefikSource> sources = seen.FindAll(source => IsBehind(source.Service));
        ILookup<string, TraefikSource> byRouter = sources
            .SelectMany(static source => source.Labels["http.routers"].Keys, static (source, name) => (source, name))
            .ToLookup(static pair => pair.name, static pair => pair.source, StringComparer.Ordinal);
        foreach (TraefikSource source in sources)
        {
            (List<LabelRoute> routes, List<string> notes) = _services[source.Service];
            foreach (TraefikObject router in source.Labels["http.routers"].Values)
            {
                string? namesake = traefik == TraefikInstance.None ? null : FindNamesake(router, source, byRouter[router.Name]);
                TraefikRouter reader = new(router, source, traefik, middlewares, notes) { Namesake = namesake, Backends = backends };
                _services[reader.Target].Routes.AddRange(reader.Read());
            }

            foreach (TraefikObject router in source.Labels["tcp.routers"].Values)
            {
                LabelRoute[] ports = _isExtended ? TraefikTcpPorts.Read(router, source, traefik, seen) : [];
                routes.AddRange(ports.Length > 0 ? ports : Tcp(router, source, traefik.EntryPoints, notes));
            }
        }

        bool IsBehind(ServiceSpec service) => TraefikInstance.InFrontOf(service, _instances).Contains(traefik);
    }

    /// <summary>An entry point redirects the requests that match no router too.</summary>
    private void RedirectOtherHosts(IReadOnlyList<ServiceSpec> services)
    {
        if (_instances is not [{ Service: { } owner, EntryPoints.Redirecting: { } entry }]) return;
        RouteSpec fallback = TraefikService.FallbackRedirect with { IsPermanent = entry.IsRedirectPermanent };
        LabelRoute[] fromLabels = [.. services.SelectMany(service => _services[service].Routes)];
        bool hasSites = fromLabels.Any(static route => route is { IsBlocker: false, Spec.TcpPort: 0 });

        // It would outrank the wildcard routes of specs, which were never behind Traefik.
        bool hasWildcard = services.SelectMany(static service => service.Routes).Any(static route => route.Host.StartsWith('*'));
        if (hasSites && !hasWildcard && !fromLabels.Any(route => route.Spec.ConflictsWith(fallback)))
            _services[owner].Routes.Add(new(fallback));
    }

    private static string? FindNamesake(TraefikObject router, TraefikSource source, IEnumerable<TraefikSource> owners) => owners
        .Where(other => other.Provider.ReadsServices == source.Provider.ReadsServices)
        .FirstOrDefault(other => !other.Labels["http.routers"][router.Name].Values.SequenceEqual(router.Values))
        ?.Service.Name;

    /// <summary><c>tls.options</c> is missing on purpose: it may ask for client certificates.</summary>
    public static bool IsKnown(string key) =>
        key is "rule" or "rulesyntax" or "entrypoints" or "priority" or "service" or "middlewares" or "tls"
            or "tls.certresolver"
            || key.StartsWith("tls.domains", StringComparison.Ordinal)
            || key.StartsWith("observability.", StringComparison.Ordinal);

    public static Result<RouteSpec> WithService(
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
            return ClusterError.Invalid("it does not specify which Traefik service it routes to");
        }

        return WithOptions(route, service, notes);
    }

    public static Result<RouteSpec> WithOptions(RouteSpec route, TraefikObject? service, List<string> notes)
    {
        foreach ((string key, string value) in service?.Values ?? [])
        {
            Result<RouteSpec> next = key.ToLowerInvariant() switch
            {
                "loadbalancer.server.port" => ushort.TryParse(value, CultureInfo.InvariantCulture, out ushort port)
                    ? route with { Port = port }
                    : ClusterError.Invalid($"'{value}' is not a port"),
                "loadbalancer.server.scheme" when value is "http" or "https" or "h2c" =>
                    route with { Scheme = Enum.Parse<RouteScheme>(value, ignoreCase: true) },
                "loadbalancer.server.weight" when value == "0" => ClusterError.Invalid("its servers have weight 0"),
                "loadbalancer.passhostheader" when TraefikLabels.IsTrue(value) => route,
                "loadbalancer.sticky" or "loadbalancer.sticky.cookie" when !TraefikLabels.IsTrue(value) => route,
                var other when other.StartsWith("loadbalancer.sticky", StringComparison.Ordinal) =>
                    route with { StickyCookie =
                        service!["loadbalancer.sticky.cookie.name"] ?? RouteSyntax.DefaultCookie },
                var other when other.StartsWith("loadbalancer.", StringComparison.Ordinal)
                    && other != "loadbalancer.server.url" =>
                    Ignore(key),
                _ => ClusterError.Invalid($"{key} of Traefik service {service!.Name} is not supported"),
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

    /// <summary>Only TLS that is passed through by name on port 443 is understood.</summary>
    private static IEnumerable<LabelRoute> Tcp(
        TraefikObject router, TraefikSource source, TraefikEntryPoints entryPoints, List<string> notes)
    {
        TraefikRule rule = new(router["rule"] ?? "");
        Result<RouteSpec> route = WithService(new(), router, source.Labels["tcp.services"], notes);
        string[] entries = TraefikLabels.ListOf(router["entrypoints"]);
        RouterPorts ports = entryPoints.PortsOf(entries, hasTls: true, serviceHasTls: true);
        bool mayBeGuarded = router["middlewares"] is not null || router.Values.Keys.Any(
            static key => key.ToLowerInvariant() is var own && own != "tls.passthrough" && !IsKnown(own));
        bool isByName = rule.Unknown is null && rule.Alternatives.TrueForAll(static one => one.Path.Length == 0);
        bool isPassedThrough = TraefikLabels.IsTrue(router["tls.passthrough"]) && ports.Secure is not null;

        string? problem = source.IsOfFiles ? "TCP routers in files are not supported" : source.Unserved ?? source.Problem;
        if (!isByName || !isPassedThrough || mayBeGuarded || !route.IsOk)
            problem ??= "only HostSNI with tls.passthrough on websecure is supported for TCP; use a route tcp:PORT";
        IEnumerable<RouteSpec> hosts =
            rule.Alternatives.Select(static one => new RouteSpec { Host = one.Host, Tls = RouteTls.Passthrough });
        if (problem is null) return hosts.Select(host => new LabelRoute(host with { Port = route.Value.Port }));

        notes.Add($"router {router.Name} is ignored: {problem}");
        if (!mayBeGuarded && !source.IsOfFiles) return [];

        // Without TLS, a TCP router takes the plain connections of its entry points before any HTTP router.
        if (!TraefikRouter.HasTls(router, entryPoints.AreExact))
        {
            if (entryPoints.PortsOf(entries, hasTls: false, serviceHasTls: true).Plain is null) return [];
            notes.Add($"router {router.Name} protects all of port 80, so HTTP requests get 403: give it an entry point of its own");
            RouteSpec all = new() { Host = RouteSpec.AnyHost, Tls = RouteTls.Off, Priority = int.MaxValue };
            return [new LabelRoute(all.Closed()) { IsBlocker = true }];
        }

        if (ports.Secure is null) return [];
        return hosts.Select(static host => new LabelRoute(host.Closed()) { IsBlocker = true });
    }
}
