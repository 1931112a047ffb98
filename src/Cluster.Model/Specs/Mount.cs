using Cluster.Model.Volumes;

namespace Cluster.Model.Specs;

/// <summary>A mount in a container: a bind mount, a local or cluster volume, a tmpfs or an image's files.</summary>
public sealed record Mount
{
    public required MountType Type { get; init; }

    /// <summary>Host path (bind), volume name (empty: an anonymous volume of the task) or image. Empty for tmpfs.</summary>
    public string Source { get; init; } = "";

    /// <summary>Absolute path in the container.</summary>
    public required string Target { get; init; }

    public bool ReadOnly { get; init; }

    /// <summary>Stored from <see cref="FeatureLevels.Fourth"/> on.</summary>
    public Volumes.DataUse Data { get; init; }

    /// <summary>Bind only: <c>rprivate</c> (default), <c>private</c>, <c>rshared</c>, <c>shared</c>, <c>rslave</c>, <c>slave</c>.</summary>
    public string? Propagation { get; init; }

    /// <summary>Bind only: creates a directory at the source if the path does not exist on the node.</summary>
    public bool CreatesSource { get; init; }

    /// <summary>
    /// Volume only: the volume is created externally, so tasks are scheduled only on nodes that have it, and wait until
    /// one does.
    /// </summary>
    public bool IsExternal { get; init; }

    /// <summary>Volume only: do not copy the image's files at the target into a new volume.</summary>
    public bool NoCopy { get; init; }

    /// <summary>Volume only. Null means a directory on the node.</summary>
    public VolumeStorage? Storage { get; init; }

    /// <summary>Volume only: the labels that the volume gets if a node creates it for this mount.</summary>
    public Labels VolumeLabels { get; init; } = Labels.Empty;

    /// <summary>
    /// Volume and image only: the path within the source that the container sees. Empty mounts all of it.
    /// </summary>
    public string Subpath { get; init; } = "";

    /// <summary>Returns all free-form strings of the mount.</summary>
    public IEnumerable<string> Texts() =>
    [
        Source, Target, Subpath, Storage?.Device ?? "", Storage?.Options ?? "",
        .. VolumeLabels.Items.Select(static label => label.Key + label.Value),
    ];

    /// <summary>Tmpfs only; bytes, 0 is unlimited.</summary>
    public long TmpfsSizeBytes { get; init; }

    /// <summary>Tmpfs only; permission bits, null is 1777 octal.</summary>
    public int? TmpfsMode { get; init; }

    /// <summary>Tmpfs only; further options in alphabetical order, such as <c>exec</c>, <c>uid=1</c>.</summary>
    public ValueList<string> TmpfsOptions { get; init; } = [];
}
