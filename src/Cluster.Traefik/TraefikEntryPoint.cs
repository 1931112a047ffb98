using System.Globalization;

namespace Cluster.Traefik;

/// <summary>A port on which Traefik listens, and what it applies to all routers there.</summary>
internal sealed record TraefikEntryPoint(string Name)
{
    /// <summary>Options that keep nobody out.</summary>
    private static readonly string[] Harmless =
    [
        "allowacmebypass",
        "forwardedheaders",
        "http.encodequerysemicolons",
        "http.maxheaderbytes",
        "http.sanitizepath",
        "http2",
        "http3",
        "observability",
        "proxyprotocol",
        "reuseport",
        "transport",
        "udp",
    ];

    /// <summary>Such as <c>:80</c>; null if the arguments give none.</summary>
    public string? Address { get; init; }

    public bool IsDefault { get; init; }

    public bool HasTls { get; init; }

    public ValueList<string> Middlewares { get; init; } = [];

    /// <summary>Requests for routers of at most this priority are redirected; null without a redirect.</summary>
    public long? RedirectPriority { get; init; }

    /// <summary>Why all routers of the entry point are closed; null if every option is understood.</summary>
    public string? Problem { get; init; }

    /// <summary>Its settings, for the extended translation; otherwise empty.</summary>
    public ValueList<TraefikSetting> Settings { get; init; } = [];

    public bool IsRedirectPermanent => ListOf("http.redirections.entrypoint.permanent").All(TraefikLabels.IsTrue);

    /// <summary>The TCP port in the container; null unless Traefik listens on it on all addresses.</summary>
    public int? Port
    {
        get
        {
            string address = Address?.Replace("/tcp", "", StringComparison.OrdinalIgnoreCase) ?? "";
            int colon = address.LastIndexOf(':');
            if (colon < 0 || address[..colon] is not ("" or "0.0.0.0" or "[::]"))
            {
                return null;
            }

            return int.TryParse(address.AsSpan(colon + 1), CultureInfo.InvariantCulture, out int port) ? port : null;
        }
    }

    public static TraefikEntryPoint Read(string name, TraefikSetting[] settings)
    {
        TraefikEntryPoint entry = settings.Aggregate(new TraefikEntryPoint(name), Apply);
        string? tls = settings.LastOrDefault(static setting => setting.Key == "http.tls")?.Value;
        return tls is null ? entry : entry with { HasTls = TraefikLabels.EnablesSection(tls) };
    }

    public static TraefikEntryPoint ReadExtended(IGrouping<string, TraefikSetting> settings, TraefikFileProvider files)
    {
        TraefikEntryPoint entry = Read(settings.Key, [.. settings.Select(WithoutHarmlessOptions)]);
        return entry with { Settings = [.. settings] };

        TraefikSetting WithoutHarmlessOptions(TraefikSetting setting) =>
            setting.Key == "http.tls.options" && files.FindTlsProblem(setting.Value) is null
                ? new("http.tls", "true")
                : setting;
    }

    /// <summary>Returns the values of an option, which may be repeated, indexed or separated by commas.</summary>
    public IEnumerable<string> ListOf(string option) =>
        Settings
            .Where(setting => setting.Key.Split('[')[0] == option)
            .SelectMany(static setting => TraefikLabels.ListOf(setting.Value));

    private static TraefikEntryPoint Apply(TraefikEntryPoint entry, TraefikSetting setting)
    {
        string value = setting.Value;
        return setting.Key.Split('.', '[') switch
        {
            [""] or ["http"] or ["http", "tls"] => entry,
            ["address"] => entry with { Address = value },
            ["asdefault"] => entry with { IsDefault = TraefikLabels.IsTrue(value) },
            ["http", "middlewares", ..] => entry with
            {
                Middlewares = [.. entry.Middlewares, .. TraefikLabels.ListOf(value)],
            },
            ["http", "tls", "certresolver" or "domains", ..] => entry with { HasTls = true },
            ["http", "tls", ..] => NotUnderstood(entry, setting) with { HasTls = true },
            ["http", "redirections", "entrypoint", "priority"]
                when long.TryParse(value, CultureInfo.InvariantCulture, out long priority) && priority > 0 => entry with
            {
                RedirectPriority = priority,
            },
            ["http", "redirections", ..] => entry with { RedirectPriority = entry.RedirectPriority ?? long.MaxValue },
            ["http", "encodedcharacters", _] when TraefikLabels.IsTrue(value) => entry,
            _ when Harmless.Any(option => setting.Key.StartsWith(option, StringComparison.Ordinal)) => entry,
            _ => NotUnderstood(entry, setting),
        };
    }

    private static TraefikEntryPoint NotUnderstood(TraefikEntryPoint entry, TraefikSetting setting) =>
        entry with
        {
            Problem = $"{setting.Key} of entry point {entry.Name} is not supported",
        };
}
