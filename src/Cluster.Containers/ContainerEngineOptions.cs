namespace Cluster.Containers;

/// <summary>
/// The settings of this node's container engine. The paths must be absolute, and must not be shared with another node.
/// </summary>
public sealed record ContainerEngineOptions
{
    /// <summary>
    /// The directory for data that survives a reboot: images, container metadata, logs and volumes. For example
    /// <c>/var/lib/cluster</c>.
    /// </summary>
    public required string StateDirectory { get; init; }

    /// <summary>
    /// The directory for data that need not survive a reboot: sockets, runtime state, and the secrets and configs
    /// mounted into containers. For example <c>/run/cluster</c>.
    /// </summary>
    public required string RunDirectory { get; init; }

    /// <summary>The containerd namespace. Nodes that share one containerd each need their own.</summary>
    public string Namespace { get; init; } = "cluster";

    /// <summary>
    /// The socket of an existing containerd, which is not managed. If null, a containerd is started and supervised.
    /// </summary>
    public string? ExternalSocket { get; init; }

    /// <summary>The name or path of the containerd program.</summary>
    public string ContainerdBinary { get; init; } = "containerd";

    /// <summary>
    /// The program that keeps container logs within their limits while this process is down. It must run
    /// <see cref="Logs.StandbyCollector"/> when its arguments ask for that. Null if there is none.
    /// </summary>
    public string? StandbyProgram { get; init; }

    /// <summary>
    /// The number of containers created or started concurrently; more adds latency, not throughput. 0 means twice the
    /// number of processors.
    /// </summary>
    public int ParallelStarts { get; init; }

    /// <summary>
    /// When less than this percentage of the disk is free, unused images are deleted, except those loaded from
    /// archives. 0 disables this.
    /// </summary>
    public int FreeDiskPercent { get; init; }

    /// <summary>Images unused for this long are deleted regardless of free space. Null means never.</summary>
    public TimeSpan? LongestUnusedImage { get; init; }
}
