namespace Cluster.Model.Routes;

/// <summary>The routes that are in effect for one service. Every node gets them.</summary>
/// <param name="Routes">Those of the spec and those from Traefik's labels, each with its port.</param>
public sealed record ServiceRoutes(ServiceId Id, string Name, ValueList<RouteSpec> Routes)
{
    /// <summary>Whether the service scales to zero, so that its requests wait for a task.</summary>
    public bool Wakes { get; init; }

    /// <summary>The ports to which middlewares send requests. A service with such a port need not have routes.</summary>
    public ValueList<int> UpstreamPorts { get; init; } = [];

    /// <summary>Set only in the service of <see cref="ProxyAssignment.AsServices"/>.</summary>
    public ProxyAssignment? Proxy { get; init; }

    /// <summary>The ports of the tasks that the proxies connect to.</summary>
    public IEnumerable<int> Ports =>
        Routes.Where(static route => route.ReachesTasks() && route.Servers is null).Select(static route => route.Port).Union(UpstreamPorts);
}

/// <summary>
/// A routed service with the tasks that take requests, at the addresses at which one node reaches them.
/// </summary>
public sealed record RoutedService(
    ServiceRoutes Service, ValueList<(TaskId Id, Addresses.NetworkAddress Address)> Tasks)
{
    /// <summary>The tasks that together get <see cref="CanaryShare"/> percent of the requests.</summary>
    public ValueList<TaskId> Canaries { get; init; } = [];

    public int CanaryShare { get; init; }

    /// <summary>The ways by which connections reach the private routes on this node.</summary>
    public ValueList<RouteEntrance> Entrances { get; init; } = [];
}

/// <summary>Routes on <paramref name="Place"/> exist for connections to this local address that arrive on this device.</summary>
/// <param name="Device">The kernel's index of the interface.</param>
public sealed record RouteEntrance(Addresses.ListenAddress Place, Addresses.NetworkAddress Address, int Device);

/// <summary>A remark for the user about labels or routes of a service that have no effect, or another one.</summary>
public sealed record RouteNote(string Service, string Text);

/// <summary>
/// The routes of a whole cluster. A Traefik middleware may be defined on any service, so the routes of one service
/// depend on the others. Pure.
/// </summary>
public sealed record RouteTable(ValueList<ServiceRoutes> Services, ValueList<RouteNote> Notes)
{
    public const string TraefikPrefix = "traefik.";

    /// <summary>The peers that Traefik's entry points trust, at most one entry for each port.</summary>
    public ValueList<Edge.EntryPointTrust> EntryPoints { get; init; } = [];

    /// <summary>The users and other credentials of routes that come from secrets. See <see cref="RouteSecrets"/>.</summary>
    internal ValueList<string> SecretValues { get; init; } = [];

    /// <summary>Whether a service can have routes, which is cheaper to find out than the routes.</summary>
    public static bool MayHaveRoutes(ServiceSpec spec, bool readsLabels) =>
        !spec.Routes.IsEmpty || (readsLabels && HasTraefikLabels(spec));

    public static bool HasTraefikLabels(ServiceSpec spec) =>
        spec.Labels.Items.Keys.Any(IsTraefikLabel) || spec.Container.Labels.Items.Keys.Any(IsTraefikLabel);

    public static bool IsTraefikLabel(string key) => key.StartsWith(TraefikPrefix, StringComparison.OrdinalIgnoreCase);

    /// <param name="services">In order of precedence: of two conflicting routes the later one is left out.</param>
    /// <param name="readLabels">Returns the routes from a service's labels, and adds its remarks to the list.</param>
    public static RouteTable Of(
        IReadOnlyList<(ServiceId Id, ServiceSpec Spec)> services, Func<ServiceSpec, List<string>, IEnumerable<RouteSpec>> readLabels)
    {
        List<ServiceRoutes> routed = [];
        List<RouteNote> notes = [];
        Dictionary<string, List<(RouteSpec Route, string Service)>> taken = new(StringComparer.Ordinal);
        foreach ((ServiceId id, ServiceSpec spec) in services)
        {
            List<string> remarks = [];
            List<RouteSpec> routes = [];
            int port = spec.Ports.FirstOrDefault(static port => port.Protocol == PortProtocol.Tcp)?.TargetPort ?? 0;
            foreach (RouteSpec route in spec.Routes.Concat(readLabels(spec, remarks)))
            {
                if (!taken.TryGetValue(route.Host, out var others)) taken[route.Host] = others = [];
                if (others.Find(other => other.Route.ConflictsWith(route)) is ({ } winner, { } holder))
                {
                    bool mustClose = LosesProtection(route, winner);
                    if (mustClose) routes.Add(route.Closed() with { Port = DefaultPortOf(route) });
                    remarks.Add(mustClose
                        ? $"route '{RouteSyntax.AddressOf(route)}' is closed and returns 403: service {holder} has it with "
                            + $"different protection; give the routers different priorities from 1 to {int.MaxValue}"
                        : $"route '{RouteSyntax.AddressOf(route)}' is not used: service {holder} already uses it");
                    continue;
                }

                others.Add((route, spec.Name));
                routes.Add(route.Port > 0 ? route : route with { Port = port > 0 ? port : DefaultPortOf(route) });
            }

            if (routes.Count > 0)
                routed.Add(new(id, spec.Name, routes.ToValueList()) { Wakes = spec.Scaling is { Min: 0 } });
            notes.AddRange(remarks.Distinct(StringComparer.Ordinal).Select(text => new RouteNote(spec.Name, text)));
        }

        return new(routed.ToValueList(), notes.ToValueList());
    }

    /// <summary>
    /// The hosts for which the cluster gets certificates, sorted: those with TLS and no certificate of their own.
    /// </summary>
    public IEnumerable<string> CertifiedHosts => Services.SelectMany(static service => service.Routes)
        .Where(static route => route.EndsTls).GroupBy(static route => route.Host, StringComparer.Ordinal)
        .Where(static host => host.All(static route => route.Certificate.Length == 0))
        .Select(static host => host.Key).Order(StringComparer.Ordinal);

    /// <summary>Of two routers with the same priority Traefik may use either, so the one that protects cannot just be dropped.</summary>
    private static bool LosesProtection(RouteSpec loser, RouteSpec winner)
    {
        bool areRouters = loser.Priority > 0 && (winner.Priority > 0 || winner.IsStream);
        if (!areRouters || !loser.Protects()) return false;
        bool coversPorts = winner.Tls == loser.Tls || winner.Tls == RouteTls.Optional;
        bool protectsAlike = (winner.Users, winner.Allow, winner.RedirectFrom, winner.Middlewares)
            == (loser.Users, loser.Allow, loser.RedirectFrom, loser.Middlewares);
        bool isAsSafe = !winner.ReachesTasks() || (loser.ReachesTasks() && protectsAlike);
        return !(coversPorts && isAsSafe);
    }

    private static int DefaultPortOf(RouteSpec route) => route.TcpPort > 0 ? route.TcpPort
        : route.Tls == RouteTls.Passthrough || route.Scheme == RouteScheme.Https ? RouteSpec.HttpsPort
        : RouteSpec.HttpPort;
}
