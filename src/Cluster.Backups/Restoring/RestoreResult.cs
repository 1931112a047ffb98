using Cluster.Model.Time;

namespace Cluster.Backups.Restoring;

/// <summary>What a restore has found and planned so far.</summary>
internal sealed class RestoreResult
{
    /// <summary>Empty for a backup file.</summary>
    public string BackupId { get; set; } = "";

    public string ClusterId { get; set; } = "";

    public ClusterTime TakenAt { get; set; }

    /// <summary>Null if only the state is restored.</summary>
    public RestorePlan? Plan { get; set; }

    public IReadOnlyList<RestoredVolume> Volumes { get; set; } = [];

    public IReadOnlyList<ConstraintChange> Constraints { get; set; } = [];

    /// <summary>After the restore, a sentence for each service that lacks data.</summary>
    public IReadOnlyList<string> Gaps { get; set; } = [];
}

/// <summary>Data of the backup, with its new place.</summary>
/// <param name="SizeBytes">Null if the backup has not recorded it.</param>
/// <param name="EarlierAt">None, or the time of the earlier backup from which the data comes.</param>
internal sealed record RestoredVolume(VolumePlacement Placement, long? SizeBytes, ClusterTime EarlierAt);

/// <summary>The placement constraints of a service, which name the new nodes after the restore.</summary>
internal sealed record ConstraintChange(string Service, IReadOnlyList<string> Before, IReadOnlyList<string> After);
