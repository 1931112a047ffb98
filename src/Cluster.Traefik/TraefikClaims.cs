using Cluster.Traefik.Rules;

namespace Cluster.Traefik;

/// <summary>
/// All that the Traefik labels of one service can affect. It follows from the labels alone, so it still holds after the
/// cluster's Traefik, or another service, has changed.
/// </summary>
public sealed class TraefikClaims
{
    private static readonly RuleSyntax?[] Syntaxes = [null, RuleSyntax.V2, RuleSyntax.V3];

    public TraefikClaims(ServiceSpec service)
    {
        Unbounded = TraefikService.ConfiguresRoutes(service) ? "a Traefik service" : null;
        foreach (Labels all in (Labels[])[service.Labels, service.Container.Labels])
        {
            TraefikLabels labels = new(all);
            if (labels.IsEnabled != false)
            {
                Read(labels);
            }
        }
    }

    /// <summary>Names a part that can affect the requests for any host, or is null.</summary>
    public string? Unbounded { get; private set; }

    /// <summary>The hosts of the routers and of their certificates.</summary>
    public SortedSet<string> Hosts { get; } = new(StringComparer.Ordinal);

    /// <summary>The routers, services and middlewares that the labels define, and the services to which they send requests.</summary>
    public SortedSet<string> Names { get; } = new(StringComparer.Ordinal);

    /// <summary>The middlewares that the labels use. Those from files end in <c>@file</c>.</summary>
    public SortedSet<string> Middlewares { get; } = new(StringComparer.Ordinal);

    /// <summary>The URLs to which the proxies would send requests.</summary>
    public SortedSet<string> Servers { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether the service is a Traefik whose own labels define the middleware.</summary>
    public static bool IsOfferedBy(ServiceSpec service, string middleware) =>
        TraefikService.ConfiguresRoutes(service)
        && ((Labels[])[service.Labels, service.Container.Labels]).Any(labels =>
            new TraefikLabels(labels)["http.middlewares"].ContainsKey(middleware)
        );

    private void Read(TraefikLabels labels)
    {
        if (labels.NeedsDefaultRouter)
        {
            Unbounded ??= "a Traefik service without a router";
        }

        foreach (TraefikObject router in labels["http.routers"].Values)
        {
            ReadRule(router);
        }

        foreach (TraefikObject router in labels["tcp.routers"].Values)
        {
            Unbounded ??= $"the TCP router {router.Name}";
        }

        string[] sections = ["http.routers", "http.services", "http.middlewares", "tcp.services"];
        foreach (TraefikObject defined in sections.SelectMany(section => labels[section].Values))
        {
            Names.Add(defined.Name);
            foreach ((string key, string value) in defined.Values)
            {
                ReadOption(key.ToLowerInvariant(), value);
            }
        }
    }

    private void ReadRule(TraefikObject router)
    {
        TraefikRule[] readings = [.. Syntaxes.Select(syntax => new TraefikRule(router["rule"] ?? "", syntax))];
        string[] hosts = [.. readings.SelectMany(static rule => rule.Alternatives).Select(static one => one.Host)];
        if (hosts.Length == 0 || hosts.Contains(RouteSpec.AnyHost))
        {
            Unbounded ??= $"router {router.Name}, whose rule does not have one Host(`NAME`) in each alternative,";
            return;
        }

        Hosts.UnionWith(hosts);
    }

    private void ReadOption(string key, string value)
    {
        string[] items = TraefikLabels.ListOf(value);
        switch (key.Split('.', '['))
        {
            case ["tls", "domains", ..]:
                Hosts.UnionWith(items.Select(static domain => domain.ToLowerInvariant()));
                break;
            case ["service"] or ["errors", "service"] when value != "noop@internal":
                Names.Add(TraefikLabels.LocalName(value));
                break;
            case ["middlewares", ..] or ["chain", "middlewares", ..]:
                Middlewares.UnionWith(items.Select(TraefikLabels.LocalName));
                break;
            case ["forwardauth", "address"]:
                Servers.Add(value);
                break;
            case ["loadbalancer", .., "url"] or [_, "usersfile"]:
                Unbounded ??= $"the option {key}";
                break;
        }
    }
}
