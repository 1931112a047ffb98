using Cluster.Control.Api;
using Cluster.Control.Exposure;
using Cluster.Control.Import;
using Cluster.Control.Members;
using Cluster.Control.Routes;
using Cluster.Control.Volumes;
using Cluster.Traefik;

namespace Cluster.Control.Releases;

/// <summary>What every client is told about a change that is accepted. A dry run gets the same.</summary>
public sealed record DeployRemarks(IReadOnlyList<string> Warnings, IReadOnlyList<string> Notes)
{
    /// <param name="view">The state with the deployment.</param>
    /// <param name="seesAll">Whether the caller may hear of other stacks.</param>
    public static DeployRemarks Of(StoreView view, StackSpec file, StackDeployment deployment, bool seesAll)
    {
        ServiceSpec[] services =
        [
            .. file.Services.Select(service => view.FindServiceByName(service.Name)?.Spec).OfType<ServiceSpec>(),
        ];

        // A new release names them in its verdict.
        bool isJudged = deployment.Stack.Release is { State: ReleaseState.Succeeded };
        IEnumerable<string> unhealthy = isJudged ? ReleaseJudge.WarningsOf(view, deployment.Stack) : [];
        return new(
            [
                .. deployment.Notes,
                .. Opening.OfUpdate(deployment.Openings),
                .. services.SelectMany(ListenChecks.WarningsOf),
                .. services.SelectMany(service => OfVolumes(view, service).Concat(OfNewTasks(view, service))),
                .. OfRoutes(view, services, seesAll),
                .. file.Services.SelectMany(service => MemberRemarks.OfIgnoredAddress(view, service)),
                .. unhealthy,
            ],
            [
                .. OfDependencies(view, services.SelectMany(static service => service.DependsOn)),
                .. services.SelectMany(service => MemberRemarks.NotesOf(view, service)),
            ]
        );
    }

    /// <param name="before">Null for a new service.</param>
    /// <param name="sent">The spec that the client sent.</param>
    /// <param name="after">The spec that was stored.</param>
    public static DeployRemarks Of(
        StoreView view,
        ServiceSpec? before,
        ServiceSpec sent,
        ServiceSpec after,
        bool seesAll
    )
    {
        IEnumerable<string> kept = after
            .Container.Mounts.Where(mount =>
                ImportedMounts.IsImported(mount) && sent.Container.Mounts.All(one => one.Source != mount.Source)
            )
            .Select(mount =>
                $"service {after.Name} keeps the imported volume {mount.Source}; "
                + $"'cluster service update --mount-rm {mount.Target} {after.Name}' removes it"
            );
        IEnumerable<string> ofVolumes =
            before is null || VolumeSplit.Grows(before, after) ? OfVolumes(view, after) : [];
        bool isScaling =
            before is not null && before.Replicas != after.Replicas && RolloutGoal.IsSameVersion(before, after);
        IEnumerable<string> ofNewTasks = isScaling ? [] : OfNewTasks(view, after);
        return new(
            [
                .. kept,
                .. ofVolumes,
                .. ofNewTasks,
                .. OfRoutes(view, isScaling ? [] : [after], seesAll),
                .. Opening.OfUpdate(isScaling ? [] : Opening.Find(view, before is null ? [] : [before], [after])),
                .. ListenChecks
                    .WarningsOf(after)
                    .Except(before is null ? [] : ListenChecks.WarningsOf(before), StringComparer.Ordinal),
            ],
            [
                .. OfDependencies(view, after.DependsOn.Except(before?.DependsOn ?? [])),
                .. MemberRemarks.NotesOf(view, after),
            ]
        );
    }

    private static IEnumerable<string> OfVolumes(StoreView view, ServiceSpec service) =>
        VolumeSplit
            .Find(service, view.Nodes.SelectMany(static node => node.Description.Inventory.ShareNames))
            .Select(volume => VolumeSplit.Describe(service, volume));

    private static IEnumerable<string> OfNewTasks(StoreView view, ServiceSpec service) =>
        [
            .. DataWarnings.OfTwoWriters(view, service),
            .. DataWarnings.OfOtherWriters(view, service),
            .. DataWarnings.OfFailover(view, service),
            .. DataWarnings.OfAnonymousVolumes(view, service),
            .. DataWarnings.OfLayers(view, service),
        ];

    /// <summary>Names labels that are not understood, and middlewares that lack their service. A Traefik affects all sites.</summary>
    private static IEnumerable<string> OfRoutes(StoreView view, ServiceSpec[] services, bool seesAll)
    {
        bool hasLabels = services.Any(static service =>
            TraefikRouteTable.DependsOn(service with { Routes = [] }, readsLabels: true)
        );
        bool hasSteps = services
            .SelectMany(static service => service.Routes)
            .Any(static route => !route.Middlewares.IsEmpty);
        if (!hasLabels && !hasSteps)
        {
            return [];
        }

        bool affectsAll = seesAll && services.Any(TraefikService.ConfiguresRoutes);
        return RouteCommands
            .TableOf(view)
            .Notes.Concat(TraefikUpgrade.Preview(view))
            .Where(note => affectsAll || services.Any(service => service.Name == note.Service))
            .Select(static note => $"service {note.Service}: {note.Text}");
    }

    private static IEnumerable<string> OfDependencies(StoreView view, IEnumerable<ServiceDependency> dependencies) =>
        dependencies
            .Where(static other => other.Condition == DependencyCondition.Healthy)
            .Distinct()
            .Select(other => OfMissingCheck(view.FindServiceByName(other.Service)?.Spec))
            .OfType<string>();

    private static string? OfMissingCheck(ServiceSpec? other) =>
        other?.Container switch
        {
            null or { Readiness: not null } => null,
            { HealthCheck: null or { Test: [] } } => $"{other.Name} sets no health check (--health-cmd): "
                + "unless its image has one, it counts as healthy as soon as it runs",
            { HealthCheck.Test: ["NONE", ..] } =>
                $"the health check of {other.Name} is turned off: it counts as healthy as soon as it runs",
            _ => null,
        };
}
