namespace Cluster.Model.StackSnapshots;

/// <summary>
/// The data as a revision of a stack has left it: a snapshot of one name in each of its volumes. Stored since
/// <see cref="FeatureLevels.Third"/>.
/// </summary>
/// <param name="Revision">0 for the data from before the first deployment.</param>
public sealed record StackSnapshot(string Name, int Revision, ValueList<SnapshotVolume> Volumes)
{
    /// <summary>The maximum number of <see cref="Volumes"/>.</summary>
    public const int MaxVolumes = 200;

    /// <summary>How many a stack keeps, beside that of its last release that worked.</summary>
    public const int Kept = 3;

    /// <summary>The secrets that the stack's services used on this data. Stored since <see cref="FeatureLevels.Fourth"/>.</summary>
    public ValueList<SnapshotSecret> Secrets { get; init; } = [];
}

/// <param name="Revision">See <see cref="Objects.SecretRecord.Revision"/>. A hot reload raises it, and keeps the id.</param>
public sealed record SnapshotSecret(SecretId Id, int Revision);

/// <param name="Node">The name of the node, which a machine keeps when it joins again.</param>
/// <param name="DataId">See <see cref="Volumes.VolumeIdentity.IdText"/>.</param>
public sealed record SnapshotVolume(string Name, string Node, string DataId);
