using Cluster.Api.V1;
using Cluster.Client.Ssh;

namespace Cluster.Setup.Maintenance;

/// <summary>How many tasks of a service run.</summary>
internal sealed record ServiceState(string Id, string Name, int Running, int Desired, bool IsUpdating)
{
    public bool IsGlobal { get; init; }
}

/// <summary>What upgrades and reboots decide by.</summary>
/// <param name="Info">The cluster's record.</param>
/// <param name="Nodes">All nodes.</param>
/// <param name="Services">The services, without jobs, whose tasks end by themselves.</param>
/// <param name="Raft">The leader's view. Null if there is no leader.</param>
internal sealed record ClusterState(
    ClusterInfo Info,
    IReadOnlyList<Node> Nodes,
    IReadOnlyList<ServiceState> Services,
    DescribeManagerResponse? Raft
)
{
    public static async Task<ClusterState> ReadAsync(ManagerPool managers, CancellationToken ct)
    {
        List<(Service Service, ServiceCounts Counts)> services = await managers.CallAsync(manager =>
            manager.ListServicesAsync(ct)
        );
        return new ClusterState(
            await managers.GetClusterAsync(ct),
            await managers.ListNodesAsync(ct),
            [
                .. services
                    .Where(static row => !IsJob(row.Service))
                    .Select(static row => StateOf(row.Service, row.Counts)),
            ],
            await managers.DescribeLeaderAsync(ct)
        );
    }

    /// <exception cref="CliException">The node is gone.</exception>
    public Node NodeWith(string id) =>
        Nodes.FirstOrDefault(node => node.Id == id) ?? throw new CliException($"node {id} was removed");

    private static bool IsJob(Service service) =>
        service.Spec.Mode is ServiceMode.ReplicatedJob or ServiceMode.GlobalJob;

    private static ServiceState StateOf(Service service, ServiceCounts counts) =>
        new(
            service.Id,
            service.Spec.Name,
            counts.Running,
            counts.Desired,
            IsUpdating: service.Update?.State is UpdateState.Updating or UpdateState.RollbackStarted
        )
        {
            IsGlobal = service.Spec.Mode == ServiceMode.Global,
        };
}
