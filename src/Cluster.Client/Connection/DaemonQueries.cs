using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Client.Connection;

/// <summary>Queries that several commands share.</summary>
internal static class DaemonQueries
{
    public static async Task<NetworkRecord> GetNetworkAsync(this DaemonConnection daemon, string network, CancellationToken ct) =>
        (await daemon.CallAsync(
            () => daemon.Control.GetNetworkAsync(new GetNetworkRequest { Network = network }, daemon.Soon(ct)))).Network.ToModel();

    /// <summary>Returns null if there is none, or if this node cannot find out.</summary>
    public static async Task<Service?> FindServiceAsync(this DaemonConnection daemon, string name, CallOptions call) =>
        (await AnswerOrNullAsync(daemon.Control.GetServiceAsync, new GetServiceRequest { Service = name }, call))?.Service;

    /// <inheritdoc cref="FindServiceAsync"/>
    public static async Task<Api.V1.Task?> FindTaskAsync(this DaemonConnection daemon, string name, CallOptions call) =>
        (await AnswerOrNullAsync(daemon.Control.GetTaskAsync, new GetTaskRequest { Task = name }, call))?.Task;

    /// <summary>Returns false also if the daemon does not answer.</summary>
    public static async Task<bool> IsWorkerAsync(this DaemonConnection daemon, CallOptions call) => !daemon.IsRemote
        && await AnswerOrNullAsync(daemon.Node.GetStatusAsync, new GetNodeStatusRequest(), call)
            is { State: LocalNodeState.Active, Role: NodeRole.Worker };

    private static async Task<TAnswer?> AnswerOrNullAsync<TRequest, TAnswer>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TAnswer>> method, TRequest request, CallOptions call)
        where TAnswer : class
    {
        try
        {
            return await method(request, call);
        }
        catch (RpcException) when (!call.CancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
