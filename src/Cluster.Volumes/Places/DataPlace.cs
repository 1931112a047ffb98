using Cluster.Model.Volumes;

namespace Cluster.Volumes.Places;

/// <summary>A volume or host path that exists on this node.</summary>
/// <param name="Key">As <see cref="Snapshots.IPlaceUsers"/> takes it.</param>
/// <param name="Root">Its directory or file.</param>
internal sealed record DataPlace(string Key, HostPath Root)
{
    public VolumeIdentity Identity { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    public bool IsHostPath => Path.IsPathRooted(Key);
}
