namespace Cluster.Model.Logs;

/// <summary>
/// A node that was removed from the cluster, and whose logs went with it. Readers of logs are told. Stored from
/// <see cref="FeatureLevels.Third"/> on.
/// </summary>
/// <param name="DownSince">No task of the cluster has started on the node since then.</param>
public sealed record RemovedNode(RemovedNodeKey Key, string Name, ClusterTime DownSince, ClusterTime RemovedAt)
{
    /// <summary>Only the latest removals are remembered.</summary>
    public const int MaxCount = 100;
}

public readonly record struct RemovedNodeKey(NodeId NodeId) : IComparable<RemovedNodeKey>
{
    public int CompareTo(RemovedNodeKey other) => NodeId.CompareTo(other.NodeId);

    public static bool operator <(RemovedNodeKey left, RemovedNodeKey right) => left.CompareTo(right) < 0;

    public static bool operator <=(RemovedNodeKey left, RemovedNodeKey right) => left.CompareTo(right) <= 0;

    public static bool operator >(RemovedNodeKey left, RemovedNodeKey right) => left.CompareTo(right) > 0;

    public static bool operator >=(RemovedNodeKey left, RemovedNodeKey right) => left.CompareTo(right) >= 0;
}
