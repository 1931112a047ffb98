namespace Cluster.Model.Routes.Traefik;

/// <summary>A config or secret of a Traefik service. Never printed.</summary>
public sealed record TraefikFile(string Text)
{
    /// <summary>The content of a YAML or TOML file, written as labels: with dotted keys, and commas in lists.</summary>
    public ValueList<TraefikSetting> Settings { get; init; } = [];

    /// <summary>Why the file cannot be used, or null.</summary>
    public string? Problem { get; init; }

    public override string ToString() => "***";
}

/// <summary>Returns the file that a container gets; null if the config or secret does not exist.</summary>
public delegate TraefikFile? TraefikFileLookup(SecretReference reference);
