namespace Cluster.Traefik;

/// <summary>The static configuration of one Traefik service, as far as it decides who reaches a site.</summary>
internal sealed class TraefikInstance
{
    /// <summary>Stands in when the cluster has no Traefik service, so that only labels count.</summary>
    public static readonly TraefikInstance None = new();

    /// <summary>Options under <c>providers</c> that are not providers.</summary>
    private static readonly string[] ProviderOptions = ["providersthrottleduration", "precedence"];

    private readonly string? _stack;
    private readonly bool _mayReadLabels;

    private TraefikInstance() => EntryPoints = new([], ports: null);

    public TraefikInstance(ServiceSpec service, bool isExtended, TraefikFileLookup? lookup)
    {
        bool ignoresFiles = service.Labels.Get(TraefikService.IgnoreLabel) == "files";
        Service = service;
        Name = service.Name;
        Files = new(service.Container, lookup);
        Arguments = isExtended ? new(service.Container, Files, ignoresFiles) : new(service.Container);
        _stack = service.Labels.Get(StackRecord.Label);

        // Configuration that cannot be read may choose another syntax than the image's.
        Version = Arguments.HiddenSource is null
            ? TraefikVersion.Of(service.Container.Image, Arguments["core.defaultrulesyntax"])
            : default;

        bool hasOtherProvider = false;
        string? hidden = Arguments.HiddenSource;
        foreach (IGrouping<string, TraefikSetting> provider in Arguments.Section("providers").Where(IsEnabledProvider))
        {
            if (TraefikProvider.ReadsLabels(provider.Key))
            {
                Providers.Add(TraefikProvider.Read(provider));
                continue;
            }

            hasOtherProvider = true;
            if (isExtended && provider.Key.Equals("file", StringComparison.OrdinalIgnoreCase))
            {
                FileProvider.Load(Arguments, Files);
                hidden ??= FileProvider.HiddenSource;
            }
            else
            {
                hidden ??= $"its {provider.Key} provider";
            }
        }

        // Another image may have entry points in a file of its own.
        TraefikEntryPoint[] entries = [.. Arguments.Section("entrypoints").Select(ReadEntryPoint)];
        bool isWhole = Arguments.IsFromFile || (Files.HasOfficialImage && Arguments.HiddenSource is null);
        bool hasDefault = isExtended && entries.Length == 0 && isWhole && (Providers.Count > 0 || hasOtherProvider);
        EntryPoints = new(
            hasDefault ? [new("http") { Address = ":80" }] : entries,
            TraefikService.HasUnknownPorts(service) ? null : TraefikService.PublicPortsOf(service)
        );
        _mayReadLabels = Providers.Count > 0 || !hasOtherProvider || Arguments.HiddenSource is not null;
        KnowsProviders = Providers.Count > 0 || (hidden is null && (hasOtherProvider || Arguments.IsFromFile));
        AppliesDefaults = isExtended && Providers.Count > 0 && Arguments.HiddenSource is null;
        KnowsTlsOptions = isExtended && hidden is null;
        if (hidden is not null && !ignoresFiles)
        {
            Remedy =
                (
                    isExtended
                        ? "give it plain YAML or TOML files as configs, or as bind mounts that 'cluster stack deploy' can read "
                            + "(the dashboard and 'cluster import' copy none); or "
                        : ""
                )
                + $"move its access rules and redirects into arguments or labels, then give {Name} the service label "
                + $"{TraefikService.IgnoreLabel}=files";
            Problem =
                $"service {Name} takes configuration from {hidden}, which the cluster cannot read"
                + (isExtended ? "" : $"; {Remedy}");
        }

        TraefikEntryPoint ReadEntryPoint(IGrouping<string, TraefikSetting> settings) =>
            isExtended
                ? TraefikEntryPoint.ReadExtended(settings, FileProvider)
                : TraefikEntryPoint.Read(settings.Key, [.. settings]);
    }

