using Cluster.Containers.Devices;
using Cluster.Containers.Images;

namespace Cluster.Containers.Spec;

/// <summary>All inputs for a container's OCI spec. Everything that needs I/O has already been looked up.</summary>
internal sealed record OciSpecInput
{
    public required ContainerPlan Plan { get; init; }

    public required ImageConfig Image { get; init; }

    public required ResolvedUser User { get; init; }

    public required HostFacts Host { get; init; }

    public required string CgroupsPath { get; init; }

    /// <summary>
    /// The service's bind, volume and tmpfs mounts, and the files mounted over /etc/hosts and the like.
    /// </summary>
    public required IReadOnlyList<OciMount> Mounts { get; init; }

    /// <summary>Null runs the container unconfined.</summary>
    public string? AppArmorProfile { get; init; }

    public DeviceEdits Devices { get; init; } = DeviceEdits.None;

    /// <summary>The pid of another container's process, whose PID namespace this container joins.</summary>
    public uint? Neighbour { get; init; }

    public OciBlockIo? DeviceRates { get; init; }
}

/// <summary>A user's numeric ids, as resolved in the image.</summary>
internal sealed record ResolvedUser(uint Uid, uint Gid, IReadOnlyList<uint> AdditionalGids)
{
    public static readonly ResolvedUser Root = new(0, 0, []);

    public bool Equals(ResolvedUser? other) =>
        other is not null && Uid == other.Uid && Gid == other.Gid && AdditionalGids.SequenceEqual(other.AdditionalGids);

    public override int GetHashCode() => HashCode.Combine(Uid, Gid, AdditionalGids.Count);
}
