using Cluster.Metrics;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Hosting;

/// <summary>
/// Writes the proxy's counters for Prometheus. Services have series of their own: those of a task end with the task,
/// and the proxy answers some requests without one.
/// </summary>
internal static class ProxyMetrics
{
    /// <param name="status">Null if the proxy has not answered.</param>
    public static void Write(MetricsText text, V1.ProxyStatus? status)
    {
        text.Gauge("cluster_route_proxy_ok",
            "0 if this node's proxy does not serve all routes: 'cluster route ls' says why.",
            status is { Problems.Count: 0 } ? 1 : 0);
        if (status is null) return;
        V1.ProxyCounters[] services = [.. status.Counters.Where(static counters => counters.TaskId.Length == 0)];
        V1.ProxyCounters[] tasks = [.. status.Counters.Where(static counters => counters.TaskId.Length > 0)];
        text.Counter("cluster_route_requests_total", "Requests for a service, by status class.",
            services.SelectMany(Requests));
        text.Counter("cluster_route_errors_total", "Requests for a service that got 5xx, and failed connections.",
            services.Select(Errors));
        text.Counter("cluster_route_connections_total", "TCP and passed-through connections to a service.",
            services.Select(Connections));
        text.Histogram("cluster_route_response_seconds", "Time until the headers of a service's response.",
            Counters.Bounds, services.Select(Times));
        text.Counter("cluster_route_task_requests_total", "Responses of a task, by status class.",
            tasks.SelectMany(Requests));
        text.Counter(
            "cluster_route_task_errors_total", "Requests to a task that got 5xx or no response.", tasks.Select(Errors));
        text.Counter("cluster_route_task_connections_total", "TCP and passed-through connections to a task.",
            tasks.Select(Connections));
        text.Gauge("cluster_route_task_ejected", "1 while this node's proxy avoids a task that times out or gives gateway errors.",
            tasks.Select(static task => new Sample(task.Ejected ? 1 : 0, LabelsOf(task))));
        text.Histogram("cluster_route_task_response_seconds", "Time until the headers of a task's response.",
            Counters.Bounds, tasks.Select(Times));
    }

    private static IEnumerable<Sample> Requests(V1.ProxyCounters one) =>
        one.Responses.Select((count, i) => new Sample(count, [.. LabelsOf(one), ("code", $"{i + 1}xx")]));

    private static Sample Errors(V1.ProxyCounters one) => new(one.Errors, LabelsOf(one));

    private static Sample Connections(V1.ProxyCounters one) => new(one.Connections, LabelsOf(one));

    private static (Sample, IReadOnlyList<long>) Times(V1.ProxyCounters one) =>
        (new Sample(one.Seconds, LabelsOf(one)), one.Buckets);

    private static (string Name, string Value)[] LabelsOf(V1.ProxyCounters counters) =>
        counters.TaskId.Length == 0
            ? [("service", counters.Service)]
            : [("service", counters.Service), ("task", counters.TaskId)];
}
