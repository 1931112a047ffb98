using Cluster.Model.Specs;
using Cluster.Model.Time;

namespace Cluster.Model.Backups;

/// <summary>
/// An unfinished restore from a backup repository. It is part of the restored state from its first moment, so that no
/// task can start before its data is there, and an interrupted restore can resume. Stored from
/// <see cref="FeatureLevels.Third"/> on.
/// </summary>
/// <param name="Backup">The id of the backup.</param>
public sealed record PendingRestore(string Backup)
{
    /// <summary>Marks a key of <see cref="Successors"/> as a name.</summary>
    public const string NamePrefix = "name:";

    /// <summary>When the run that made the backup completed. None if it failed.</summary>
    public ClusterTime CompletedAt { get; init; }

    /// <summary>Whether the volumes are back, so that only backup jobs still wait.</summary>
    public bool HasData { get; init; }

    /// <summary>The name of the node that replaces each old node, by the old node's id, and by its name if no new node has that.</summary>
    public Labels Successors { get; init; } = Labels.Empty;

    /// <summary>The name of the node on which each volume was restored, by the id of its restic snapshot.</summary>
    public Labels Volumes { get; init; } = Labels.Empty;
}
