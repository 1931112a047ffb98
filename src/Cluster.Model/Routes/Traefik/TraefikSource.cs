namespace Cluster.Model.Routes.Traefik;

/// <summary>The labels of a service or of its containers, which one provider of a Traefik may read.</summary>
internal sealed record TraefikSource(ServiceSpec Service, TraefikLabels Labels, TraefikProvider Provider)
{
    /// <summary>Why the cluster serves none of the routers, although Traefik may; null if it serves them.</summary>
    public string? Unserved { get; init; }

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

            TraefikProvider? provider =
                traefik.Providers.Count == 0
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

            TraefikSource source = new(service, labels, provider);
            source = source with
            {
                Unserved = source.FindWhyUnserved(traefik),
                Problem = isAdmitted is null
                    ? $"the constraints of service {traefik.Name} are not supported"
                    : traefik.Problem ?? labels.Problem,
            };
            notes.AddRange(source.Describe());
            if (labels.IsEnabled == true || provider.ExposesByDefault)
            {
                sources.Add(source);
            }
        }

        return sources;
    }

    private string? FindWhyUnserved(TraefikInstance traefik)
    {
        bool isSecondChoice = !Provider.ReadsServices && TraefikLabels.Has(Service.Labels);
        if (isSecondChoice && traefik.Providers.Count == 0)
        {
            return "its container labels are not read, because it has Traefik labels as a service too";
        }

        if (Labels.IsEnabled is null)
        {
            return "its Traefik labels are not read, because traefik.enable=true is missing";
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
