namespace Cluster.Traefik;

/// <summary>A config or secret of a Traefik service. Never printed.</summary>
public sealed record TraefikFile(string Text)
{
    /// <summary>A character for private use, which stands for a dot within one part of a key.</summary>
    private const char EscapedDot = '\uE000';

    /// <summary>The content of a YAML or TOML file, written as labels: with dotted keys, and commas in lists.</summary>
    public ValueList<TraefikSetting> Settings { get; init; } = [];

    /// <summary>Why the file cannot be used, or null.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether <see cref="TraefikMounts"/> made it. It may then have routers and middlewares, even if it is a secret.</summary>
    public bool IsFromMount { get; init; }

    /// <summary>Returns <c>yaml</c>, <c>toml</c>, or an empty string.</summary>
    public static string FormatOf(string path) =>
        path.Split('.')[^1].ToLowerInvariant() switch
        {
            "yml" or "yaml" => "yaml",
            "toml" => "toml",
            _ => "",
        };

    public static string Escape(string name) => name.Replace('.', EscapedDot);

    internal static string Unescape(string name) => name.Replace(EscapedDot, '.');

    public override string ToString() => "***";
}

/// <summary>Returns the file that a container gets; null if the config or secret does not exist.</summary>
/// <param name="reference">The config or secret.</param>
/// <param name="variables">The values for <c>{{ env "NAME" }}</c>, each as NAME=VALUE.</param>
public delegate TraefikFile? TraefikFileLookup(SecretReference reference, ValueList<string> variables);
