namespace Cluster.Control.Volumes;

/// <summary>Builds the inventory from the store.</summary>
public static class StoredData
{
    /// <summary>Reads all nodes, but only the claims and tasks of these services.</summary>
    public static DataInventory DataOf(this StoreView view, params IReadOnlyList<ServiceRecord> services) =>
        view.DataOf(view.Nodes, services);

    /// <summary>The same with newer reports of the nodes.</summary>
    public static DataInventory DataOf(
        this StoreView view,
        IEnumerable<NodeRecord> nodes,
        IReadOnlyList<ServiceRecord> services
    ) =>
        new(
            nodes,
            services,
            services.Select(static service => service.Spec.Name).Distinct().SelectMany(view.VolumeClaimsOfService),
            services.Select(static service => service.Id).Distinct().SelectMany(view.TasksOfService)
        );
}
