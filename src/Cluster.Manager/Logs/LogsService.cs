using System.Threading.Channels;
using Cluster.Api.V1;
using Cluster.Manager.EventLoop;
using Cluster.Manager.RouteLogs;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Manager.Logs;

/// <summary>
/// Serves the logs of a service or a task. Unavailable logs (of a node that is down) are noted in the response, which
/// continues with the rest. With follow, later tasks are followed too, and interrupted streams resume when they can.
/// </summary>
internal sealed class LogsService(NodeLogs logs, Observed<StoreSnapshot> committed, TimeProvider timeProvider) : V1.Logs.LogsBase
{
    private const int MaxQueuedBatches = 64;

    public required NodeLogClient Nodes { private get; init; }

    public required Authorization.Authorizer Authorizer { private get; init; }

    public required NodeRouteLogClient Proxies { private get; init; }

    public required NodeId Self { private get; init; }

    public override async Task SubscribeRouteLogs(
        SubscribeRouteLogsRequest request, IServerStreamWriter<RouteLogBatch> responseStream, ServerCallContext context)
    {
        RouteLogPlan plan = new(request, Authorizer.CallerOf(context).Scope, committed.Current, Self);
        using RouteLogSearch search = new(plan, Proxies, committed, timeProvider);
        await search.RunAsync(responseStream, context.CancellationToken);
    }

    public override async Task SubscribeLogs(SubscribeLogsRequest request, IServerStreamWriter<LogBatch> responseStream, ServerCallContext context)
    {
        if (request.Search is not null)
        {
            LogSelection selection = LogSelection.Of(request, Authorizer.CallerOf(context).Scope, committed.Current, timeProvider);
            await new ClusterLogSearch(selection, Nodes, committed, timeProvider).RunAsync(responseStream, context.CancellationToken);
            return;
        }

        using CancellationTokenSource stopping = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        Channel<LogBatch> batches = Channel.CreateBounded<LogBatch>(MaxQueuedBatches);
        Func<StoreView, IEnumerable<TaskRecord>> select = Selection(request, committed.Current);
        Task collecting = CollectAsync(request, select, batches.Writer, stopping.Token);
        try
        {
            await foreach (LogBatch batch in batches.Reader.ReadAllAsync(context.CancellationToken))
                await responseStream.WriteAsync(batch, context.CancellationToken);
        }
        finally
        {
            await stopping.CancelAsync();
            await collecting;
        }
    }

    private static Func<StoreView, IEnumerable<TaskRecord>> Selection(SubscribeLogsRequest request, StoreView view)
    {
        if ((request.ServiceId.Length == 0) == (request.TaskId.Length == 0)) throw Invalid("give either service_id or task_id");
        if (request.TaskId.Length > 0)
        {
            if (!TaskId.TryParse(request.TaskId, out TaskId taskId) || view.GetTask(taskId) is null)
                throw NotFound($"task {request.TaskId} not found");
            return v => v.GetTask(taskId) is { } task ? [task] : [];
        }

        if (!ServiceId.TryParse(request.ServiceId, out ServiceId serviceId) || view.GetService(serviceId) is null)
            throw NotFound($"service {request.ServiceId} not found");
        return v => v.TasksOfService(serviceId);
    }

    /// <summary>Completes when no more logs will come. Never throws.</summary>
    private async Task CollectAsync(
        SubscribeLogsRequest request, Func<StoreView, IEnumerable<TaskRecord>> select, ChannelWriter<LogBatch> batches, CancellationToken ct)
    {
        HashSet<TaskId> known = [];
        List<Task> pumps = [];
        try
        {
            // These tasks may already have printed something, although this manager has not yet heard that they run.
            HashSet<TaskId> present = [.. select(committed.Current).Where(static task => !task.NodeId.IsNone).Select(static task => task.Id)];
            while (true)
            {
                Task next = committed.NextAsync(ct);
                var fresh = select(committed.Current).Where(task => HasLogs(task) && known.Add(task.Id))
                    .GroupBy(task => (task.NodeId, IsLater: !present.Contains(task.Id))).OrderBy(group => group.Key);
                foreach (var node in fresh)
                {
                    long tail = node.Key.IsLater ? -1 : request.Tail; // else the first lines of who fails at once would be missing
                    NodeLogRunner pump = new(logs, committed, timeProvider, request, tail, node.Key.NodeId, batches);
                    pumps.Add(pump.RunAsync([.. node.Select(task => task.Id)], ct));
                }

                if (!request.Follow || request.TaskId.Length > 0) break;
                await next;
            }

            await Task.WhenAll(pumps);
        }
        catch (OperationCanceledException)
        {
            // The reader has gone; the runners see the same token.
        }

        await Task.WhenAll(pumps);
        batches.TryComplete();
    }

    public static bool HasLogs(TaskRecord task) =>
        !task.NodeId.IsNone && task.Status.State >= TaskState.Starting && task.Status.State != TaskState.Orphaned;

    private static RpcException Invalid(string message) => new(new Status(StatusCode.InvalidArgument, message));

    private static RpcException NotFound(string message) => new(new Status(StatusCode.NotFound, message));
}
