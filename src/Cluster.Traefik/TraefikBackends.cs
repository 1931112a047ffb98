using Cluster.Model.Routes.Middlewares;

namespace Cluster.Traefik;

/// <summary>The tasks behind a Traefik service.</summary>
/// <param name="Service">Has the tasks.</param>
/// <param name="Options">The Traefik service, with a port and a scheme in place of a URL.</param>
internal sealed record TraefikBackend(ServiceSpec Service, TraefikObject Options)
{
    /// <summary>The servers outside the cluster that take the place of tasks, if any.</summary>
    public ValueList<string> ExternalHosts { get; init; } = [];
}

/// <summary>Resolves the HTTP services of one Traefik for the extended translation, wherever they are defined.</summary>
/// <param name="traefik">Its networks decide what the host of a URL means.</param>
/// <param name="sources">All that it reads.</param>
/// <param name="services">All services of the cluster.</param>
internal sealed class TraefikBackends(
    TraefikInstance traefik,
    List<TraefikSource> sources,
    IReadOnlyList<ServiceSpec> services
)
{
    private const string Port = "loadbalancer.server.port";
    private const string Scheme = "loadbalancer.server.scheme";
    private const string PassHost = "loadbalancer.passhostheader";
    private const string Transport = "loadbalancer.serverstransport";
    private const string SkipVerify = "insecureskipverify";
    private const string ResponseTimeout = "forwardingtimeouts.responseheadertimeout";

    /// <summary>Traefik waits without limit. This still frees the connections of peers that have vanished.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    private readonly ILookup<string, TraefikSource> _byName = sources
        .Where(static source => source is { Unserved: null, Problem: null })
        .SelectMany(static source => source.Labels["http.services"].Keys, static (source, name) => (source, name))
        .ToLookup(static pair => pair.name, static pair => pair.source, StringComparer.Ordinal);

    public Result<TraefikBackend> Find(TraefikObject router, TraefikSource source)
    {
        SortedDictionary<string, TraefikObject> own = source.Labels["http.services"];
        if (router["service"] is not { Length: > 0 } name)
        {
            return own.Count > 1 || source.IsOfFiles
                ? ClusterError.Invalid("it does not specify which Traefik service it routes to")
                : Resolve(own.Values.FirstOrDefault() ?? new(""), source);
        }

        return own.TryGetValue(TraefikLabels.LocalName(name), out TraefikObject? service)
            ? Resolve(service, source)
            : Find(name);
    }

    /// <summary>Whether the router's Traefik service has middlewares of its own.</summary>
    public bool MayGuard(TraefikObject router)
    {
        string name = TraefikLabels.LocalName(router["service"] ?? "");
        return _byName[name].Any(source => source.Labels["http.services"][name]["middlewares"] is not null);
    }

    public Upstream? FindUpstream(string name)
    {
        if (
            Find(name) is not { IsOk: true, Value: var backend }
            || Apply(new(), backend, new(""), notes: []) is not { IsOk: true, Value: var route }
        )
        {
            return null;
        }

        string scheme = route.Scheme == RouteScheme.Https ? "https" : "http";
        string port = route.Port > 0 ? $":{route.Port}" : "";
        if (route.Servers is { } servers)
        {
            return new() { Address = $"{scheme}://{servers.Hosts[0]}{port}" };
        }

        return new()
        {
            Address = $"{scheme}://{backend.Service.Name}{port}",
            Caller = traefik.Name,
            Service = backend.Service.Name,
        };
    }

    public Result<RouteSpec> Apply(RouteSpec route, TraefikBackend backend, TraefikEntryPoint entry, List<string> notes)
    {
        TraefikObject options = backend.Options;
        if (options[PassHost] is { } passes && !TraefikLabels.IsTrue(passes))
        {
            route = route with { RequestHeaders = [.. route.RequestHeaders, "Host:"] };
        }

        TraefikObject? transport = traefik
            .FileProvider["http.serverstransports"]
            .GetValueOrDefault(options[Transport] ?? "");
        foreach (
            string key in transport?.Values.Keys.Except([ResponseTimeout, SkipVerify], StringComparer.OrdinalIgnoreCase)
                ?? []
        )
        {
            notes.Add($"{key} of serversTransport {transport!.Name} has no effect");
        }

        string? limit = SettingOf(transport, ResponseTimeout);
        bool skipsVerification = TraefikLabels.IsTrue(SettingOf(transport, SkipVerify));
        route = route with
        {
            Servers = backend.ExternalHosts.IsEmpty ? null : new(backend.ExternalHosts, skipsVerification),
            Port = TraefikContainerPort.Of(backend.Service) ?? 0,
            Timeout = entry.ListOf("transport.respondingtimeouts.writetimeout").Append(limit ?? "").Min(ParseTimeout),
        };

        // Without 'sticky.cookie', Traefik sets no cookie.
        options = Without(options, ["loadbalancer.sticky"]);
        return TraefikRoutes.WithOptions(
            route,
            Without(options, transport is null ? [PassHost] : [PassHost, Transport]),
            notes
        );
    }

    /// <summary>Zero means no limit.</summary>
    private static TimeSpan ParseTimeout(string text)
    {
        Result<TimeSpan> limit = TraefikLabels.ParseDuration(text);
        bool isShorter = limit.IsOk && limit.Value > TimeSpan.Zero && limit.Value < LongestWait;
        return isShorter ? limit.Value : LongestWait;
    }

    private static TraefikObject Without(TraefikObject service, string[] keys)
    {
        TraefikObject copy = new(service.Name);
        foreach (string key in service.Values.Keys.Except(keys, StringComparer.OrdinalIgnoreCase))
        {
            copy.Values[key] = service.Values[key];
        }

        return copy;
    }

    private static bool IsServerKey(string key) =>
        key.Split('.', '[') is [_, var part, ..] && part.ToLowerInvariant() is "server" or "servers";

    private static bool IsUrlKey(string key) =>
        IsServerKey(key) && key.EndsWith(".url", StringComparison.OrdinalIgnoreCase);

    private static Uri? ParseUrl(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https" or "h2c" ? url : null;

    private static bool IsExternal(Uri url) =>
        ServerUrls.MayBeExternal(ServerUrls.HostOf(url)) && !ServerUrls.IsLocal(url);

    private string? SettingOf(TraefikObject? transport, string key) =>
        transport is null ? traefik.Arguments?["serverstransport." + key] : transport[key];

    private Result<TraefikBackend> Find(string name)
    {
        string local = TraefikLabels.LocalName(name);
        return _byName[local].DistinctBy(static source => source.Service.Name).ToArray() switch
        {
            [] => ClusterError.Invalid($"no label or file that is read defines Traefik service {name}"),
            [var only] when traefik.Service is not null && !only.IsReachedBy(traefik) => ClusterError.Invalid(
                $"service {only.Service.Name} shares no network with service {traefik.Name}"
            ),
            [var only] => Resolve(only.Labels["http.services"][local], only),
            _ => ClusterError.Invalid($"several services define Traefik service {name}"),
        };
    }

    private Result<TraefikBackend> Resolve(TraefikObject service, TraefikSource source)
    {
        string[] urlKeys = [.. service.Values.Keys.Where(IsUrlKey)];
        if (urlKeys.Length == 0 && !source.IsOfFiles)
        {
            return new TraefikBackend(source.Service, service);
        }

        TraefikObject options = Without(service, urlKeys);
        Uri[] urls = [.. urlKeys.Select(key => ParseUrl(service[key])).OfType<Uri>()];
        bool hasOnlyUrls = urls.Length == service.Values.Keys.Count(IsServerKey);
        if (!hasOnlyUrls || urls.DistinctBy(static url => (url.Scheme, url.Port)).Count() != 1)
        {
            return ClusterError.Invalid(
                $"Traefik service {service.Name} is supported only as a loadBalancer with server URLs of one scheme and port"
            );
        }

        options.Values[Port] = $"{(urls[0].Port > 0 ? urls[0].Port : RouteSpec.HttpPort)}";
        options.Values[Scheme] = urls[0].Scheme;
        ValueList<string> hosts = [.. urls.Select(ServerUrls.HostOf).Distinct(StringComparer.Ordinal)];
        return services.Where(other => hosts.Any(host => IsNamed(other, host))).ToArray() switch
        {
            [] when urls.All(IsExternal) => new TraefikBackend(source.Service, options) { ExternalHosts = hosts },
            [var target] when hosts.Count == 1 => new TraefikBackend(target, options),
            _ => ClusterError.Invalid(
                $"{string.Join(", ", hosts)} of Traefik service {service.Name} does not name one service on Traefik's networks"
            ),
        };
    }

    private bool IsNamed(ServiceSpec service, string host) =>
        traefik
            .NetworksSharedWith(service)
            .SelectMany(network => network.Aliases.Append(service.Name))
            .Contains(host, StringComparer.OrdinalIgnoreCase);
}
