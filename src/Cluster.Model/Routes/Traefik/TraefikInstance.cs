namespace Cluster.Model.Routes.Traefik;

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

    private TraefikInstance(ServiceSpec service)
    {
        TraefikArguments arguments = new(service.Container);
        Name = service.Name;
        string? ruleSyntax = arguments
            .Section("core")
            .FirstOrDefault(static option => option.Key.Equals("defaultrulesyntax", StringComparison.OrdinalIgnoreCase))
            ?.Last()
            .Value;

        // Configuration that cannot be read may choose another syntax than the image's.
        Version = arguments.HiddenSource is null ? TraefikVersion.Of(service.Container.Image, ruleSyntax) : default;
        _stack = service.Labels.Get(StackRecord.Label);
        EntryPoints = new(
            [.. arguments.Section("entrypoints").Select(TraefikEntryPoint.Read)],
            TraefikService.HasUnknownPorts(service) ? null : TraefikService.PublicPortsOf(service)
        );

        string? otherProvider = null;
        foreach (IGrouping<string, TraefikSetting> provider in arguments.Section("providers").Where(IsEnabledProvider))
        {
            if (TraefikProvider.ReadsLabels(provider.Key))
            {
                Providers.Add(TraefikProvider.Read(provider));
            }
            else
            {
                otherProvider ??= $"its {provider.Key} provider";
            }
        }

        _mayReadLabels = Providers.Count > 0 || otherProvider is null || arguments.HiddenSource is not null;
        string? hidden = arguments.HiddenSource ?? otherProvider;
        if (hidden is not null && service.Labels.Get(TraefikService.IgnoreLabel) != "files")
        {
            Problem =
                $"service {Name} takes configuration from {hidden}, which the cluster cannot read; move its access rules and "
                + $"redirects into arguments or labels, then give {Name} the service label "
                + $"{TraefikService.IgnoreLabel}=files";
        }
    }

    public string Name { get; } = "";

    public TraefikVersion Version { get; }

    public TraefikEntryPoints EntryPoints { get; }

    /// <summary>Empty if the arguments do not tell which labels Traefik reads.</summary>
    public List<TraefikProvider> Providers { get; } = [];

    /// <summary>Why all routers are closed; null if the whole configuration can be read.</summary>
    public string? Problem { get; }

    private bool MayHaveWebPort => EntryPoints.HasWebPort || EntryPoints.HasUnknownPorts;

    /// <summary>Returns the instances whose place the proxy takes: if there are any, those of ports 80 and 443.</summary>
    public static TraefikInstance[] FindAll(IEnumerable<ServiceSpec> services)
    {
        TraefikInstance[] found = services
            .Where(TraefikService.ConfiguresRoutes)
            .Select(static service => new TraefikInstance(service))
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

    private static TraefikInstance[] Prefer(TraefikInstance[] instances, Predicate<TraefikInstance> isBetter) =>
        Array.FindAll(instances, isBetter) is { Length: > 0 } better ? better : instances;

    private static bool IsEnabledProvider(IGrouping<string, TraefikSetting> provider) =>
        !ProviderOptions.Contains(provider.Key, StringComparer.OrdinalIgnoreCase)
        && provider.Any(static setting => setting.Key.Length > 0 || TraefikLabels.EnablesSection(setting.Value));
}
