namespace Cluster.Traefik;

/// <summary>
/// The Traefik labels of one service, sorted into routers, services and middlewares. Traefik ignores the case of keys,
/// and an object has the first spelling of its name.
/// </summary>
internal sealed class TraefikLabels
{
    private const string Prefix = RouteTable.TraefikPrefix;

    private static readonly string[] Sections =
        ["http.routers", "http.services", "http.middlewares", "tcp.routers", "tcp.services"];

    /// <summary>These say how Traefik reaches tasks. The cluster's proxy reaches them on any network.</summary>
    private static readonly string[] Needless = ["docker.network", "swarm.network", "docker.lbswarm", "swarm.lbswarm"];

    private readonly SortedDictionary<string, SortedDictionary<string,
        TraefikObject>> _sections = new(StringComparer.Ordinal);

    public TraefikLabels(Labels labels)
    {
        foreach (string section in Sections) _sections[section] = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string label, string value) in labels.Items)
        {
            if (!RouteTable.IsTraefikLabel(label)) continue;
            string key = label[Prefix.Length..];
            if (!TraefikLabelSchema.IsValid(key, value))
                Problem ??= $"label {label} is not valid, and Traefik serves no router of a service with such a label";
            if (key.Equals("enable", StringComparison.OrdinalIgnoreCase))
            {
                IsEnabled = IsTrue(value);
            }
            else if (key.Split('.', 4) is [var protocol, var kind, var name, var rest]
                && _sections.TryGetValue($"{protocol}.{kind}".ToLowerInvariant(), out var objects))
            {
                if (!objects.TryGetValue(name, out TraefikObject? found)) objects[name] = found = new(name);

                // The length of a rule is its priority, with any white space around it.
                found.Values[rest] = rest.Equals("rule", StringComparison.OrdinalIgnoreCase) ? value : value.Trim();
            }
            else if (!Needless.Contains(key, StringComparer.OrdinalIgnoreCase))
            {
                Unknown.Add(label);
            }
        }
    }

    /// <summary>Null without the label <c>traefik.enable</c>.</summary>
    public bool? IsEnabled { get; }

    /// <summary>Why Traefik would reject all these labels, or null.</summary>
    public string? Problem { get; }

    public List<string> Unknown { get; } = [];

    /// <summary>Whether they tell Traefik where to connect. Its Swarm provider drops services that do not.</summary>
    public bool HasPort => this["http.services"].Values.Concat(this["tcp.services"].Values).Any(NamesPort);

    /// <summary>Whether an HTTP router may need a port that no label gives.</summary>
    public bool LacksPort => IsEnabled != false && this["http.routers"].Count > 0
        && (this["http.services"].Count == 0 || !this["http.services"].Values.All(NamesPort));

    /// <summary>Whether Traefik adds a router with its default rule.</summary>
    public bool NeedsDefaultRouter => this["http.routers"].Count == 0 && this["http.services"].Count == 1 && HasPort;

    private static bool NamesPort(TraefikObject service) =>
        (service["loadbalancer.server.port"] ?? service["loadbalancer.server.url"]) is not null;

    /// <param name="section">Such as <c>http.routers</c>.</param>
    public SortedDictionary<string, TraefikObject> this[string section]
    {
        get => _sections[section];
        set => _sections[section] = value;
    }

    public static bool IsTrue(string? value) => value?.Trim().ToLowerInvariant() is "true" or "1" or "t";

    /// <summary>Reads the value of a key that has options, such as <c>tls</c>: no value turns it on too.</summary>
    public static bool EnablesSection(string value) => value.ToLowerInvariant() is "" or "true";

    /// <summary>A number without a unit counts seconds.</summary>
    public static Result<TimeSpan> ParseDuration(string text) => Model.Parsing.GoDuration.Parse(text.All(char.IsAsciiDigit) ? text + "s" : text);

    public static string[] ListOf(string? value) =>
        value?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>
    /// Removes the provider from the name of an object that labels define. Other providers stay in the name.
    /// </summary>
    public static string LocalName(string name) => name.Split('@') is [var own, "docker" or "swarm"] ? own : name;

    public static bool Has(Labels labels) => labels.Items.Keys.Any(RouteTable.IsTraefikLabel);
}

/// <summary>A router, service or middleware, with the keys that follow its name.</summary>
internal sealed class TraefikObject(string name)
{
    public string Name => name;

    public SortedDictionary<string, string> Values { get; } = new(StringComparer.OrdinalIgnoreCase);

    public string? this[string key] => Values.GetValueOrDefault(key);
}
