namespace Cluster.Traefik;

/// <summary>The labels of a service or of its containers, which one provider of a Traefik may read.</summary>
internal sealed record TraefikSource(ServiceSpec Service, TraefikLabels Labels, TraefikProvider Provider)
{
    /// <summary>Why the cluster serves none of the routers, although Traefik may; null if it serves them.</summary>
    public string? Unserved { get; init; }

    /// <summary>Whether Traefik uses the labels, because of <c>traefik.enable</c> or by default.</summary>
    public bool IsEnabled { get; init; }

    public bool IsOfFiles { get; init; }

    /// <summary>Why all routers are closed, or null.</summary>
    public string? Problem { get; init; }

    /// <summary>Returns the service's sources, and adds a note for labels that make no routes.</summary>
    public static List<TraefikSource> Of(
        ServiceSpec service,
        TraefikInstance traefik,
        TraefikPatterns patterns,
        List<string> notes
    )
    {
        List<TraefikSource> sources = [];
        foreach (bool isOfService in (bool[])[true, false])
        {
            Labels all = isOfService ? service.Labels : service.Container.Labels;
            TraefikLabels labels = new(all);
            if (!TraefikLabels.Has(all) || labels.IsEnabled == false)
            {
                continue;
            }

            TraefikProvider? provider = !traefik.KnowsProviders
                ? new() { ReadsServices = isOfService }
                : traefik.Providers.Find(candidate => candidate.ReadsServices == isOfService);
            if (provider is null)
            {
                string kind = isOfService ? "service" : "container";
                notes.Add($"its {kind} labels are not read, because no provider of service {traefik.Name} reads them");
                continue;
            }

            bool? isAdmitted = TraefikConstraint.Admits(provider.Constraints, all, patterns);
            if (isAdmitted == false)
            {
                notes.Add(
                    $"its Traefik labels are not read, because the constraints of service {traefik.Name} exclude it"
                );
                continue;
            }

            // Traefik's Docker provider takes a missing port from the container. Its Swarm provider cannot.
            bool mayHavePort = labels.HasPort || !isOfService;
            bool isExposed = traefik.AppliesDefaults && provider.ExposesByDefault && mayHavePort;
            TraefikSource source = new(service, labels, provider) { IsEnabled = labels.IsEnabled ?? isExposed };
            if (traefik.AppliesDefaults)
            {
                source.AddDefaultRules(traefik);
            }

            bool needsOwnPort = traefik.AppliesDefaults && !isOfService;
            string? portProblem = needsOwnPort ? TraefikContainerPort.FindProblem(service) : null;
            source = source with
            {
                Unserved = source.FindWhyUnserved(traefik),
                Problem = isAdmitted is null
                    ? $"the constraints of service {traefik.Name} are not supported"
                    : traefik.Problem ?? labels.Problem ?? portProblem,
            };
            notes.AddRange(source.Describe());
            if (needsOwnPort && source.Unserved is null && TraefikContainerPort.FindGuess(service) is { } guess)
            {
                notes.Add(guess);
            }

            if (labels.IsEnabled == true || provider.ExposesByDefault)
            {
                sources.Add(source);
            }
        }

        return sources;
    }

    /// <summary>Returns the routers of the file provider, as if they were labels of the Traefik service.</summary>
    public static TraefikSource OfFiles(TraefikInstance traefik)
    {
        TraefikLabels labels = new(Model.Specs.Labels.Empty);
        foreach (string section in (string[])["http.routers", "http.services", "http.middlewares", "tcp.routers"])
        {
            labels[section] = traefik.FileProvider[section];
        }

        return new(traefik.Service!, labels, new())
        {
            IsEnabled = true,
            IsOfFiles = true,
            Problem = traefik.Problem,
        };
    }

    public bool IsReachedBy(TraefikInstance traefik) =>
        Service.Name == traefik.Name || traefik.NetworksSharedWith(Service).Any();

    private void AddDefaultRules(TraefikInstance traefik)
    {
        // Traefik's own port label is a placeholder that makes it read its other labels.
        SortedDictionary<string, TraefikObject> routers = Labels["http.routers"];
        if (Labels.NeedsDefaultRouter && Service.Name != traefik.Name)
        {
            string name = TraefikDefaultRule.Normalize(Service.Name);
            routers[name] = new(name);
        }

        foreach (TraefikObject router in routers.Values.Where(static router => string.IsNullOrEmpty(router["rule"])))
        {
            if (IsReachedBy(traefik) && TraefikDefaultRule.Render(Provider, Service) is { } rule)
            {
                router.Values["rule"] = rule;
            }
        }
    }

    private string? FindWhyUnserved(TraefikInstance traefik)
    {
        bool isSecondChoice = !Provider.ReadsServices && TraefikLabels.Has(Service.Labels);
        if (isSecondChoice && traefik.Providers.Count == 0)
        {
            return "its container labels are not read, because it has Traefik labels as a service too";
        }

        if (!IsEnabled)
        {
            return "its Traefik labels are not read, because traefik.enable=true is missing";
        }

        bool needsPort = traefik.AppliesDefaults && Provider.ReadsServices && Labels["http.routers"].Count > 0;
        if (needsPort && !Labels.HasPort && Service.Labels.Get(TraefikContainerPort.ExposeLabel) is null)
        {
            return "its routers are not served, as under Traefik: it needs the label traefik.http.services.NAME.loadbalancer.server.port";
        }

        if (Labels.IsEnabled is null && !IsReachedBy(traefik))
        {
            return $"it is not exposed by default, because it shares no network with service {traefik.Name}";
        }

        return Service.Network == NetworkMode.Bridge
            ? null
            : "its Traefik labels are not read, because it is on the host's network or has none";
    }

    private IEnumerable<string> Describe()
    {
        if (Unserved is not null)
        {
            return [Unserved];
        }

        return Labels
            .Unknown.Where(label => !Provider.Constraints.Contains(label, StringComparison.Ordinal))
            .Select(static label => $"label {label} is not supported");
    }
}
