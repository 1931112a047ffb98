using Cluster.Api.Protection;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Dashboard.Protection;

/// <summary>The query for what is unprotected.</summary>
internal static class UnprotectedQuery
{
    public static async Task<JsonNode> ReadAsync(ClusterConnection daemon, CancellationToken ct)
    {
        try
        {
            ListUnprotectedResponse list = await daemon.CallAsync(() =>
                daemon.ClusterStatus.ListUnprotectedAsync(new(), daemon.Soon(ct))
            );
            return new JsonObject { ["groups"] = UnprotectedList.ToJson(list) };
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new PageError("this manager or the leader runs an older version; upgrade the managers");
        }
    }
}
