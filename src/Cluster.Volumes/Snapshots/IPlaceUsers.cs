namespace Cluster.Volumes.Snapshots;

/// <summary>Finds the running containers that use data. Each is named by its freezer file.</summary>
internal interface IPlaceUsers
{
    /// <summary>Returns the containers that can change each place.</summary>
    /// <param name="places">The directory names of volumes, and absolute paths without links.</param>
    /// <param name="ct">Cancels the operation.</param>
    Task<IReadOnlyList<IReadOnlyList<string>>> FindAsync(IReadOnlyList<string> places, CancellationToken ct);

    /// <summary>Whether a running container has mounted the path, or something below it.</summary>
    Task<bool> IsMountedAsync(string path, CancellationToken ct);

    /// <summary>Returns the bind sources whose running containers write to something that is no longer there.</summary>
    Task<IReadOnlyList<string>> FindReplacedAsync(IReadOnlyList<string> sources, CancellationToken ct);
}
