using Cluster.Agent.Runtime;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>The volumes of this node.</summary>
public interface IVolumeStore
{
    /// <param name="withSize">Also measures each volume, which visits every file.</param>
    /// <param name="ct">Cancels the operation.</param>
    Task<IReadOnlyList<VolumeInfo>> ListAsync(bool withSize, CancellationToken ct);

    /// <summary>Creates an empty volume, unless it exists.</summary>
    /// <exception cref="RuntimeException">The name is invalid, or the volume exists with different
    /// settings.</exception>
    Task CreateAsync(string name, VolumeSettings settings, CancellationToken ct);

    /// <exception cref="RuntimeException">The volume does not exist, or a container uses it.</exception>
    Task RemoveAsync(string name, CancellationToken ct);

    /// <summary>Removes all unused volumes, and returns their names.</summary>
    /// <param name="isMeant">Selects volumes by their name and labels; the others are kept.</param>
    /// <param name="ct">Cancels the operation.</param>
    Task<IReadOnlyList<string>> PruneAsync(Func<string, Labels, bool> isMeant, CancellationToken ct);
}

/// <param name="Name">The name that mounts use.</param>
/// <param name="Path">The volume's path on this node.</param>
/// <param name="CreatedAt">When the volume was created.</param>
/// <param name="Containers">The ids of the containers that use it.</param>
/// <param name="SizeBytes">The size of its files. Null if it was not requested.</param>
public sealed record VolumeInfo(string Name, string Path, DateTimeOffset CreatedAt, IReadOnlyList<string> Containers, long? SizeBytes)
{
    public VolumeSettings Settings { get; init; } = VolumeSettings.None;

    /// <summary>None for an anonymous volume, or if it cannot be read.</summary>
    public VolumeIdentity Identity { get; init; }
}

/// <summary>The settings that a volume was created with. Only its labels can change.</summary>
/// <param name="Labels">Labels for filtering.</param>
/// <param name="Storage">The storage that is mounted for the volume. Null means a directory on the node.</param>
public sealed record VolumeSettings(Labels Labels, VolumeStorage? Storage)
{
    public static readonly VolumeSettings None = new(Labels.Empty, null);
}
