namespace Cluster.Control.Volumes;

/// <summary>How well a volume is protected at one moment, as <see cref="ReplicaMonitor"/> has judged it.</summary>
/// <param name="HasPrimary">Whether the primary's node is up and has the data.</param>
/// <param name="Replicas">One for each node that is to keep a replica.</param>
public sealed record VolumeHealth(VolumeRecord Volume, bool HasPrimary, IReadOnlyList<ReplicaHealth> Replicas)
{
    /// <summary>The number of nodes with current data, including the primary.</summary>
    public int CurrentCopies =>
        (HasPrimary ? 1 : 0) + Replicas.Count(static replica => replica.State == ReplicaState.Current);
}

/// <param name="Age">The age of its data. Null if the node has no complete snapshot.</param>
/// <param name="Reason">Why the replica is stale, or empty.</param>
public sealed record ReplicaHealth(
    NodeId NodeId,
    string NodeName,
    ReplicaState State,
    TimeSpan? Age,
    string Reason = ""
);

/// <summary>The numbers are sent.</summary>
public enum ReplicaState
{
    /// <summary>The replica is new, and has not caught up with its primary yet.</summary>
    Syncing = 0,

    /// <summary>A failover to this replica would lose about one interval of writes at most.</summary>
    Current = 1,

    Stale = 2,
}
