namespace Cluster.Agent.Volumes;

/// <summary>Asks a node to check its newest replica of a volume, and the snapshots that users have of it.</summary>
/// <param name="Volume">The volume's name.</param>
public sealed record VolumeVerification(string Volume)
{
    /// <summary>The record of the volume whose replica is checked. None checks only the snapshots of users.</summary>
    public VolumeId Id { get; init; }

    /// <summary>The node with which the replica is compared. None if this node is the primary.</summary>
    public NodeId Primary { get; init; }

    /// <summary>The only snapshot of users that is checked. Empty checks all.</summary>
    public string Snapshot { get; init; } = "";

    /// <summary>False changes nothing.</summary>
    public bool Repairs { get; init; }
}

/// <summary>The result of checking one snapshot.</summary>
/// <param name="Snapshot">Its name. Empty if the node has no replica.</param>
/// <param name="Condition">What the check has found.</param>
/// <param name="Detail">What is or was damaged, or why it is unverified.</param>
public sealed record SnapshotVerdict(string Snapshot, SnapshotCondition Condition, string Detail = "");

/// <summary>The numbers are sent.</summary>
public enum SnapshotCondition
{
    /// <summary>The check could not be completed.</summary>
    Unverified = 0,

    Sound = 1,

    Repaired = 2,

    Damaged = 3,

    /// <summary>An older version has taken the snapshot. All its files exist and have the right size.</summary>
    NoChecksums = 4,

    /// <summary>A user has declared the damaged files to be the snapshot's content.</summary>
    Accepted = 5,
}
