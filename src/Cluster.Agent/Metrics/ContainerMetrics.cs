using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Metrics;
using Cluster.Model.Naming;

namespace Cluster.Agent.Metrics;

/// <summary>The resource usage and inbound connection count of a running container.</summary>
/// <param name="Labels">The metric labels, unique for each container.</param>
/// <param name="Usage">The usage as the kernel counts it.</param>
/// <param name="Connections">Null if the container has no network of its own.</param>
internal sealed record ContainerFigures((string Name, string Value)[] Labels, TaskUsage Usage, int? Connections)
{
    /// <param name="runtime">The container runtime.</param>
    /// <param name="networks">The network driver.</param>
    /// <param name="known">The labels and network mode of each container to report. Other containers are skipped, since
    /// their owner is unknown.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task<IReadOnlyList<ContainerFigures>> ReadAsync(
        IContainerRuntime runtime, INetworkDriver networks, IReadOnlyDictionary<TaskId, ((string, string)[] Labels, NetworkMode Network)> known,
        CancellationToken ct)
    {
        List<ContainerFigures> figures = [];
        if (known.Count == 0) return figures;
        foreach (TaskUsage usage in await runtime.ReadUsageAsync(ct))
        {
            if (known.TryGetValue(usage.TaskId, out ((string, string)[] Labels, NetworkMode Network) container))
                figures.Add(new(container.Labels, usage, await CountConnectionsAsync(networks, usage.TaskId, container.Network, ct)));
        }

        return figures;
    }

    /// <summary>In a global service, the node takes the place of the slot.</summary>
    public static (string Name, string Value)[] LabelsOf(TaskAssignment task, NodeId node) =>
    [
        ("service", task.ServiceName),
        ("task", TaskName.Of(task.ServiceName, task.Slot, task.Slot > 0 ? default : node, task.TaskId)),
        ("node", task.NodeName),
    ];

    private static async Task<int?> CountConnectionsAsync(INetworkDriver networks, TaskId id, NetworkMode network, CancellationToken ct)
    {
        if (network != NetworkMode.Bridge) return null;
        try
        {
            return await networks.CountConnectionsAsync(id, ct);
        }
        catch (RuntimeException)
        {
            return null; // it has just gone
        }
    }
}

/// <summary>
/// Writes the resource usage metrics of this node's containers. Counters start when the container starts.
/// </summary>
internal static class ContainerMetrics
{
    public static void Write(MetricsText text, IReadOnlyList<ContainerFigures> containers)
    {
        text.Counter("cluster_container_cpu_seconds_total", "CPU time used by the container.", Of(row => row.Usage.Cpu.TotalSeconds));
        text.Gauge("cluster_container_memory_bytes",
            "Memory in use, excluding cache that the kernel can reclaim at once.", Of(row => row.Usage.MemoryBytes));
        text.Gauge(
            "cluster_container_memory_limit_bytes", "Memory limit of the container; without one, the machine's memory.",
            Of(row => row.Usage.MemoryLimitBytes > 0 ? row.Usage.MemoryLimitBytes : null));
        text.Counter("cluster_container_network_receive_bytes_total", "Bytes received over all networks.", Of(row => row.Usage.ReceivedBytes));
        text.Counter("cluster_container_network_transmit_bytes_total", "Bytes sent over all networks.", Of(row => row.Usage.SentBytes));
        text.Counter("cluster_container_block_read_bytes_total", "Bytes read from block devices.", Of(row => row.Usage.ReadBytes));
        text.Counter("cluster_container_block_written_bytes_total", "Bytes written to block devices.", Of(row => row.Usage.WrittenBytes));
        text.Gauge("cluster_container_processes", "Processes and threads.", Of(row => row.Usage.Processes));
        text.Gauge(
            "cluster_container_connections", "Incoming TCP connections to the container, through published ports and networks.",
            Of(row => row.Connections));

        // A missing value produces no sample.
        IEnumerable<Sample> Of(Func<ContainerFigures, double?> value) =>
            containers.Where(row => value(row) is not null).Select(row => new Sample(value(row)!.Value, row.Labels));
    }
}
