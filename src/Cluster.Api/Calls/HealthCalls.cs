using Cluster.Api.Codec;
using Cluster.Model.Health;

namespace Cluster.Api.Calls;

/// <summary>Gives <see cref="ServiceHealth"/> its facts from the API, so that it works with managers of any version.</summary>
public static class HealthCalls
{
    public static async Task<ClusterNodes> ReadNodesAsync(this ClusterConnection daemon, CancellationToken ct) =>
        ClusterNodes.Of(
            (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel()).ToDictionary(static node => node.Id)
        );

    /// <param name="tasks">All tasks of the service, in any order.</param>
    public static ServiceHealth Judge(this ClusterNodes nodes, ServiceRecord service, IEnumerable<TaskRecord> tasks) =>
        ServiceHealth.Of(service, tasks.OrderBy(static task => task.Slot), nodes);
}
