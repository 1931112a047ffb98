using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>One call of <see cref="IVolumeSnapshots"/>, after which the host looks at what the node has.</summary>
/// <param name="Snapshot">The snapshot that is taken, fetched, restored or removed.</param>
public sealed record VolumeOperation(VolumeAction Action, string Volume, string Snapshot = "")
{
    /// <summary>The snapshot that keeps the content which is replaced or retired. Null deletes that content.</summary>
    public string? KeepAs { get; init; }

    /// <summary>
    /// For a restore, the identity of a snapshot that has none. Otherwise the operation fails unless the volume satisfies
    /// this, because it may have been replaced since the last listing.
    /// </summary>
    public VolumeIdentity Identity { get; init; }

    /// <summary>If not 0, the restored volume gets at least this generation when a container first uses it.</summary>
    public long NextGeneration { get; init; }

    public NodeId Source { get; init; }

    /// <summary>See <see cref="IVolumeSnapshots.SetMoving"/>.</summary>
    public bool IsMoving { get; init; }

    /// <summary>Whether the volume's tasks have stopped: for a shutdown if a snapshot is taken, and otherwise for a move.</summary>
    public bool IsFinal { get; init; }

    public ValueList<string> Images { get; init; } = [];
}

public enum VolumeAction
{
    /// <summary>Only looks.</summary>
    List,
    Prepare,
    Take,
    Fetch,
    Restore,
    Retire,
    Remove,

    /// <summary>Gets the images, so that a task starts at once on this node. A failure is ignored.</summary>
    Pull,

    /// <summary>The target of a move gets the snapshots of users. After a failure they stay where they are, and the move goes on.</summary>
    Carry,

    /// <summary>Another node deletes the snapshots of users that the primary has. A failure is ignored.</summary>
    RemoveCarried,
}

/// <summary>What a node has of one volume.</summary>
/// <param name="Exists">Whether it has the volume itself.</param>
/// <param name="CanSnapshot">Whether it can take snapshots of prepared volumes that are in use.</param>
public sealed record VolumeListing(bool Exists, bool CanSnapshot, IReadOnlyList<VolumeSnapshot> Snapshots)
{
    /// <summary>The identity of the volume, if it exists.</summary>
    public VolumeIdentity Identity { get; init; }
}

/// <summary>A task that the watchdog kills when the lease of its volumes ends.</summary>
/// <param name="Report">The lease counts from the time at which the report of this number was sent. 0 keeps the end
/// that
/// the watchdog knows, if any.</param>
public readonly record struct GuardedTask(TaskId TaskId, long Report)
{
    /// <summary>The shortest terms among the leases of the task's volumes.</summary>
    public LeaseTerms Terms { get; init; }
}
