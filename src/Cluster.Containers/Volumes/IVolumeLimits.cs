using Cluster.Containers.Mounts;

namespace Cluster.Containers.Volumes;

/// <summary>Enforces the size limits of the volumes of a container that is being created. Cluster.Volumes implements it.</summary>
internal interface IVolumeLimits
{
    /// <summary>Refuses a limit that this node cannot enforce, before the volume is created here.</summary>
    /// <returns>The mount with the labels that the volume must keep.</returns>
    Task<VolumeUse> AdmitAsync(VolumeUse use, CancellationToken ct);

    /// <summary>Gives the existing volume the mount's limit, if that has one, and enforces the limit that counts.</summary>
    Task EnforceAsync(VolumeUse use, CancellationToken ct);
}
