namespace Cluster.Model.Routes.Traefik;

/// <summary>Reads Traefik's static configuration from the arguments and the environment of its container.</summary>
internal sealed class TraefikArguments
{
    private const string VariablePrefix = "TRAEFIK_";

    private static readonly string[] TypicalFlags = ["--entrypoints.", "--providers.docker", "--providers.swarm"];
    private static readonly string[] TypicalVariables = ["TRAEFIK_PROVIDERS_DOCKER", "TRAEFIK_PROVIDERS_SWARM"];
    private static readonly string[] Restrictions = [".middlewares", ".redirections", ".tls.options", ".constraints"];
    private static readonly string[] FileNames = ["traefik.yml", "traefik.yaml", "traefik.toml"];

    private readonly List<TraefikSetting> _settings = [];

    public TraefikArguments(ContainerSpec container)
    {
        string? script = ReadFlags([.. container.Command, .. container.Args]);
        ReadVariables(container.Env);
        HiddenSource = FindHiddenSource(container, script);
    }

    /// <summary>Names a source of static configuration that managers cannot read; null if there is none.</summary>
    public string? HiddenSource { get; }

    /// <summary>Recognizes Traefik in an image of any name.</summary>
    public static bool AreIn(ContainerSpec container)
    {
        if (container.Command.Concat(container.Args).Any(static word => ContainsAny(word, TypicalFlags)))
        {
            return true;
        }

        return container.Env.Any(static variable => ContainsAny(variable.Split('=')[0], TypicalVariables))
            || MountedPaths(container).Any(static path => IsFileIn("/etc/traefik", path));
    }

    /// <summary>Groups the settings <c>section.NAME.key</c> by name. Their keys are lower-case, or empty.</summary>
    public ILookup<string, TraefikSetting> Section(string section) =>
        _settings
            .Select(static setting => (Parts: setting.Key.Split('.', 3), setting.Value))
            .Where(setting => setting.Parts.Length > 1)
            .Where(setting => setting.Parts[0].Equals(section, StringComparison.OrdinalIgnoreCase))
            .ToLookup(
                static setting => setting.Parts[1],
                static setting => new TraefikSetting(
                    setting.Parts.ElementAtOrDefault(2)?.ToLowerInvariant() ?? "",
                    setting.Value
                ),
                StringComparer.OrdinalIgnoreCase
            );

    /// <summary>Returns the first word that is neither Traefik nor one of its flags, such as a shell.</summary>
    private string? ReadFlags(string[] words)
    {
        string? script = null;
        for (int index = 0; index < words.Length; index++)
        {
            string word = words[index];
            if (!word.StartsWith('-'))
            {
                bool isTraefik = word is "" or "/entrypoint.sh" || word.Split('/')[^1] == "traefik";
                script ??= isTraefik ? null : word.Split(' ')[0];
                continue;
            }

            string[] parts = word.TrimStart('-').Split('=', 2);
            string value = parts.ElementAtOrDefault(1) ?? "true";
            bool nextIsValue = index + 1 < words.Length && !words[index + 1].StartsWith('-');
            if (parts.Length == 1 && nextIsValue)
            {
                value = words[++index];
            }

            _settings.Add(new(parts[0], value));
        }

        return script;
    }

    private void ReadVariables(IEnumerable<string> variables)
    {
        // Traefik ignores variables when it has flags. Those that restrict access count anyway: somebody wanted them.
        bool hasFlags = _settings.Count > 0;
        foreach (string variable in variables)
        {
            if (!variable.StartsWith(VariablePrefix, StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            string[] parts = variable[VariablePrefix.Length..].Split('=', 2);
            string key = parts[0].ToLowerInvariant().Replace('_', '.');
            bool isOverridden = Find(key) is not null;
            if (!hasFlags || (ContainsAny(key, Restrictions) && !isOverridden))
            {
                _settings.Add(new(key, parts.ElementAtOrDefault(1) ?? ""));
            }
        }
    }

    private string? FindHiddenSource(ContainerSpec container, string? script)
    {
        if (Find("configfile") is { } named)
        {
            return named.Value;
        }

        string[] directories = ["/etc/traefik", "/root/.config", container.WorkingDirectory?.TrimEnd('/') ?? ""];
        foreach (string path in MountedPaths(container))
        {
            if (directories.Any(directory => path == directory || IsFileIn(directory, path)))
            {
                return path;
            }
        }

        if (script is not null)
        {
            return $"the command {script}";
        }

        // The official image has no configuration file. Any other must have one, if nothing else configures it.
        bool isOfficial = container.Image.Split('@')[0].Split('/') is [_] or [.., "library" or "docker.io", _];
        bool isConfigured = Section("entrypoints").Count + Section("providers").Count > 0;
        return isOfficial || isConfigured ? null : "its image";
    }

    private TraefikSetting? Find(string key) =>
        _settings.Find(setting => setting.Key.Equals(key, StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<string> MountedPaths(ContainerSpec container) =>
        container
            .Mounts.Select(static mount => mount.Target)
            .Concat(container.Secrets.Select(static file => file.Target))
            .Select(static path => "/" + path.Trim('/'));

    private static bool IsFileIn(string directory, string path) => FileNames.Any(name => path == $"{directory}/{name}");

    private static bool ContainsAny(string text, string[] parts) =>
        parts.Any(part => text.Contains(part, StringComparison.OrdinalIgnoreCase));
}

/// <summary>One flag or variable of Traefik, with a key in dotted form.</summary>
public sealed record TraefikSetting(string Key, string Value);
