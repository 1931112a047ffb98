using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Nodes;

/// <summary>Asks the managers what the maintenance of a node means for the members on it.</summary>
internal static class NodeMemberCheck
{
    /// <summary>A manager that is too old knows no members, and so no obstacle.</summary>
    public static async Task<CheckNodeMembersResponse> AskAsync(
        DaemonConnection daemon,
        string node,
        bool keepsTasks,
        CancellationToken ct
    )
    {
        CheckNodeMembersRequest request = new() { Node = node, KeepsTasks = keepsTasks };
        try
        {
            return await daemon.CallAsync(() => daemon.Control.CheckNodeMembersAsync(request, daemon.Soon(ct)));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return new();
        }
    }
}
