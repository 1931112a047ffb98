using System.Collections.Concurrent;
using Cluster.Control.Api;
using Cluster.Metrics;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>
/// Metrics of nodes, services and tasks, as <c>node ls</c> and <c>service ls</c> show them. Every manager reports the
/// same values.
/// </summary>
internal static class ClusterMetrics
{
    public static void Write(MetricsText text, StoreSnapshot committed, ServiceCountCache counts, FailedTasks failed)
    {
        WriteNodes(text, committed);
        WriteServices(text, committed, counts, failed);
        Dictionary<TaskState, int> tasks = committed.Tasks.CountBy(static task => task.Status.State).ToDictionary();
        text.Gauge(
            "cluster_tasks", "Tasks by state, including task history.",
            Enum.GetValues<TaskState>().Where(static state => state != TaskState.Remove) // which is only ever desired
                .Select(state => new Sample(tasks.GetValueOrDefault(state), ("state", Lower(state)))));
    }

    private static void WriteNodes(MetricsText text, StoreSnapshot committed)
    {
        // A node that has left gives up its name to the next node.
        IReadOnlyList<NodeRecord> nodes =
            [.. committed.Nodes.Where(static node => !node.Status.HasLeft && node.Spec.Name.Length > 0).DistinctBy(static node => node.Spec.Name)];
        text.Gauge(
            "cluster_nodes", "Nodes by their state.",
            Enum.GetValues<NodeState>().Select(state => new Sample(nodes.Count(node => node.Status.State == state), ("state", Lower(state)))));
        text.Gauge(
            "cluster_node_ready", "1 for a node that is ready for tasks.",
            nodes.Select(static node => new Sample(node.Status.State == NodeState.Ready ? 1 : 0, ("node", node.Spec.Name))));
        text.Gauge(
            "cluster_node_cannot_start_tasks", "1 for a node that is ready, but cannot start tasks.",
            nodes.Select(static node => new Sample(node.IsObstructed ? 1 : 0, ("node", node.Spec.Name))));
        text.Gauge(
            "cluster_node_clock_skew_seconds", "How far a node's clock is ahead of the leader's; negative: behind.",
            nodes.Select(static node => new Sample(node.Status.ClockSkew.TotalSeconds, ("node", node.Spec.Name))));
    }

    private static void WriteServices(MetricsText text, StoreSnapshot committed, ServiceCountCache counts, FailedTasks failed)
    {
        // A service that is being removed has given up its name.
        IReadOnlyList<ServiceRecord> services = [.. committed.Services.Where(static service => !service.Removing)];
        IReadOnlyList<(ServiceRecord Service, ServiceCounts Counts)> counted =
            [.. services.Select(service => (service, counts.Of(committed, service)))];
        text.Gauge("cluster_services", "Services.", services.Count);
        text.Gauge(
            "cluster_service_tasks_wanted", "Desired number of tasks of a service; for a job, the number that run at the same time.",
            counted.Select(static row => new Sample(row.Counts.Desired, LabelsOf(row.Service))));
        text.Gauge(
            "cluster_service_tasks_running", "Number of running tasks of a service.",
            counted.Select(static row => new Sample(row.Counts.Running, LabelsOf(row.Service))));
        text.Gauge(
            "cluster_service_update_paused", "1 while an update or a rollback of the service is paused.",
            services.Select(static service => new Sample(service.Update?.IsPaused == true ? 1 : 0, ("service", service.Spec.Name))));
        text.Counter(
            "cluster_service_task_failures_total", "Tasks of the service that have failed, or could not run, since this manager started.",
            services.Select(service => new Sample(failed.Of(service.Id), ("service", service.Spec.Name))));
    }

    private static (string Name, string Value)[] LabelsOf(ServiceRecord service) =>
        [("service", service.Spec.Name), ("mode", PolicyNames.Of(service.Spec.Mode))];

    private static string Lower<T>(T state) where T : struct, Enum => state.ToString().ToLowerInvariant();
}

/// <summary>
/// Counts each service's task failures since this manager started, because the records of older tasks get deleted. It
/// is updated on the event loop and read on any thread.
/// </summary>
internal sealed class FailedTasks
{
    private readonly ConcurrentDictionary<ServiceId, long> _counts = new();

    public long Of(ServiceId service) => _counts.GetValueOrDefault(service);

    public void Committed(IReadOnlyList<Change> changes)
    {
        for (int i = 0; i < changes.Count; i++)
        {
            if (changes[i] is { Table: Table.Tasks, After: TaskRecord after } && HasFailed(after) && !HasFailed(changes[i].Before as TaskRecord))
                _counts.AddOrUpdate(after.ServiceId, 1, static (_, count) => count + 1);
            else if (changes[i] is { Table: Table.Services, After: null, Before: ServiceRecord gone })
                _counts.TryRemove(gone.Id, out _);
        }
    }

    private static bool HasFailed(TaskRecord? task) => task?.Status.State is TaskState.Failed or TaskState.Rejected;
}

/// <summary>A node as a target for metrics scraping.</summary>
/// <param name="Name">The node's name in the cluster.</param>
/// <param name="Host">A host name or address; an IPv6 address has no brackets.</param>
/// <param name="Role">The node's current role.</param>
public sealed record ScrapedNode(string Name, string Host, NodeRole Role)
{
    /// <summary>
    /// Lists all nodes of the cluster, including those that are down, since a failed scrape is worth knowing about.
    /// </summary>
    internal static IReadOnlyList<ScrapedNode> List(StoreSnapshot committed) =>
    [
        .. committed.Nodes.Where(static node => !node.Status.HasLeft)
            .Select(static node => new ScrapedNode(node.Spec.Name, HostOf(node), node.Certificate.Role))
            .Where(static node => node.Host.Length > 0)
            .OrderBy(static node => node.Name, StringComparer.Ordinal),
    ];

    /// <summary>
    /// Prefers a manager's advertised address, because its agent's session may use the loopback address.
    /// </summary>
    private static string HostOf(NodeRecord node) =>
        node.Manager?.Address is { } manager ? manager[..manager.LastIndexOf(':')].Trim('[', ']') : node.Status.Address;
}
