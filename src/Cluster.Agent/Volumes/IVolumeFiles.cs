using Cluster.Agent.Runtime;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// The files in this node's volumes and snapshots, for users and other nodes. Failures are
/// <see cref="RuntimeException"/>s.
/// </summary>
public interface IVolumeFiles : IVolumeSnapshots
{
    Import.ISyncTargets SyncTargets { get; }

    IDataPlaces Places { get; }

    /// <summary>
    /// Whether a snapshot belongs to a replication or move that the managers direct, so that only they may remove it.
    /// </summary>
    bool IsManaged(string volume, string snapshot);

    /// <summary>Changes the size limit of a volume, as <c>volume update --size</c> gives it.</summary>
    Task LimitAsync(string volume, string size, CancellationToken ct);

    /// <summary>Creates a new volume with the content of a snapshot.</summary>
    Task RestoreAsNewAsync(string volume, string snapshot, string newVolume, CancellationToken ct);

    /// <summary>Takes snapshots at the same instant as other nodes.</summary>
    Task<IReadOnlyList<VolumeSnapshot>> TakeAsync(IReadOnlyList<SnapshotKey> group, ISharedPause shared, CancellationToken ct);

    /// <summary>Creates volumes with new ids, the files that others have at one instant, and these labels on top of the others'.</summary>
    Task CloneAsync(IReadOnlyList<(string Volume, string NewVolume)> group, Labels labels, ISharedPause shared, CancellationToken ct);

    /// <summary>Writes a tar archive of a snapshot, or of the volume at one moment if none is named.</summary>
    Task SaveAsync(string volume, string? snapshot, Stream archive, CancellationToken ct);

    /// <summary>Gives a new or empty volume the content of a tar archive, which may be gzipped.</summary>
    Task LoadAsync(string volume, Stream archive, CancellationToken ct);

    /// <summary>Creates a hidden directory for the files of a backup, which need about this much space. For a path, no volume is named.</summary>
    Task<IVolumeStage> StageAsync(string volume, long sizeBytes, CancellationToken ct);

    /// <summary>Gives an unused volume the files of a stage, completely or not at all.</summary>
    /// <param name="keepAs">The snapshot that keeps the files of the existing volume. Null if there must be none.</param>
    /// <param name="origin">Has the identity and the labels for a volume that is created.</param>
    Task CommitAsync(string stage, string volume, string? keepAs, BackupTags origin, CancellationToken ct);

    /// <summary>Makes new containers with the volume wait, until the result is disposed.</summary>
    IDisposable Close(string volume);

    /// <summary>Whether a container runs with the volume, or is being created with it.</summary>
    Task<bool> IsInUseAsync(string volume, CancellationToken ct);

    /// <summary>Whether the volume shares its blocks with its snapshots.</summary>
    bool IsPrepared(string volume);

    /// <summary>Says why a volume has no consistent snapshot, and what helps.</summary>
    string DescribeBusy(string volume);

    /// <summary>Works on the files of a volume, or on a temporary tree of a snapshot. No path leads outside.</summary>
    Task UseAsync(string volume, string? snapshot, Func<IContainerFiles, Task> work, CancellationToken ct);

    /// <summary>Checks snapshots against their checksums. Damage is a result, not a failure.</summary>
    Task<IReadOnlyList<SnapshotVerdict>> VerifyAsync(VolumeVerification request, CancellationToken ct);

    /// <summary>Fails if a snapshot's files at or below a path do not match their checksums.</summary>
    Task RequireSoundAsync(string volume, string snapshot, string path, CancellationToken ct);

    /// <summary>Gives a damaged snapshot the checksums of what is left of it, so that it can be restored.</summary>
    Task<SnapshotVerdict> AcceptDamageAsync(string volume, string snapshot, CancellationToken ct);

    /// <summary>Writes a snapshot for a node that has the snapshots with the given ids.</summary>
    Task SendAsync(string volume, string snapshot, IReadOnlyList<string> bases, Stream output, CancellationToken ct);
}

/// <summary>Reads what <see cref="IVolumeFiles.SendAsync"/> writes on another node.</summary>
public interface ISnapshotSource
{
    /// <exception cref="RuntimeException">The node is not reached, refuses, or breaks off.</exception>
    Task ReadAsync(
        NodeId from, string volume, string snapshot, IReadOnlyList<string> bases, Stream output, CancellationToken ct);
}
