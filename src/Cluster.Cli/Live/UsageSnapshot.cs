using Cluster.Api.V1;

namespace Cluster.Cli.Live;

/// <summary>What nodes and their containers use, with what they had used at the look before: the kernel only counts.</summary>
/// <param name="Nodes">Each with its containers, or with why it says nothing.</param>
/// <param name="Before">Null: this is the first look.</param>
internal sealed record UsageLook(IReadOnlyList<NodeUsage> Nodes, UsageLook? Before)
{
    private readonly Dictionary<string, TaskUsage> _tasks =
        Nodes.SelectMany(static node => node.Tasks).ToDictionary(static usage => usage.TaskId, StringComparer.Ordinal);

    private readonly Dictionary<string, MachineUsage> _machines =
        Nodes.Where(static node => node.Machine is not null)
            .ToDictionary(static node => node.NodeId, static node => node.Machine, StringComparer.Ordinal);

    /// <summary>Of one processor: a container that keeps two busy has 2. 0 for one that has just come.</summary>
    public double CpuOf(TaskUsage usage) =>
        Before?._tasks.GetValueOrDefault(usage.TaskId) is { } last
            ? Rate(usage.CpuMicroseconds - last.CpuMicroseconds, usage.AtTicks - last.AtTicks) / TimeSpan.MicrosecondsPerSecond
            : 0;

    /// <summary>Bytes a second.</summary>
    public (double Received, double Sent) NetworkOf(TaskUsage usage) =>
        Before?._tasks.GetValueOrDefault(usage.TaskId) is { } last
            ? (Rate(usage.ReceivedBytes - last.ReceivedBytes, usage.AtTicks - last.AtTicks),
                Rate(usage.SentBytes - last.SentBytes, usage.AtTicks - last.AtTicks))
            : default;

    /// <summary>The same for all that runs on a node. Null: it does not say.</summary>
    public double? CpuOf(string nodeId) =>
        _machines.GetValueOrDefault(nodeId) is { } now && Before?._machines.GetValueOrDefault(nodeId) is { } last
            ? Rate(now.CpuMicroseconds - last.CpuMicroseconds, now.AtTicks - last.AtTicks) / TimeSpan.MicrosecondsPerSecond
            : null;

    /// <summary>A second; 0 where a node's clock was set back.</summary>
    private static double Rate(long amount, long ticks) => ticks > 0 ? amount / new TimeSpan(ticks).TotalSeconds : 0;
}
