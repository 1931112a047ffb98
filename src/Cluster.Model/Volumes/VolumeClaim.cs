namespace Cluster.Model.Volumes;

/// <summary>
/// Records which node has the volume data of a service's slot: the node where the slot's task last ran with the volume.
/// The slot's next task is scheduled there, or waits for that node. Like the volume, the record outlives its service,
/// so a service recreated under the same name finds its data.
/// </summary>
/// <param name="NodeId">The node, even if it was removed, because its machine may rejoin. None if the user has
/// abandoned the data, so that tasks do not wait.</param>
/// <param name="Since">The time at which the slot first ran with the volume there, or at which the data was
/// abandoned.</param>
/// <param name="FormerNode">The node's name if it was removed. Otherwise the name of the node that had the data before
/// and may still have the volume, or empty if there is none.</param>
public sealed record VolumeClaim(VolumeClaimKey Key, NodeId NodeId, ClusterTime Since, string FormerNode = "")
{
    /// <summary>The data's id, and the newest generation that its node has reported. None until the node has done so.</summary>
    public VolumeIdentity Identity { get; init; }

    /// <summary>
    /// Set by an adoption. The next task raises the data's generation to this, so that the adopted data is newer than any
    /// copy of what it replaces. Stored from <see cref="FeatureLevels.Third"/> on.
    /// </summary>
    public long PendingGeneration { get; init; }

    /// <summary>A path has no generations. Once it is adopted, files at that path on other nodes count as older copies.</summary>
    public bool IsAdoptedPath => Key.IsPath && PendingGeneration > 0;

    /// <summary>Whether the cluster was recovered from an older state, so that the data may be elsewhere by now.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>
    /// The name of the node that should have the data and does not, or empty. It follows the nodes' reports with a delay,
    /// and serves only events, metrics and problems. Stored from <see cref="FeatureLevels.Third"/> on.
    /// </summary>
    public string MissingOn { get; init; } = "";
}

/// <param name="Service">The service's name.</param>
/// <param name="Volume">The volume's name on the node. From <see cref="FeatureLevels.Fourth"/> on also the source of a bind mount.</param>
public readonly record struct VolumeClaimKey(string Service, int Slot, string Volume) : IComparable<VolumeClaimKey>
{
    public bool IsPath => HostPaths.IsPath(Volume);

    public int CompareTo(VolumeClaimKey other)
    {
        int order = string.CompareOrdinal(Service, other.Service);
        if (order == 0) order = Slot.CompareTo(other.Slot);
        return order == 0 ? string.CompareOrdinal(Volume, other.Volume) : order;
    }
}
