using Cluster.Model.Backups;
using Cluster.Model.Csi;
using Cluster.Model.Parsing;
using Cluster.Model.Placement;
using Cluster.Model.SystemCalls;
using Cluster.Model.Validation;
using Cluster.Traefik;

namespace Cluster.Control.Clones;

/// <summary>Rewrites a service for a clone. Rewriting the result again changes nothing and makes no note.</summary>
internal sealed class ServiceIsolation(IsolationContext clone)
{
    /// <summary>The network whose substitute takes the services without one, since the node's bridge leads outside.</summary>
    private const string Bridge = "bridge";

    /// <summary>Labels that the cluster, a proxy or a scheduler of production would act on.</summary>
    private static readonly string[] ActiveLabels = ["cluster.", "traefik.", "caddy", "swarm.cronjob.", "ofelia."];

    /// <summary>Databases ask for the last three, which reach nothing outside the container.</summary>
    private static readonly string[] Capabilities =
    [
        .. ContainerCapabilities.Default,
        "CAP_IPC_LOCK",
        "CAP_SYS_NICE",
        "CAP_SYS_RESOURCE",
    ];

    /// <summary>Returns null if a clone does without the whole service.</summary>
    public ServiceSpec? Apply(ServiceSpec original)
    {
        if (FindExcludedKind(original) is { } kind)
        {
            clone.Note(original, $"left out, because it is {kind}");
            return null;
        }

        ServiceSpec service = original with { Name = clone.Names.Of(original.Name) };
        service = WithOwnLabels(service);
        service = WithOwnReferences(service);
        service = WithOwnNetworks(service);
        service = WithoutPorts(service);
        service = WithoutPrivileges(service);
        service = WithoutReservations(service);
        service = WithLocalLogs(service);
        service = new MountIsolation(clone, service).Apply();
        service = new RouteIsolation(clone, service).Apply();
        return WithPossibleScaling(service);
    }

    private static string? FindExcludedKind(ServiceSpec service) =>
        service switch
        {
            { Schedule: not null } => "a scheduled job",
            _ when BackupLabels.IsBackup(service) || BackupLabels.IsTemporary(service) => "a backup job",
            _ when CsiDriver.IsDriver(service.Container) => "a CSI driver",
            _ => null,
        };

