namespace Cluster.Model.Volumes;

/// <summary>Data that a node reports. A node has at most one entry for each name and id.</summary>
/// <param name="Identity">For a replica, that of its newest consistent snapshot. None if the node does not know it.</param>
public sealed record HeldVolume(string Name, VolumeIdentity Identity, HeldVolumeKind Kind = HeldVolumeKind.Live)
{
    /// <summary>
    /// How the name of the node's newest consistent replication snapshot of this id begins (<c>copy-RECORD-</c>), or
    /// empty if there is none. The rest is left out, because it changes in every round.
    /// </summary>
    public string Snapshot { get; init; } = "";

    /// <summary>
    /// Whether a move or failover has made the volume, and no container has used it yet. If that step failed, the primary
    /// went on writing in the same generation.
    /// </summary>
    public bool IsUnused { get; init; }

    /// <summary>Whether a task that mounts this name gets it, and not a new volume.</summary>
    public bool IsMountable => Kind is HeldVolumeKind.Live or HeldVolumeKind.Share;
}

/// <summary>The numbers are stored and sent.</summary>
public enum HeldVolumeKind
{
    /// <summary>The volume itself.</summary>
    Live = 0,

    /// <summary>Only replication snapshots.</summary>
    Replica = 1,

    /// <summary>A user has removed the volume from the node. Data that is merely gone has no entry.</summary>
    Removed = 2,

    /// <summary>A volume whose files are elsewhere (<see cref="VolumeStorage"/>). It has no identity.</summary>
    Share = 3,
}
