using Cluster.Api.Calls;
using Cluster.Api.Errors;
using Grpc.Core;

namespace Cluster.Api.RouteLogs;

/// <summary>Reads the access log for the command line and the dashboard.</summary>
public static class RouteLogCalls
{
    public static async Task ReadRouteLogsAsync(
        this ClusterConnection connection,
        V1.SubscribeRouteLogsRequest request,
        Func<V1.RouteLogBatch, Task> take,
        CancellationToken ct
    )
    {
        try
        {
            using AsyncServerStreamingCall<V1.RouteLogBatch> call = connection.Logs.SubscribeRouteLogs(
                request,
                cancellationToken: ct
            );
            while (await call.ResponseStream.MoveNext(ct))
            {
                await take(call.ResponseStream.Current);
            }
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unimplemented or StatusCode.PermissionDenied)
        {
            // An older manager denies a method that it does not know, which would read like a missing permission.
            V1.GetClusterResponse response = await connection.CallAsync(() =>
                connection.Control.GetClusterAsync(new(), connection.Soon(ct))
            );
            if (response.Cluster.FeatureLevel < FeatureLevels.Third)
            {
                throw ErrorStatus.ToRpcException(FeatureLevels.TooLow("the access log cannot be read"));
            }

            throw;
        }
    }
}
