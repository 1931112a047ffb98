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
    public IReadOnlyList<Model.Objects.StackRecord> Stacks { get; init; } = [];

    public static async Task<ClusterState> ReadAsync(ManagerPool managers, CancellationToken ct)
    {
        List<(Service Service, ServiceCounts Counts)> services = await managers.CallAsync(manager =>
            manager.ListServicesAsync(ct)
        );
        List<ServiceState> states = [];
        foreach ((Service service, ServiceCounts counts) in services.Where(static row => !IsJob(row.Service)))
        {
            // The managers count the ready tasks. Only a service that lacks some needs a closer look.
            ServiceState state = StateOf(service, counts);
            states.Add(
                state.Running < state.Desired
                    ? state with
                    {
                        Running = await CountAvailableAsync(managers, service, ct),
                    }
                    : state
            );
        }

        List<StackSummary> stacks = await managers.CallAsync(manager => manager.ListStacksAsync(ct));
        return new ClusterState(
            await managers.GetClusterAsync(ct),
            await managers.ListNodesAsync(ct),
            states,
            await managers.DescribeLeaderAsync(ct)
        )
        {
            Stacks = [.. stacks.Select(static row => row.Stack.ToModel())],
        };
    }

    /// <exception cref="CliException">The node is gone.</exception>
    public Node NodeWith(string id) =>
        Nodes.FirstOrDefault(node => node.Id == id) ?? throw new CliException($"node {id} was removed");

    private static Task<int> CountAvailableAsync(ManagerPool managers, Service service, CancellationToken ct) =>
        managers.CallAsync(async manager =>
        {
            Model.Health.ClusterNodes nodes = await manager.ReadNodesAsync(ct);
            Model.Health.ServiceHealth health = nodes.Judge(
                service.ToModel(),
                await manager.ListTasksAsync(service.Id, "", ct)
            );

            // A program that exits with 0 when its node shuts down has not recovered.
            return health.Available - health.Completed;
        });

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
