using Cluster.Api.V1;
using Grpc.Core;
using Service = Cluster.Api.V1.Service;

namespace Cluster.DockerApi.Streams;

/// <summary>
/// Serves <c>/services/{id}/logs</c>, <c>/tasks/{id}/logs</c>, and <c>/containers/{id}/logs</c> for standalone
/// containers and tasks.
/// </summary>
internal sealed class LogRoutes(NodeConnection node)
{
    private readonly Containers.StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Get("/services/{id}/logs", FollowServiceAsync);
        router.Get("/tasks/{id}/logs", call => FollowTaskAsync(call, call["id"]));
        router.Get("/containers/{id}/logs", FollowContainerAsync);
    }

    private async Task FollowServiceAsync(ApiCall call)
    {
        Service service = (await node.Control.GetServiceAsync(new GetServiceRequest { Service = call["id"] }, node.Soon(call.Ct))).Service;

        // A search adds the logs of removed tasks, and orders the lines. Its warnings are dropped: clients would fail at them.
        SubscribeLogsRequest request = new() { ServiceId = service.Id, Search = new() };
        await FollowAsync(call, request, service.Id, service.Spec.Container.Tty);
    }

    private async Task FollowTaskAsync(ApiCall call, string task)
    {
        GetTaskResponse found = await node.Control.GetTaskAsync(new GetTaskRequest { Task = task }, node.Soon(call.Ct));
        await FollowAsync(call, new SubscribeLogsRequest { TaskId = found.Task.Id }, found.Task.ServiceId, found.Template?.Container?.Tty == true);
    }

    private async Task FollowContainerAsync(ApiCall call)
    {
        if (await _own.FindAsync(call["id"], call.Ct) is not { } container)
        {
            try
            {
                await FollowTaskAsync(call, Tasks.ClusterTaskContainers.WithoutSlot(call["id"]));
            }
            catch (RpcException e) when (
                !call.Response.HasStarted && e.StatusCode is StatusCode.NotFound or StatusCode.FailedPrecondition)
            {
                throw ApiException.NotFound($"No such container: {call["id"]}");
            }

            return;
        }

        LogAnswer answer = new(call);
        ReadContainerLogsRequest request = new()
        {
            Container = container.Id, Follow = answer.Follow, Tail = answer.Tail, SinceTicks = answer.Since.Ticks, UntilTicks = answer.Until.Ticks,
            OneRun = true,
        };
        using AsyncServerStreamingCall<LogBatch> logs = node.Containers.ReadContainerLogs(request, cancellationToken: call.Ct);
        await answer.SendAsync(logs, serviceId: "", container.Spec.Container.Tty);
    }

    private async Task FollowAsync(ApiCall call, SubscribeLogsRequest request, string serviceId, bool isTty)
    {
        LogAnswer answer = new(call);
        if (!answer.Until.IsNone) throw ApiException.Invalid("until: logs of services are read to their end: leave it out");
        (request.Follow, request.SinceTicks, request.Tail) = (answer.Follow, answer.Since.Ticks, answer.Tail);
        using AsyncServerStreamingCall<LogBatch> logs = node.Logs.SubscribeLogs(request, cancellationToken: call.Ct);
        await answer.SendAsync(logs, serviceId, isTty);
    }
}
