using Cluster.Control.Allocator;
using Cluster.Control.Api;
using Cluster.Model.Routes;
using Cluster.Traefik;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// A deployment that runs a migration prunes services only when it has succeeded. Until then the previous release
/// keeps serving, and that includes its services that the new one no longer has.
/// </summary>
internal static class DeferredPruning
{
    /// <summary>Whether the service can keep running beside the stack, which takes over nothing that it holds.</summary>
    public static bool CanWait(StoreView view, StackSpec stack, ServiceSpec pruned)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return false;
        }

        // Traefik's labels name their routes in ways that cannot be compared here.
        if (
            RouteTable.MayHaveRoutes(pruned with { Routes = [] }, readsLabels: true)
            || TraefikService.ConfiguresRoutes(pruned)
        )
        {
            return false;
        }

        bool hasMigration = stack.Services.Any(service => Migrations.IsOne(stack, service));
        IEnumerable<string> newClaims = stack.Services.SelectMany(service =>
            view.FindServiceByName(service.Name) is { } present
                ? ClaimsOf(service).Except(ClaimsOf(present.Spec))
                : ClaimsOf(service)
        );
        return hasMigration && !newClaims.Intersect(ClaimsOf(pruned)).Any();
    }

    /// <summary>Whether a migration of the deployed stack has yet to complete.</summary>
    public static bool AwaitsMigration(StoreView view, StackSpec stack) =>
        stack
            .Services.Where(service => Migrations.IsOne(stack, service))
            .Select(service => view.FindServiceByName(service.Name))
            .Any(migration => migration is not null && !Migrations.HasCompleted(view, migration));

    /// <summary>Removes the leftovers of a release. Returns false if the budget ran out.</summary>
    public static bool Prune(WorkingTransaction transaction, StackRecord stack, ReconcileContext context)
    {
        foreach (string name in stack.Release!.Leftovers)
        {
            ServiceRecord? service = transaction.FindServiceByName(name);
            if (service is not { Removing: false } || !StackMembers.IsOf(stack.Name, service.Spec.Labels))
            {
                continue;
            }

            if (!context.MayStart(2 + service.Addresses.Count + service.PublishedPorts.Count))
            {
                return false;
            }

            context.Put(service, ServiceEndpoints.Release(transaction, service, context) with { Removing = true });
            RegistryCommands.ForgetService(transaction, name, context);
        }

        return true;
    }

    /// <summary>Lists what two services should not have at once: ports, routes, volumes and DNS aliases.</summary>
    private static IEnumerable<string> ClaimsOf(ServiceSpec service) =>
        [
            .. service
                .Ports.Where(static port => port.PublishedPort != 0)
                .Select(static port => $"port {port.PublishedPort}"),
            .. service.Routes.Select(static route => $"route {RouteSyntax.AddressOf(route)}"),
            .. service
                .Container.Mounts.Where(static mount => mount is { ReadOnly: false, Source.Length: > 0 })
                .Select(static mount => $"mount {mount.Source}"),
            .. service.Networks.SelectMany(static network =>
                network.Aliases.Select(alias => $"alias {alias} on {network.Name}")
            ),
        ];
}
