using Cluster.Model.Volumes;

namespace Cluster.Containers.Volumes;

/// <summary>What the container of a backup job needs. Cluster.Volumes implements it.</summary>
internal interface IVolumeBackups
{
    /// <summary>Returns an archive of the image <see cref="VolumeSnapshotNames.ResticImage"/>.</summary>
    Task<Stream> PackImageAsync(CancellationToken ct);

    /// <summary>Takes a snapshot for a container that is being created, and returns the directory to mount.</summary>
    Task<string> ViewAsync(string volume, TaskId container, CancellationToken ct);
}
