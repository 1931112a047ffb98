using Cluster.Manager.EventLoop;
using Cluster.Rpc.Server;
using Grpc.Core;
using Grpc.Health.V1;
using ServingStatus = Grpc.Health.V1.HealthCheckResponse.Types.ServingStatus;

namespace Cluster.Manager.Api;

/// <summary>
/// Implements the standard gRPC health checks for probes and load balancers. A manager is serving while it knows the
/// cluster's state and has a leader. All its services share one status, under the empty service name.
/// </summary>
internal sealed class HealthService(ManagerEventLoop control) : Health.HealthBase
{
    private bool KnowsCluster => control.Committed.Current.Cluster is not null;

    private ServingStatus Status => KnowsCluster && !control.Leadership.Current.Leader.IsNone ? ServingStatus.Serving : ServingStatus.NotServing;

    public override Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context)
    {
        if (request.Service.Length > 0)
            throw new RpcException(new Status(StatusCode.NotFound, "service: a manager has one status for all its services: leave the name empty"));
        return Task.FromResult(new HealthCheckResponse { Status = Status });
    }

    public override async Task Watch(HealthCheckRequest request, IServerStreamWriter<HealthCheckResponse> responseStream, ServerCallContext context)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, context.GetStopToken());
        CancellationToken ct = ending.Token;
        ServingStatus told = ServingStatus.Unknown;
        while (true)
        {
            Task leadership = control.Leadership.NextAsync(ct);
            Task next = KnowsCluster ? leadership : Task.WhenAny(leadership, control.Committed.NextAsync(ct));
            ServingStatus status = request.Service.Length > 0 ? ServingStatus.ServiceUnknown : Status;
            if (status != told) await responseStream.WriteAsync(new HealthCheckResponse { Status = told = status }, ct);
            await next;
            ct.ThrowIfCancellationRequested();
        }
    }
}