    /// <summary>Null for <see cref="None"/>, as are <see cref="Arguments"/> and <see cref="Files"/>.</summary>
    public ServiceSpec? Service { get; }

    public TraefikArguments? Arguments { get; }

    public TraefikFileSystem? Files { get; }

    public TraefikFileProvider FileProvider { get; } = new();

    /// <summary>Whether Traefik reads no labels but those of <see cref="Providers"/>.</summary>
    public bool KnowsProviders { get; }

    /// <summary>Whether <c>exposedByDefault</c> and <c>defaultRule</c> are known, and make routes.</summary>
    public bool AppliesDefaults { get; }

    public bool KnowsTlsOptions { get; }

    public string Name { get; } = "";

    public TraefikVersion Version { get; }

    public TraefikEntryPoints EntryPoints { get; }

    /// <summary>Empty if the arguments do not tell which labels Traefik reads.</summary>
    public List<TraefikProvider> Providers { get; } = [];

    /// <summary>Why all routers are closed; null if the whole configuration can be read.</summary>
    public string? Problem { get; }

    /// <summary>What to do about <see cref="Problem"/>. It is long, so it is not repeated for each router.</summary>
    public string? Remedy { get; }

    /// <summary>Whether it merges the repeated slashes of paths, which some applications need and others cannot bear.</summary>
    public bool MergesSlashes =>
        Version.SanitizesPaths
        && EntryPoints.Published.All(static one => one.Entry.ListOf("http.sanitizepath").All(TraefikLabels.IsTrue));

    private bool MayHaveWebPort => EntryPoints.HasWebPort || EntryPoints.HasUnknownPorts;

    /// <summary>Returns the instances whose place the proxy takes: if there are any, those of ports 80 and 443.</summary>
    public static TraefikInstance[] FindAll(
        IEnumerable<ServiceSpec> services,
        bool isExtended,
        TraefikFileLookup? files
    )
    {
        TraefikInstance[] found = services
            .Where(TraefikService.ConfiguresRoutes)
            .Select(service => new TraefikInstance(service, isExtended, files))
            .Where(static instance => instance.MayHaveWebPort || instance._mayReadLabels)
            .ToArray();
        return found.Length == 0 ? [None] : Prefer(found, static instance => instance.MayHaveWebPort);
    }

    /// <summary>Returns the instances in front of a service. Several stacks may each bring their own.</summary>
    public static TraefikInstance[] InFrontOf(ServiceSpec service, TraefikInstance[] instances)
    {
        string? stack = service.Labels.Get(StackRecord.Label);
        TraefikInstance[] nearest = Prefer(instances, instance => stack is not null && instance._stack == stack);
        return Prefer(nearest, static instance => instance.EntryPoints.HasWebPort);
    }

    /// <summary>Returns the service's attachments to the networks on which Traefik reaches it.</summary>
    public IEnumerable<NetworkAttachment> NetworksSharedWith(ServiceSpec service) =>
        service.Networks.Where(network => Service?.Networks.Any(own => own.Name == network.Name) == true);

    /// <summary>Whether the name is that of an object of a label provider which this Traefik is known not to have.</summary>
    public bool LacksProviderOf(string name) =>
        AppliesDefaults
        && name.Split('@') is [_, ("docker" or "swarm") and var suffix]
        && !Providers.Exists(provider => provider.Name == suffix);

    public Result<ValueList<string>> ReadUsers(string path) =>
        Files is null ? ClusterError.Invalid($"no Traefik service has the file {path}") : Files.ReadUsers(path);

    private static TraefikInstance[] Prefer(TraefikInstance[] instances, Predicate<TraefikInstance> isBetter) =>
        Array.FindAll(instances, isBetter) is { Length: > 0 } better ? better : instances;

    private static bool IsEnabledProvider(IGrouping<string, TraefikSetting> provider) =>
        !ProviderOptions.Contains(provider.Key, StringComparer.OrdinalIgnoreCase)
        && provider.Any(static setting => setting.Key.Length > 0 || TraefikLabels.EnablesSection(setting.Value));
}
