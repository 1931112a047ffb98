using System.Collections.Immutable;

namespace Cluster.Node.Lifecycle;

internal enum LifecycleState { Inactive, Starting, Active, Error, Locked }

internal sealed record LifecycleStatus
{
    public static readonly LifecycleStatus Inactive = new();

    /// <summary>The status before the node's identity has been read.</summary>
    public static readonly LifecycleStatus Starting = new() { State = LifecycleState.Starting };

    public static readonly LifecycleStatus Locked =
        new() { State = LifecycleState.Locked, Error = "only the cluster's unlock key can decrypt this manager's keys: run 'cluster node unlock'" };

    public LifecycleState State { get; init; }

    public NodeId NodeId { get; init; }

    public ClusterId ClusterId { get; init; }

    public NodeRole Role { get; init; }

    public string Error { get; init; } = "";

    public ImmutableArray<string> Managers { get; init; } = [];

    /// <summary>HOST:PORT. Empty unless the node is active.</summary>
    public string ListenAddress { get; init; } = "";

    public int DataPathPort { get; init; }

    public DateTime CertificateNotBeforeUtc { get; init; }

    public DateTime CertificateNotAfterUtc { get; init; }

    /// <summary>Returns null if this machine belongs to no cluster.</summary>
    public ClusterError? CheckFree(string wish) => State switch
    {
        LifecycleState.Inactive => null,
        LifecycleState.Starting => ClusterError.FailedPrecondition($"you cannot {wish} here: this node belongs to a cluster, and is starting"),
        LifecycleState.Error => ClusterError.FailedPrecondition(
            $"you cannot {wish} here: this node belongs to a cluster, and is not running ({Error.TrimEnd('.')}): "
                + "it starts automatically once that is fixed"),
        LifecycleState.Locked => ClusterError.FailedPrecondition(
            $"you cannot {wish} here: this node belongs to a cluster and is locked; 'cluster node unlock' starts it"),
        _ => ClusterError.FailedPrecondition($"this node is already part of cluster {ClusterId}: run 'cluster node leave' before you {wish}"),
    };
}
