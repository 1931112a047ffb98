using Cluster.Agent.Runtime;

namespace Cluster.Agent.Volumes;

/// <summary>
/// The files in this node's volumes and snapshots, for users and other nodes. Failures are
/// <see cref="RuntimeException"/>s.
/// </summary>
public interface IVolumeFiles : IVolumeSnapshots
{
    /// <summary>
    /// Whether a snapshot belongs to a replication or move that the managers direct, so that only they may remove it.
    /// </summary>
    bool IsManaged(string volume, string snapshot);

    /// <summary>Creates a new volume with the content of a snapshot.</summary>
    Task RestoreAsNewAsync(string volume, string snapshot, string newVolume, CancellationToken ct);

    /// <summary>Writes a tar archive of a snapshot, or of the volume at one moment if none is named.</summary>
    Task SaveAsync(string volume, string? snapshot, Stream archive, CancellationToken ct);

    /// <summary>Gives a new or empty volume the content of a tar archive, which may be gzipped.</summary>
    Task LoadAsync(string volume, Stream archive, CancellationToken ct);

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
