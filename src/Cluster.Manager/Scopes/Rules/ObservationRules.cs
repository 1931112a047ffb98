using Cluster.Api.V1;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for events, logs and metrics.</summary>
internal static class ObservationRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            ScopeRule.Denied("Insight/TraceWays", "it shows the kernel rules of the hosts"),
            new ScopeRule<WatchRequest, WatchBatch>("Watch/Watch")
            {
                Verify = static (call, _) => WatchFilter.BeginAsync(call),
                Shows = static (call, _, batch) => WatchFilter.Reduce(call, batch),
            },
            // A search also finds the logs of removed services, which only the nodes know: LogSelection gives them the scope.
            new ScopeRule<SubscribeLogsRequest, LogBatch>("Logs/SubscribeLogs")
            {
                Check = CheckLogs,
                Shows = static (call, request, _) => CheckLogs(call.View, request) is null,
                Reduce = static (view, response) =>
                {
                    view.Redact(response.Notes);
                    view.Redact(response.Warnings);
                },
            },
            new ScopeRule<SubscribeRouteLogsRequest, RouteLogBatch>("Logs/SubscribeRouteLogs")
            {
                Reduce = static (view, response) =>
                {
                    response.Entries.Keep(entry => view.OwnsService(entry.ServiceId));
                    foreach (RouteLogEntry entry in response.Entries.Where(static entry => entry.Reason.Length > 0))
                    {
                        entry.Reason = view.Redact(entry.Reason);
                    }
                },
            },
            new ScopeRule<ReadUsageRequest, NodeUsage>("Usage/ReadUsage")
            {
                Check = static (view, request) =>
                    request.Service.Length == 0
                        ? null
                        : view.ResolveService(request.Service, id => request.Service = id),
                Reduce = static (view, response) =>
                {
                    response.Machine = null;
                    response.Tasks.Keep(task => view.OwnsTask(task.TaskId));
                },
            },
            new ScopeRule<ExplainScalingRequest, ExplainScalingResponse>("Usage/ExplainScaling")
            {
                Check = static (view, request) => view.ResolveService(request.Service, id => request.Service = id),
            },
            new ScopeRule<ReadFiguresRequest, ReadFiguresResponse>("Insight/ReadFigures")
            {
                Check = CheckFigures,
                Shows = ReduceFigures,
            },
            new ScopeRule<ReadPresentUsageRequest, ReadPresentUsageResponse>("Insight/ReadPresentUsage")
            {
                Reduce = static (view, response) =>
                {
                    response.Nodes.Clear();
                    response.Services.KeepKeys(view.OwnsService);
                    response.Tasks.KeepKeys(view.OwnsTask);
                },
            },
            new ScopeRule<ReadTimelinesRequest, ReadTimelinesResponse>("Insight/ReadTimelines")
            {
                Reduce = static (view, response) =>
                {
                    response.Timelines.Keep(timeline => view.OwnsTask(timeline.TaskId));
                    response.Timelines.ForEach(timeline =>
                        timeline.Steps.ForEach(step => step.Detail = view.Redact(step.Detail))
                    );
                },
            },
        ];

    private static ClusterError? CheckLogs(ScopedView view, SubscribeLogsRequest request) =>
        view.RequireService(request.ServiceId)
        ?? (
            view.Store.GetTask(new(ScopedView.IdOf(request.TaskId))) is { } task && !view.Owns(task)
                ? view.Hidden("task", request.TaskId)
                : null
        );

    private static ClusterError? CheckFigures(ScopedView view, ReadFiguresRequest request) =>
        (request.Service.Length == 0 ? null : view.ResolveService(request.Service, id => request.Service = id))
        ?? (request.Task.Length == 0 ? null : view.ResolveTask(request.Task, id => request.Task = id));

    /// <summary>The figures of a node or the cluster are those of all stacks. Their chart stays empty.</summary>
    private static bool ReduceFigures(ScopedCall call, ReadFiguresRequest request, ReadFiguresResponse response)
    {
        if (request.Service.Length == 0 && request.Task.Length == 0)
        {
            response.Points.Clear();
        }

        return true;
    }
}
