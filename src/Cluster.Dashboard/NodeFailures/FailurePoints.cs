using Cluster.Api.NodeFailures;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Dashboard.NodeFailures;

/// <summary>The query for the single points of failure.</summary>
internal static class FailurePoints
{
    public static async Task<JsonNode> ReadAsync(ClusterConnection daemon, CancellationToken ct)
    {
        try
        {
            ListFailurePointsResponse list = await daemon.CallAsync(() =>
                daemon.Forecasts.ListFailurePointsAsync(new(), daemon.Soon(ct))
            );
            return new JsonObject
            {
                ["points"] = new JsonArray([.. list.Points.Select(ForecastJson.Of)]),
                ["unchecked"] = list.Unchecked,
                ["checkedAt"] = ObjectJson.Milliseconds(list.CheckedAtTicks),
            };
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new PageError("this manager or the leader runs an older version; upgrade the managers");
        }
    }
}
