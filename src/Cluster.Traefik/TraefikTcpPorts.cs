namespace Cluster.Traefik;

/// <summary>Turns a TCP router that takes all connections of its entry points into <c>tcp:</c> routes.</summary>
internal static class TraefikTcpPorts
{
    private static readonly string[] PlainKeys = ["entrypoints", "priority", "rule", "rulesyntax", "service"];

    /// <summary>Returns no routes if anything could keep a client from the tasks, or change the bytes.</summary>
    public static LabelRoute[] Read(
        TraefikObject router,
        TraefikSource source,
        TraefikInstance traefik,
        List<TraefikSource> all
    )
    {
        // A Traefik that still has its ports serves them itself.
        bool isServed =
            source is { Unserved: null, Problem: null, IsOfFiles: false } && traefik.Service is { Ports.IsEmpty: true };
        if (!isServed || !source.IsReachedBy(traefik) || !TakesEverything(router))
        {
            return [];
        }

        List<string> ignored = [];
        Result<RouteSpec> backend = TraefikRoutes.WithService(new(), router, source.Labels["tcp.services"], ignored);
        if (backend is not { IsOk: true, Value.Port: > 0 } || ignored.Count > 0)
        {
            return [];
        }

        TraefikObject[] rivals =
        [
            .. all.SelectMany(static other => other.Labels["tcp.routers"].Values).Where(other => other != router),
        ];
        var ports = traefik.EntryPoints.Published.Where(one => EntryPointsOf(router).Contains(one.Entry.Name)).ToList();
        return ports.TrueForAll(one => IsFree(one.Port, one.Entry, rivals))
            ? [.. ports.Select(one => new LabelRoute(new() { TcpPort = one.Port, Port = backend.Value.Port }))]
            : [];
    }

    private static bool IsFree(int port, TraefikEntryPoint entry, TraefikObject[] rivals)
    {
        bool isShared = rivals.Select(EntryPointsOf).Any(names => names.Length == 0 || names.Contains(entry.Name));
        bool isUsable = port is > 0 and <= ushort.MaxValue and not (RouteSpec.HttpPort or RouteSpec.HttpsPort);
        bool readsProxyHeader = entry.Settings.Any(static setting =>
            setting.Key.StartsWith("proxyprotocol", StringComparison.Ordinal)
        );
        return isUsable && !isShared && !readsProxyHeader && entry.Problem is null;
    }

    private static string[] EntryPointsOf(TraefikObject router) => TraefikLabels.ListOf(router["entrypoints"]);

    private static bool TakesEverything(TraefikObject router) =>
        router["rule"]?.Trim().Replace('"', '`') == "HostSNI(`*`)"
        && router.Values.All(static option =>
            option is { Key: "tls", Value: "false" } || PlainKeys.Contains(option.Key, StringComparer.OrdinalIgnoreCase)
        );
}
