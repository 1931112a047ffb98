using Cluster.Api.V1;
using Cluster.Cli.Nodes;
using Cluster.Model.Objects;

namespace Cluster.Cli.Live;

/// <summary>What <c>top</c> shows at one time. Managers and nodes are ordered by name, and workloads by their CPU usage.</summary>
internal sealed record TopSample(
    IReadOnlyList<ManagerLag> Managers,
    IReadOnlyList<NodeUse> Nodes,
    IReadOnlyList<WorkloadUse> Workloads
);

/// <param name="Lag">The number of log entries that the manager lacks. Null if it is not known.</param>
internal sealed record ManagerLag(string Name, string Status, ulong? Lag)
{
    public static ManagerLag Of(Node node, DescribeManagerResponse raft)
    {
        // Only the leader knows the other members' progress.
        bool isFromLeader = raft.LeaderMemberId == raft.RaftMemberId;
        RaftMember? member = isFromLeader ? raft.Members.FirstOrDefault(one => one.NodeId == node.Id) : null;
        ulong? lag = member is null ? null : raft.LastIndex - Math.Min(raft.LastIndex, member.MatchIndex);
        return new(node.Spec.Name, NodeText.ManagerStatus(node), lag);
    }
}

/// <summary>The usage of a machine. What it has not reported is null.</summary>
/// <param name="Cpu">In units of one CPU.</param>
internal sealed record NodeUse(NodeRecord Node, double? Cpu, long? MemoryBytes, int? Tasks)
{
    public double TotalCpus => Node.Description.Resources.NanoCpus / 1e9;

    public long TotalMemoryBytes => Node.Description.Resources.MemoryBytes;

    public static NodeUse Of(Node node, UsageSnapshot look)
    {
        NodeUsage? usage = look.Nodes.FirstOrDefault(one => one.NodeId == node.Id);
        int? tasks = usage is { Error.Length: 0 } ? usage.Tasks.Count : null;
        return new(node.ToModel(), look.CpuOf(node.Id), usage?.Machine?.MemoryBytes, tasks);
    }
}

/// <summary>The usage of a service, or of a standalone container.</summary>
/// <param name="Counts">Null for a standalone container.</param>
internal sealed record WorkloadUse(string Name, ServiceCounts? Counts, ServiceUse Use)
{
    public string Title => Counts is null ? $"container {Name}" : Name;
}
