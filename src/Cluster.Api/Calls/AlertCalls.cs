using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Alerts;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Api.Calls;

/// <summary>The calls about receivers and silences, for the command line and the dashboard.</summary>
public sealed class AlertCalls(ClusterConnection connection, Alerting.AlertingClient client)
{
    public Task<ListAlertsResponse> ListAsync(CancellationToken ct) =>
        UnlessOlderAsync(() => connection.CallAsync(() => client.ListAlertsAsync(new(), connection.Soon(ct))), ct);

    public Task<ReceiverChange> AddAsync(ReceiverSpec spec, bool replaces, CancellationToken ct) =>
        ChangeAsync(
            id =>
                client.AddReceiverAsync(
                    new()
                    {
                        RequestId = id,
                        Spec = spec.ToProto(),
                        Replace = replaces,
                    },
                    connection.Soon(ct)
                ),
            ct
        );

    public Task RemoveAsync(string name, CancellationToken ct) =>
        ChangeAsync(id => client.RemoveReceiverAsync(new() { RequestId = id, Name = name }, connection.Soon(ct)), ct);

    public Task ResumeAsync(string name, CancellationToken ct) =>
        ChangeAsync(id => client.ResumeReceiverAsync(new() { RequestId = id, Name = name }, connection.Soon(ct)), ct);

    public Task<TestReceiverResponse> TestAsync(string name, CancellationToken ct) =>
        UnlessOlderAsync(
            () => connection.CallAsync(() => client.TestReceiverAsync(new() { Name = name }, connection.Soon(ct))),
            ct
        );

    public Task<AddSilenceResponse> SilenceAsync(SilenceSpec spec, TimeSpan duration, CancellationToken ct) =>
        ChangeAsync(
            id =>
                client.AddSilenceAsync(
                    new()
                    {
                        RequestId = id,
                        Spec = spec.ToProto(),
                        DurationTicks = duration.Ticks,
                    },
                    connection.Soon(ct)
                ),
            ct
        );

    public Task EndSilenceAsync(string silence, CancellationToken ct) =>
        ChangeAsync(id => client.EndSilenceAsync(new() { RequestId = id, Silence = silence }, connection.Soon(ct)), ct);

    private Task<T> ChangeAsync<T>(Func<string, AsyncUnaryCall<T>> call, CancellationToken ct) =>
        UnlessOlderAsync(() => connection.ChangeAsync(call, ct), ct);

    /// <summary>An older manager denies a method that it does not know, which would read like a missing permission.</summary>
    private async Task<T> UnlessOlderAsync<T>(Func<Task<T>> call, CancellationToken ct)
    {
        try
        {
            return await call();
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unimplemented or StatusCode.PermissionDenied)
        {
            GetClusterResponse response = await connection.CallAsync(() =>
                connection.Control.GetClusterAsync(new(), connection.Soon(ct))
            );
            if (response.Cluster.FeatureLevel < FeatureLevels.Third)
            {
                throw Errors.ErrorStatus.ToRpcException(FeatureLevels.TooLow("the cluster cannot send alerts"));
            }

            throw;
        }
    }
}
