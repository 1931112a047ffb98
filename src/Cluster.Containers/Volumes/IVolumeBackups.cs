using Cluster.Model.Volumes;

namespace Cluster.Containers.Volumes;

/// <summary>What the container of a backup job needs. Cluster.Volumes implements it.</summary>
internal interface IVolumeBackups
{
    /// <summary>Loads the image <see cref="VolumeSnapshotNames.ResticImage"/> if it is missing or outdated.</summary>
    Task EnsureImageAsync(Func<Task<bool>> existsAsync, Func<Stream, Task> loadAsync, CancellationToken ct);

    /// <summary>Takes a snapshot for a container that is being created.</summary>
    Task<SnapshotView> ViewAsync(string volume, TaskId container, CancellationToken ct);

    /// <summary>Waits while a command replaces the files of the volume.</summary>
    Task WaitUntilOpenAsync(string volume, CancellationToken ct);
}

/// <param name="Tree">The directory with the snapshot's files.</param>
/// <param name="Tags">A file with its <see cref="BackupTags"/>, one on each line.</param>
internal sealed record SnapshotView(string Tree, string Tags);