    private static string? ActivePrefixOf(KeyValuePair<string, string> label) =>
        label is { Key: TraefikService.IgnoreLabel, Value: "all" } or { Key: "traefik.enable", Value: "false" }
            ? null
            : Array.Find(ActiveLabels, prefix => label.Key.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private ServiceSpec WithOwnLabels(ServiceSpec service)
    {
        IEnumerable<string?> prefixes = service
            .Labels.Items.Concat(service.Container.Labels.Items)
            .Select(ActivePrefixOf);
        foreach (string prefix in prefixes.OfType<string>().Distinct())
        {
            clone.Note(service, $"no labels {prefix}*");
        }

        Labels labels = Filter(service.Labels);
        if (TraefikService.ConfiguresRoutes(service))
        {
            clone.Note(service, "no routes or middlewares from its Traefik configuration");
            labels = labels.With(TraefikService.IgnoreLabel, "all");
        }

        return service with
        {
            Labels = labels,
            Container = service.Container with { Labels = Filter(service.Container.Labels) },
        };

        Labels Filter(Labels all) =>
            Labels
                .From(all.Items.Where(static label => ActivePrefixOf(label) is null))
                .With(StackRecord.Label, clone.Stack.Name);
    }

    private ServiceSpec WithOwnReferences(ServiceSpec service)
    {
        List<ServiceDependency> dependencies = [];
        foreach (ServiceDependency dependency in service.DependsOn)
        {
            if (clone.FindService(dependency.Service) is { } own)
            {
                dependencies.Add(dependency with { Service = own });
            }
            else
            {
                clone.Note(service, $"no dependency on {dependency.Service}, which is outside the clone");
            }
        }

        return service with
        {
            DependsOn = [.. dependencies],
            Placement = service.Placement with
            {
                Constraints = [.. service.Placement.Constraints.Select(OwnConstraint)],
            },
            Container = service.Container with { Secrets = [.. service.Container.Secrets.Select(OwnFile)] },
        };
    }

    private string OwnConstraint(string text) =>
        ConstraintExpression.TryParse(text, out ConstraintExpression? constraint) && constraint.IsAboutService
            ? constraint.WithValues(name => clone.FindService(name) ?? name)
            : text;

    private SecretReference OwnFile(SecretReference file)
    {
        if (clone.Names.IsOwn(file.Name))
        {
            return file;
        }

        // Without a target, the path in the container would follow the new name.
        string target = file.Target.Length > 0 ? file.Target : file.Name;
        return file with { Name = clone.Names.Of(file.Name), Id = default, Target = target };
    }

    private ServiceSpec WithOwnNetworks(ServiceSpec service)
    {
        if (service.Network == NetworkMode.None)
        {
            return service;
        }

        if (service.Network == NetworkMode.Host)
        {
            clone.Note(service, "no host network");
        }

        // The short name also tells DNS to resolve names within the clone first.
        string[] names = [clone.Names.ShortOf(service.Name), clone.Names.OriginalOf(service.Name)];
        ValueList<NetworkAttachment> wanted = service.Networks.IsEmpty ? [new(Bridge, default, [])] : service.Networks;
        List<NetworkAttachment> own = [];
        foreach (IGrouping<string, NetworkAttachment> network in wanted.GroupBy(one => clone.Names.Of(one.Name)))
        {
            IEnumerable<string> aliases = network
                .SelectMany(static one => one.Aliases)
                .Union(names.Where(TextRules.IsDnsLabel));
            own.Add(new NetworkAttachment(network.Key, default, [.. aliases]));
        }

        // Compose sorts by name, and the source's names may sort differently. The same file must give the same spec.
        own.Sort(static (one, other) => string.CompareOrdinal(one.Name, other.Name));

        // On a shared network, an alias or a host name would take connections from production.
        NetworkAttachment[] shared =
        [
            .. clone
                .Info.Allowances.Networks.Where(name => own.Exists(one => one.Name == clone.Names.Of(name)))
                .Select(static name => new NetworkAttachment(name, default, [])),
        ];
        if (shared.Length > 0 && service.Container.Hostname is { Length: > 0 } hostname)
        {
            clone.Note(service, $"no host name {hostname}, which would resolve on network {shared[0].Name}");
            service = service with { Container = service.Container with { Hostname = null } };
        }

        return service with
        {
            Network = NetworkMode.Bridge,
            Networks = [.. own, .. shared],
        };
    }

    private ServiceSpec WithoutPorts(ServiceSpec service)
    {
        if (service.Ports.IsEmpty)
        {
            return service;
        }

        clone.Note(service, "no published ports");

        // A route without a port goes to the first published one.
        int first = RouteIsolation.FirstPortOf(service);
        return service with
        {
            Ports = [],
            Routes = [.. service.Routes.Select(route => route.Port > 0 ? route : route with { Port = first })],
        };
    }

    private ServiceSpec WithoutPrivileges(ServiceSpec service)
    {
        ContainerSpec container = service.Container;
        ContainerSpec confined = container with
        {
            Privileges = new Privileges { NoNewPrivileges = container.Privileges.NoNewPrivileges },
            CapabilityAdd =
            [
                .. container.CapabilityAdd.Where(static name =>
                    Capabilities.Contains($"CAP_{CapabilityName.Normalise(name)}")
                ),
            ],
            OomScoreAdj = Math.Max(0, container.OomScoreAdj),
        };
        if (confined != container)
        {
            clone.Note(service, "no privileges, devices, security profiles or extra capabilities");
        }

        return service with
        {
            Container = confined with { OomScoreAdj = ContainerSpec.ExpendableOomScore },
        };
    }

    /// <summary>A clone runs beside the original's data, and must not keep the original's next task off that node.</summary>
    private ServiceSpec WithoutReservations(ServiceSpec service)
    {
        ResourceRequirements resources = service.Resources with { Reservations = default, Generic = [] };
        if (resources != service.Resources)
        {
            clone.Note(service, "no reservations of CPU, memory or GPUs");
        }

        return service with
        {
            Resources = resources,
            Placement = service.Placement with { Priority = Math.Min(0, service.Placement.Priority) },
        };
    }

    private ServiceSpec WithLocalLogs(ServiceSpec service)
    {
        bool isLocal = service.LogDriver?.Name is null or "" or LogDriver.JsonFile or LogDriver.Local or LogDriver.None;
        if (isLocal || clone.Info.Allowances.Outbound)
        {
            return service;
        }

        clone.Note(service, $"no log driver {service.LogDriver!.Name}");
        return service with { LogDriver = null };
    }

    /// <summary>Autoscaling may depend on a route or a reservation that is gone.</summary>
    private ServiceSpec WithPossibleScaling(ServiceSpec service)
    {
        if (service.Scaling is null || ServiceSpecValidator.Validate(service) is null)
        {
            return service;
        }

        clone.Note(service, "no autoscaling");
        return service with { Scaling = null, Replicas = Math.Max(1, service.Replicas) };
    }
}
