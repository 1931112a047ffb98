namespace Cluster.Traefik;

/// <summary>
/// Decides whether a router answers on port 80, on port 443, or on neither. That is exact for a Traefik with known
/// addresses and ports. Otherwise it goes by the usual names, and the guards of all entry points apply to both ports.
/// </summary>
internal sealed class TraefikEntryPoints
{
    private static readonly string[] PlainNames = ["web", "http", "insecure", "web-insecure"];
    private static readonly string[] SecureNames = ["websecure", "web-secure", "web-secured", "https", "secure"];

    private readonly TraefikEntryPoint[] _entries;
    private readonly List<(int Published, int Target)>? _ports;
    private readonly bool _hasAddresses;

    /// <param name="entries">Those that Traefik's arguments mention.</param>
    /// <param name="ports">Traefik's public ports; null if they are unknown.</param>
    public TraefikEntryPoints(TraefikEntryPoint[] entries, List<(int Published, int Target)>? ports)
    {
        _entries = entries;
        _ports = ports;
        _hasAddresses = entries.Any(static entry => entry.Address is not null);
    }

    public bool HasUnknownPorts => _ports is null;

    public bool HasWebPort =>
        _ports?.Exists(static port => port.Published is RouteSpec.HttpPort or RouteSpec.HttpsPort) == true;

    public bool AreExact => _hasAddresses && HasWebPort;

    /// <summary>The entry points that other machines reach, with their published ports.</summary>
    public IEnumerable<(int Port, TraefikEntryPoint Entry)> Published =>
        from port in _ports ?? []
        from entry in _entries
        where entry.Port == port.Target
        select (port.Published, entry);

    /// <summary>The entry point on port 80, if it is known and redirects.</summary>
    public TraefikEntryPoint? Redirecting =>
        Published
            .FirstOrDefault(static one => one is { Port: RouteSpec.HttpPort, Entry.RedirectPriority: not null })
            .Entry;

    /// <param name="names">The entry points that the router names.</param>
    /// <param name="hasTls">Whether the router asks for TLS.</param>
    /// <param name="serviceHasTls">Whether any router of its service does.</param>
    public RouterPorts PortsOf(string[] names, bool hasTls, bool serviceHasTls)
    {
        if (names.Length == 0)
        {
            names = [.. _entries.Where(static entry => entry.IsDefault).Select(static entry => entry.Name)];
        }

        return AreExact ? ByAddress(names, hasTls) : ByName(names, hasTls, serviceHasTls);
    }

    private RouterPorts ByAddress(string[] names, bool hasTls)
    {
        TraefikEntryPoint[] used = [.. _entries.Where(entry => names.Length == 0 || names.Contains(entry.Name))];
        TraefikEntryPoint? plain = used.FirstOrDefault(entry => IsPublishedAs(entry, RouteSpec.HttpPort));
        TraefikEntryPoint? secure = used.FirstOrDefault(entry => IsPublishedAs(entry, RouteSpec.HttpsPort));
        return new()
        {
            Plain = hasTls || plain is { HasTls: true } ? null : plain,
            Secure = hasTls || secure is { HasTls: true } ? secure : null,
            MayHaveOthers = used.Length == 0,
            Reason = (plain, secure) switch
            {
                (null, null) => NotPublished(names),
                (_, null) => "it asks for TLS on port 80",
                _ => $"neither it nor entry point {secure.Name} has TLS",
            },
        };
    }

    private RouterPorts ByName(string[] names, bool hasTls, bool serviceHasTls)
    {
        string[] reachable = [.. names.Where(MayBePublic)];
        bool isReachable = names.Length == 0 ? MayBePublic(name: null) : reachable.Length > 0;
        if (!isReachable)
        {
            return new() { MayHaveOthers = !names.All(IsDeclared), Reason = NotPublished(names) };
        }

        StringComparer comparer = StringComparer.OrdinalIgnoreCase;
        string? unknown = reachable.Except([.. PlainNames, .. SecureNames], comparer).FirstOrDefault();
        bool onPlain = names.Length == 0 || reachable.Intersect(PlainNames, comparer).Any();
        bool onSecure = names.Length == 0 || reachable.Intersect(SecureNames, comparer).Any();

        // A router without TLS is for plain requests, unless TLS is set on the entry point, which labels do not tell.
        // Another router that asks for TLS is a sign that it is not.
        bool isTlsKnown = hasTls || _entries.Any(entry => entry.HasTls && SecureNames.Contains(entry.Name, comparer));
        bool isTlsAssumed = onPlain && !isTlsKnown;
        onSecure &= !(isTlsAssumed && serviceHasTls);

        TraefikEntryPoint all = CombineAll();
        return new()
        {
            Plain = onPlain && !hasTls && MayBePlain() ? all : null,
            Secure = onSecure ? all with { RedirectPriority = null } : null,
            IsTlsAssumed = isTlsAssumed,
            MayHaveOthers = unknown is not null,
            Reason = unknown is null
                ? "it asks for TLS on port 80"
                : $"entry point {unknown} is not known to be port 80 (web) or 443 (websecure)",
        };
    }

    private TraefikEntryPoint CombineAll() =>
        new("")
        {
            Middlewares = [.. _entries.SelectMany(static entry => entry.Middlewares).Distinct()],
            Settings = [.. _entries.SelectMany(static entry => entry.Settings)],
            RedirectPriority = _entries.Max(static entry => entry.RedirectPriority),
            Problem = _entries.FirstOrDefault(static entry => entry.Problem is not null)?.Problem,
        };

    private bool IsDeclared(string name) => _entries.Any(entry => entry.Name == name);

    private bool IsPublishedAs(TraefikEntryPoint entry, int published) =>
        _ports!.Exists(port => port.Published == published && port.Target == entry.Port);

    private bool MayBePlain() => !_hasAddresses || _entries.Any(entry => !entry.HasTls && MayBePublic(entry.Name));

    /// <param name="name">An entry point, or null for any.</param>
    private bool MayBePublic(string? name)
    {
        if (!_hasAddresses)
        {
            return _ports is not [];
        }

        return _entries
            .Where(entry => name is null || entry.Name == name)
            .Where(static entry => entry.Port is not null)
            .Any(entry => _ports is null || _ports.Exists(port => port.Target == entry.Port));
    }

    private static string NotPublished(string[] names) =>
        names.Length == 0
            ? "Traefik publishes no entry point on port 80 or 443 of all addresses"
            : $"Traefik does not publish entry point {names[0]} on port 80 or 443 of all addresses";
}

/// <summary>The entry points through which a router answers HTTP on port 80 and HTTPS on port 443.</summary>
internal sealed record RouterPorts
{
    public TraefikEntryPoint? Plain { get; init; }

    public TraefikEntryPoint? Secure { get; init; }

    /// <summary>Whether nothing tells that the router answers over HTTPS under Traefik.</summary>
    public bool IsTlsAssumed { get; init; }

    /// <summary>Whether the router names an unknown entry point, which could be either port.</summary>
    public bool MayHaveOthers { get; init; }

    /// <summary>Explains why the router has neither port, or may have others.</summary>
    public required string Reason { get; init; }
}
