using Cluster.Agent.Runtime;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// The snapshots of volumes on this node. A snapshot never changes, and its name means the same content on every
/// node. A node can have snapshots of a volume without having the volume. Each operation happens completely or not at
/// all, also when the power fails, and it can be repeated. Failures are <see cref="RuntimeException"/>s.
/// </summary>
public interface IVolumeSnapshots
{
    /// <summary>The complete snapshots of all volumes.</summary>
    Task<IReadOnlyList<VolumeSnapshot>> ListAsync(CancellationToken ct);

    /// <summary>
    /// Says what this node lacks for snapshots of a volume that containers are writing to, or null. Without them, a
    /// snapshot is a plain copy of the files, which is consistent only while no container uses the volume.
    /// </summary>
    string? Lack { get; }

    /// <summary>Returns none if this node lacks the volume. Reads the disk.</summary>
    VolumeIdentity IdentityOf(string volume);

    /// <summary>Creates the volume where snapshots are cheap, or moves an unused volume there.</summary>
    Task PrepareAsync(string volume, CancellationToken ct);

    /// <summary>
    /// Keeps the files of the volumes as a power failure would leave them now, with one pause of all their containers. The
    /// snapshots get the same time. One that exists is not taken again.
    /// </summary>
    Task<IReadOnlyList<VolumeSnapshot>> TakeAsync(IReadOnlyList<SnapshotKey> group, CancellationToken ct);

    /// <summary>
    /// Copies a snapshot from another node. Only the difference to a snapshot that both nodes have is sent. The
    /// progress is the number of bytes received, and the number expected.
    /// </summary>
    Task<VolumeSnapshot> FetchAsync(
        string volume, string name, NodeId from, IProgress<(long Done, long Total)> progress, CancellationToken ct);

    /// <summary>Copies the snapshots of users from the node that the volume leaves. One whose name is taken here stays there.</summary>
    Task CarryAsync(string volume, NodeId from, IProgress<(long Done, long Total)> progress, CancellationToken ct);

    /// <summary>Deletes those snapshots of users of which the volume's primary has an identical copy.</summary>
    Task RemoveCarriedAsync(string volume, NodeId primary, CancellationToken ct);

    /// <summary>
    /// Gives the volume the content of a snapshot, and creates it if necessary. No container may use it. The former
    /// content becomes the snapshot <paramref name="keepAs"/>, or is deleted if that is null. This is a user's restore:
    /// an existing volume keeps its id, a missing one takes the snapshot's, and the generation is raised.
    /// </summary>
    Task RestoreAsync(string volume, string name, string? keepAs, CancellationToken ct);

    /// <summary>
    /// Like <see cref="RestoreAsync"/>, for a move or failover: the volume takes the snapshot's identity unchanged.
    /// </summary>
    /// <param name="volume">The volume.</param>
    /// <param name="name">The snapshot.</param>
    /// <param name="keepAs">The snapshot that keeps the former content.</param>
    /// <param name="assumed">The identity of a snapshot that has none, as from an older release.</param>
    /// <param name="nextGeneration">If not 0, the generation is raised to at least this at the first use.</param>
    /// <param name="ct">Cancels the operation.</param>
    Task RestoreReplicaAsync(
        string volume, string name, string? keepAs, VolumeIdentity assumed, long nextGeneration, CancellationToken ct);

    /// <summary>
    /// Removes an unused volume from this node, but not its snapshots. Its content becomes the snapshot
    /// <paramref name="keepAs"/>. Null means that a user has removed the volume: it is deleted, and leaves a tombstone.
    /// </summary>
    Task RetireAsync(string volume, string? keepAs, CancellationToken ct);

    Task RemoveAsync(string volume, string name, CancellationToken ct);

    /// <summary>
    /// While a volume is moving, taking or fetching a snapshot verifies all of it, and the steps for which the tasks
    /// stop rely on that. Otherwise restoring a snapshot, and keeping a volume as one, read everything first.
    /// </summary>
    void SetMoving(string volume, bool isMoving);
}

/// <summary>Names a snapshot on a node.</summary>
public readonly record struct SnapshotKey(string Volume, string Name);

/// <summary>The files of a volume at one moment. The time is that of the node that took the snapshot.</summary>
public sealed record VolumeSnapshot(string Volume, string Name, DateTimeOffset TakenAt, long SizeBytes)
{
    /// <summary>
    /// False if containers kept writing while the files were read. That happens only to a busy volume that is not where
    /// snapshots are cheap. Such a snapshot is a good base for the next one, but no service can go on with it.
    /// </summary>
    public bool IsConsistent { get; init; } = true;

    /// <summary>The volume's identity when the snapshot was taken. None if an older release took it.</summary>
    public VolumeIdentity Identity { get; init; }

    /// <summary>Whether a check has found damage. The snapshot cannot be restored; fetching it again repairs it.</summary>
    public bool IsDamaged { get; init; }
}
