namespace Cluster.Model.Volumes;

/// <summary>Data that a node reports. A node has at most one entry for each name and id.</summary>
/// <param name="Identity">For a replica, that of <see cref="Snapshot"/>.</param>
public sealed record HeldVolume(string Name, VolumeIdentity Identity, HeldVolumeKind Kind = HeldVolumeKind.Live)
{
    /// <summary>The node's newest consistent replication snapshot of this id, or empty.</summary>
    public string Snapshot { get; init; } = "";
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
}
