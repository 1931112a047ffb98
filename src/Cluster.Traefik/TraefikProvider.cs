namespace Cluster.Traefik;

/// <summary>Traefik's Docker or Swarm provider, which decides whose labels count.</summary>
internal sealed record TraefikProvider
{
    /// <summary>What follows <c>@</c> in the names of its objects.</summary>
    public string Name { get; init; } = "";

    /// <summary>Whether it reads the labels of services; otherwise it reads those of containers.</summary>
    public bool ReadsServices { get; init; }

    public bool ExposesByDefault { get; init; } = true;

    public string Constraints { get; init; } = "";

    /// <summary>A Go template for routers without a rule.</summary>
    public string DefaultRule { get; init; } = "Host(`{{ normalize .Name }}`)";

    public static bool ReadsLabels(string name) => name.ToLowerInvariant() is "docker" or "swarm";

    public static TraefikProvider Read(IGrouping<string, TraefikSetting> settings)
    {
        TraefikProvider provider = new()
        {
            Name = settings.Key.ToLowerInvariant(),
            ReadsServices = settings.Key.Equals("swarm", StringComparison.OrdinalIgnoreCase),
        };
        foreach ((string key, string value) in settings)
        {
            provider = key switch
            {
                "swarmmode" => provider with { ReadsServices = TraefikLabels.IsTrue(value) },
                "exposedbydefault" => provider with { ExposesByDefault = TraefikLabels.IsTrue(value) },
                "constraints" => provider with { Constraints = value },
                "defaultrule" => provider with { DefaultRule = value },
                _ => provider,
            };
        }

        return provider;
    }

    /// <summary>Fills in the service's name. Any other placeholder stays, and makes the rule not understood.</summary>
    public string DefaultRuleOf(string service)
    {
        string normalized = string.Join('-', service.Split(['_', '.', '-'], StringSplitOptions.RemoveEmptyEntries));
        return DefaultRule
            .Replace("{{ ", "{{", StringComparison.Ordinal)
            .Replace(" }}", "}}", StringComparison.Ordinal)
            .Replace("{{normalize .Name}}", normalized, StringComparison.Ordinal)
            .Replace("{{.Name}}", normalized, StringComparison.Ordinal);
    }
}
