using Cluster.Api.V1;
using Cluster.Client.Nodes;
using Cluster.Client.Ssh;
using Grpc.Core;

namespace Cluster.Setup.Maintenance;

/// <summary>Says before a reboot which services cannot simply move away from a node.</summary>
internal static class DrainForecast
{
    /// <summary>A drain moves the data, so this obstacle goes away by itself.</summary>
    private const string DataFilter = "data of volume";

    public static async Task<List<string>> DescribeAsync(
        ManagerPool managers,
        ClusterState state,
        IReadOnlyList<Node> nodes,
        CancellationToken ct
    )
    {
        List<string> notes = [];

        // The tasks of a global service never move.
        foreach (ServiceState service in state.Services.Where(static service => !service.IsGlobal))
        {
            IReadOnlyList<NodeFit> fits = await ExplainAsync(managers, service, ct);
            string[] stuck = [.. nodes.Where(node => IsStuck(fits, node.Id)).Select(static node => node.Spec.Name)];
            if (stuck.Length > 0)
            {
                notes.Add($"service {service.Name} has no other node for its tasks on {string.Join(", ", stuck)}");
            }
        }

        foreach (Node node in nodes)
        {
            IReadOnlyList<VolumeClaim> claims = await managers.CallAsync(manager =>
                WaitingServices.ListAsync(manager, new ListVolumeClaimsRequest { Node = node.Id }, ct)
            );
            notes.AddRange(
                WaitingServices
                    .Describe(claims)
                    .Select(data =>
                        $"{data} is on {node.Spec.Name}: its tasks stop while it moves, or until the node is back"
                    )
            );
        }

        return notes;
    }

    public static bool IsStuck(IReadOnlyList<NodeFit> fits, string nodeId) =>
        fits.Any(fit => fit.NodeId == nodeId && fit.Active > 0)
        && !fits.Any(fit => fit.NodeId != nodeId && CanTake(fit));

    private static bool CanTake(NodeFit fit) =>
        fit.Obstacles.All(static obstacle => obstacle.Filter.StartsWith(DataFilter, StringComparison.Ordinal));

    private static async Task<IReadOnlyList<NodeFit>> ExplainAsync(
        ManagerPool managers,
        ServiceState service,
        CancellationToken ct
    )
    {
        ExplainPlacementRequest request = new() { Service = service.Id };
        try
        {
            return (
                await managers.CallAsync((manager, soon) => manager.Control.ExplainPlacementAsync(request, soon), ct)
            ).Nodes;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return [];
        }
    }
}
