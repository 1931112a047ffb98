namespace Cluster.Model.Volumes;

/// <summary>What a job backs up, according to its labels.</summary>
/// <param name="Kind"><see cref="OfVolume"/> or <see cref="OfCluster"/>.</param>
/// <param name="Volume">The volume's name. Empty for a cluster backup.</param>
public sealed record BackupJob(string Kind, string Volume)
{
    public const string OfVolume = "volume";
    public const string OfCluster = "cluster";

    /// <summary>The label of the job that backs up the whole cluster.</summary>
    public const string ClusterLabel = "cluster.backup.cluster";

    /// <summary>Returns null if the service is not a backup job.</summary>
    public static BackupJob? Of(Labels labels)
    {
        if (labels.Get(ClusterLabel) is not null)
        {
            return new(OfCluster, "");
        }

        return labels.Get(VolumeSnapshotNames.BackupLabel) is { } volume ? new(OfVolume, volume) : null;
    }
}
