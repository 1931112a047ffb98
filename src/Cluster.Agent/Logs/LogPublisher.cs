using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Logs;

/// <summary>
/// Serves the log requests of one session. Each request has one publication, which runs until it completes, the manager
/// closes it, or the session ends.
/// </summary>
internal sealed partial class LogPublisher(IContainerRuntime runtime, IDispatcherSession session, ILogger logger, CancellationToken ending)
{
    /// <summary>Concurrent requests beyond this limit are answered with an error.</summary>
    public const int Limit = 64;

    private readonly RequestedWork _work = new(ending);

    public void Start(ManagerMessage.LogRequest request) =>
        _work.Start(request.SubscriptionId, (others, ct) => PublishAsync(request, others >= Limit, ct));

    public void Stop(string subscriptionId) => _work.Stop(subscriptionId);

    public Task DrainAsync() => _work.DrainAsync();

    private async Task PublishAsync(ManagerMessage.LogRequest request, bool isTooMany, CancellationToken ct)
    {
        try
        {
            IAsyncEnumerable<TaskLogLines> lines = isTooMany ? Refuse(request.TaskIds) : new TaskLogMerger(runtime, request).ReadAsync(ct);
            await session.PublishLogsAsync(request.SubscriptionId, lines, ct);
        }
        catch (Exception e) when (ct.IsCancellationRequested || e is OperationCanceledException)
        {
            // The manager closed the subscription, or the session has ended.
        }
        catch (Exception e) // the edge: a log that cannot be read must not end the session
        {
            LogNotPublished(logger, request.SubscriptionId, e.Message);
        }
    }

    private static async IAsyncEnumerable<TaskLogLines> Refuse(ValueList<Model.Ids.TaskId> taskIds)
    {
        foreach (Model.Ids.TaskId taskId in taskIds)
        {
            yield return new TaskLogLines(taskId, [], IsEnd: true, $"this node serves {Limit} log requests at once at most; try again later");
        }

        await Task.CompletedTask;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the agent could not send logs to the manager (subscription {SubscriptionId}): {Reason}")]
    private static partial void LogNotPublished(ILogger logger, string subscriptionId, string reason);
}
