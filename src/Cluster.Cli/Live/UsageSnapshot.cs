using Cluster.Api.V1;

namespace Cluster.Cli.Live;

/// <summary>
/// A usage sample of nodes and their containers, with the previous sample, because the kernel provides only counters.
/// </summary>
/// <param name="Nodes">Each node with its containers, or with the reason why it reported nothing.</param>
/// <param name="Before">Null for the first sample.</param>
internal sealed record UsageSnapshot(IReadOnlyList<NodeUsage> Nodes, UsageSnapshot? Before)
{
    private readonly Dictionary<string, TaskUsage> _tasks =
        Nodes.SelectMany(static node => node.Tasks).ToDictionary(static usage => usage.TaskId, StringComparer.Ordinal);

    private readonly Dictionary<string, MachineUsage> _machines =
        Nodes.Where(static node => node.Machine is not null)
            .ToDictionary(static node => node.NodeId, static node => node.Machine, StringComparer.Ordinal);

    /// <summary>Returns the usage in CPUs: 2 for a container that keeps two busy, and 0 for a new one.</summary>
    public double CpuOf(TaskUsage usage) =>
        Before?._tasks.GetValueOrDefault(usage.TaskId) is { } last
            ? Rate(usage.CpuMicroseconds - last.CpuMicroseconds, usage.AtTicks - last.AtTicks) / TimeSpan.MicrosecondsPerSecond
            : 0;

    /// <summary>Returns the rates in bytes per second.</summary>
    public (double Received, double Sent) NetworkOf(TaskUsage usage) =>
        Before?._tasks.GetValueOrDefault(usage.TaskId) is { } last
            ? (Rate(usage.ReceivedBytes - last.ReceivedBytes, usage.AtTicks - last.AtTicks),
                Rate(usage.SentBytes - last.SentBytes, usage.AtTicks - last.AtTicks))
            : default;

    /// <summary>Returns the CPU usage of a whole node, or null if the node does not report it.</summary>
    public double? CpuOf(string nodeId) =>
        _machines.GetValueOrDefault(nodeId) is { } now && Before?._machines.GetValueOrDefault(nodeId) is { } last
            ? Rate(now.CpuMicroseconds - last.CpuMicroseconds, now.AtTicks - last.AtTicks) / TimeSpan.MicrosecondsPerSecond
            : null;

    /// <summary>Returns the rate per second, or 0 if a node's clock was set back.</summary>
    private static double Rate(long amount, long ticks) => ticks > 0 ? amount / new TimeSpan(ticks).TotalSeconds : 0;
}
