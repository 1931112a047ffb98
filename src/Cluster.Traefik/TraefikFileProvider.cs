namespace Cluster.Traefik;

/// <summary>Traefik's dynamic configuration from files. Its objects look like those of labels, and are named <c>NAME@file</c>.</summary>
internal sealed class TraefikFileProvider
{
    public const string Suffix = "@file";

    private static readonly string[] Roots = ["http", "tcp", "tls"];

    private static readonly string[] Sections =
    [
        "http.middlewares",
        "http.routers",
        "http.serverstransports",
        "http.services",
        "tcp.middlewares",
        "tcp.routers",
        "tcp.serverstransports",
        "tcp.services",
        "tls.certificates",
        "tls.options",
        "tls.stores",
    ];

    /// <summary>Keys whose values name other objects.</summary>
    private static readonly string[] References =
    [
        "chain.middlewares",
        "errors.service",
        "loadbalancer.serverstransport",
        "middlewares",
        "service",
        "tls.options",
    ];

    private static readonly string[] HandshakeOptions =
    [
        "alpnprotocols",
        "ciphersuites",
        "curvepreferences",
        "disablesessiontickets",
        "maxversion",
        "minversion",
        "preferserverciphersuites",
        "snistrict",
    ];

    private readonly Dictionary<string, SortedDictionary<string, TraefikObject>> _sections = Sections.ToDictionary(
        static name => name,
        static _ => new SortedDictionary<string, TraefikObject>(StringComparer.Ordinal)
    );

    /// <summary>Names a file that cannot be read, with the reason; null if all can.</summary>
    public string? HiddenSource { get; private set; }

    public List<TraefikCertificate> Certificates { get; } = [];

    public SortedDictionary<string, TraefikObject> this[string section] => _sections[section];

    public void Load(TraefikArguments arguments, TraefikFileSystem files)
    {
        if (arguments["providers.file.directory"] is { Length: > 0 } directory)
        {
            LoadDirectory(directory, files);
        }
        else if (arguments["providers.file.filename"] is { Length: > 0 } path)
        {
            LoadFile(path, files);
        }
    }

    /// <summary>Returns why a router with these TLS options is closed, or null if they keep nobody out.</summary>
    public string? FindTlsProblem(string name)
    {
        bool isDefault = name is "" or "default";
        if (!this["tls.options"].TryGetValue(isDefault ? "default" + Suffix : name, out TraefikObject? options))
        {
            return isDefault ? null : $"no file that is read defines tls.options {name}";
        }

        string? key = options.Values.FirstOrDefault(static option => !IsHarmless(option.Key, option.Value)).Key;
        return key is null ? null : $"{key} of tls.options {options.Name} is not supported";
    }

    private static bool IsHarmless(string key, string value) =>
        HandshakeOptions.Contains(key, StringComparer.OrdinalIgnoreCase)
        || (key.Equals("clientauth.clientauthtype", StringComparison.OrdinalIgnoreCase) && value == "NoClientCert");

    private void LoadDirectory(string directory, TraefikFileSystem files)
    {
        string[] paths = [.. files.List(directory)];
        if ((files.IsInMount(directory) ? directory : files.FindMountIn(directory)) is { } mount)
        {
            HiddenSource = $"{mount} (it is a volume or a bind mount)";
        }
        else if (paths.Length == 0 && !files.HasOfficialImage)
        {
            HiddenSource = $"{directory} (it is in the image)";
        }

        foreach (string path in paths)
        {
            LoadFile(path, files);
        }
    }

    private void LoadFile(string path, TraefikFileSystem files)
    {
        TraefikFile file = files.ReadSettings(path, isTemplate: true);
        if (FindProblem(file, files.IsSecret(path)) is { } problem)
        {
            HiddenSource ??= $"{path} ({problem})";
            return;
        }

        Certificates.AddRange(TraefikCertificate.ReadAll(file, files));
        if (files.IsSecret(path))
        {
            files.SecretValues.AddRange(file.Settings.SelectMany(TraefikCredentials.Of));
        }

        HashSet<TraefikObject> own = [];
        foreach ((string key, string value) in file.Settings)
        {
            string section = SectionOf(key);
            if (
                key.Split('.', 4) is not [_, _, var escaped, .. var rest]
                || !_sections.TryGetValue(section, out var objects)
            )
            {
                continue;
            }

            string name = TraefikFile.Unescape(escaped) + Suffix;
            if (rest.Length == 0 && section != "tls.options")
            {
                continue;
            }

            // Of two files that define a name, the first wins.
            if (objects.TryAdd(name, new(name)))
            {
                own.Add(objects[name]);
            }

            if (rest is [var option] && own.Contains(objects[name]))
            {
                objects[name].Values[TraefikFile.Unescape(option)] = AsLabelValue(option.ToLowerInvariant(), value);
            }
        }

        if (
            this["http.routers"].Values.FirstOrDefault(static router => string.IsNullOrWhiteSpace(router["rule"])) is
            { } broken
        )
        {
            HiddenSource ??= $"{path} (router {broken.Name} has no rule)";
        }
    }

    private static string? FindProblem(TraefikFile file, bool isSecret)
    {
        if (isSecret && !file.IsFromMount)
        {
            return "it is a secret, and routes would show its content";
        }

        if (file.Text.Contains("{{", StringComparison.Ordinal))
        {
            return "it is a template: replace each {{ }} by its value, except {{ env \"NAME\" }} for a variable of the service";
        }

        // A misspelled section may have been meant as a guard.
        string? unknown = file
            .Settings.Select(static setting => SectionOf(setting.Key))
            .Where(static section => section.Split('.') is [var root, _] && Roots.Contains(root))
            .FirstOrDefault(static section => !Sections.Contains(section));
        return unknown is null ? file.Problem : $"Traefik has no section {unknown}";
    }

    private static string SectionOf(string key) => string.Join('.', key.ToLowerInvariant().Split('.', '[').Take(2));

    private static string AsLabelValue(string key, string value) =>
        (key, value) switch
        {
            ("compress" or "contenttype" or "loadbalancer.sticky.cookie", "") => "true",
            ("tls.options", "default") => value,
            _ when References.Contains(key) => string.Join(',', TraefikLabels.ListOf(value).Select(Qualify)),
            _ => value,
        };

    private static string Qualify(string name) => name.Contains('@', StringComparison.Ordinal) ? name : name + Suffix;
}
