namespace Cluster.Agent.Runtime;

/// <summary>
/// The container runtime, with the operations that only standalone containers need. The cluster's agent does not use
/// them.
/// </summary>
public interface ILocalRuntime : IContainerRuntime
{
    /// <summary>
    /// Freezes all processes of the container until it is resumed or stopped. Does nothing if it is already paused.
    /// </summary>
    Task PauseAsync(TaskId taskId, CancellationToken ct);

    /// <summary>Does nothing if the container is not paused.</summary>
    Task ResumeAsync(TaskId taskId, CancellationToken ct);

    /// <summary>Changes the limits of a running container.</summary>
    Task LimitAsync(TaskId taskId, ResourceRequirements resources, CancellationToken ct);

    /// <summary>Returns the ports that an image exposes, such as <c>80/tcp</c>.</summary>
    Task<ValueList<string>> ReadPortsAsync(string image, CancellationToken ct);

    /// <summary>Returns the command that a container runs: from its spec, or else from its image.</summary>
    Task<ValueList<string>> ReadProcessAsync(ContainerSpec container, CancellationToken ct);

    /// <summary>
    /// Returns the container's mounts that other containers can share: host directories and volumes, including
    /// anonymous ones.
    /// </summary>
    Task<ValueList<Mount>> ReadMountsAsync(ContainerPlan plan, CancellationToken ct);

    /// <summary>Names each of the container's anonymous volumes, so that it can outlive the container.</summary>
    /// <returns>The volumes that had no name until now.</returns>
    Task<ValueList<Mount>> NameVolumesAsync(ContainerPlan plan, CancellationToken ct);

    /// <summary>
    /// Like <see cref="NameVolumesAsync"/>, for a container that is about to be removed. Needs no plan.
    /// </summary>
    Task KeepVolumesAsync(TaskId taskId, CancellationToken ct);

    /// <summary>Updates a running container with its current addresses and name servers.</summary>
    Task RefreshNetworkAsync(ContainerPlan plan, CancellationToken ct);

    /// <summary>
    /// Opens the files of a container that was or will be prepared. A stopped container must not be started while they
    /// are open.
    /// </summary>
    Task<IContainerFiles> OpenFilesAsync(ContainerPlan plan, CancellationToken ct);

    /// <summary>Returns the size of a container's files. A container that never ran has none.</summary>
    Task<ContainerSize> MeasureFilesAsync(TaskId taskId, CancellationToken ct);

    /// <summary>Returns the container's changes to its image's files, sorted by path.</summary>
    Task<IReadOnlyList<FileChange>> CompareFilesAsync(ContainerPlan plan, CancellationToken ct);
}

/// <summary>The size of a container's files, excluding volumes.</summary>
/// <param name="WrittenBytes">The size of the files that the container wrote.</param>
/// <param name="ImageBytes">The size of its image, which is shared.</param>
public readonly record struct ContainerSize(long WrittenBytes, long ImageBytes);

/// <summary>A change that a container has made to its image's files.</summary>
public sealed record FileChange(string Path, FileChangeKind Kind);

public enum FileChangeKind { Changed, Added, Removed }

/// <summary>
/// Gives access to a container's files, including volumes, as its own processes see them, until disposed. Paths are
/// resolved inside the container: no symbolic link can escape it.
/// </summary>
public interface IContainerFiles : IDisposable
{
    /// <summary>
    /// The container is running and has its files mounted itself, so it may be stopped and started meanwhile.
    /// </summary>
    bool IsRunning { get; }

    /// <summary>Describes the file at the path, without following a final link. Null if there is none.</summary>
    ContainerFileInfo? Find(string path);

    /// <summary>
    /// Writes a tar archive of the path, recursively. Entry names begin with the path's last component.
    /// </summary>
    Task ReadAsync(string path, Stream archive, CancellationToken ct);

    /// <summary>Writes an archive (tar) of the whole file system, without the contents of mounts.</summary>
    /// <param name="mounts">The targets of the container's mounts.</param>
    /// <param name="archive">Gets the archive.</param>
    /// <param name="ct">Gives up.</param>
    Task ExportAsync(IEnumerable<string> mounts, Stream archive, CancellationToken ct);

    /// <summary>
    /// Extracts a tar archive, optionally gzipped, into an existing directory. A directory never replaces a
    /// non-directory, nor the reverse.
    /// </summary>
    Task WriteAsync(string directory, Stream archive, CancellationToken ct);
}

/// <param name="Mode">The mode including the file type, as in stat(2).</param>
/// <param name="LinkTarget">The target of a symbolic link in the container. Empty for other files.</param>
public sealed record ContainerFileInfo(string Name, long SizeBytes, uint Mode, DateTimeOffset ModifiedAt, string LinkTarget);
