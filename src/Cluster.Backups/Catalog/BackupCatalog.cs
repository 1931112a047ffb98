using Cluster.Backups.Volumes;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Catalog;

/// <summary>The cluster backups in a repository: which one to restore, and which have expired. Pure.</summary>
/// <param name="snapshots">All snapshots of the repository.</param>
internal sealed class BackupCatalog(IReadOnlyList<VolumeBackup> snapshots)
{
    /// <summary>restic's host of the state, images and records. No volume can have this name.</summary>
    public const string Host = "(cluster)";

    public IReadOnlyList<VolumeBackup> Snapshots => snapshots;

    /// <summary>The oldest comes first.</summary>
    public IReadOnlyList<ClusterBackup> Backups { get; } =
    [
        .. snapshots
            .GroupBy(static snapshot => BackupTags.ValueOf(snapshot.Tags, ClusterBackup.IdTag))
            .Where(static run => run.Key is not null && run.Any(ClusterBackup.IsState))
            .Select(static run => new ClusterBackup(run.Key!, [.. run]))
            .OrderBy(static backup => backup.State.TakenAt),
    ];

    /// <summary>Returns the backup with this id, or without an id the newest complete one.</summary>
    public ClusterBackup Choose(string? id)
    {
        const string List = "'cluster backup ls --from REPOSITORY' lists them";
        if (id is not null)
        {
            return Backups.FirstOrDefault(backup => backup.Id == id)
                ?? throw new CliException($"the repository has no backup {id}: {List}");
        }

        if (Backups.Count == 0)
        {
            throw new CliException("the repository has no backup of a cluster: 'cluster backup schedule' makes them");
        }

        // The newest may be that of an empty cluster that was set up after the loss.
        if (Backups.DistinctBy(static backup => backup.ClusterId).Skip(1).Any())
        {
            throw new CliException($"the repository has backups of several clusters: choose one with --backup; {List}");
        }

        ClusterBackup newest = Backups.LastOrDefault(static backup => backup.IsComplete)
            ?? throw new CliException($"no backup in the repository is complete: choose one with --backup; {List}");
        if (FindConcurrent(newest) is not { } other)
        {
            return newest;
        }

        ClusterBackup original = other.Incarnation < newest.Incarnation ? other : newest;
        ClusterBackup restored = original == other ? newest : other;
        throw new CliException(
            $"two clusters write to the repository: the original one has made backup {original.Id}, and one that was "
                + $"restored from it, as in a rehearsal, has made {restored.Id}; choose one with --backup"
        );
    }

    /// <summary>
    /// Returns a cluster's backups, including those from before its restore. It leaves out those of another incarnation
    /// that has run beside it, as in a rehearsal.
    /// </summary>
    public IReadOnlyList<ClusterBackup> OfCluster(string clusterId, ulong incarnation)
    {
        ClusterBackup[] all = [.. Backups.Where(backup => backup.ClusterId == clusterId)];
        IEnumerable<ClusterBackup> sinceFirst = all.SkipWhile(backup => backup.Incarnation != incarnation);
        HashSet<ulong?> others = [.. sinceFirst.Select(static backup => backup.Incarnation)];
        others.Remove(incarnation);
        others.Remove(null);
        return [.. all.Where(backup => !others.Contains(backup.Incarnation) && !(backup.Incarnation > incarnation))];
    }

    /// <summary>Returns the volume's snapshot in this backup, or else its newest earlier one.</summary>
    public VolumeBackup? FindSnapshot(ClusterBackup backup, SavedVolume volume)
    {
        if (snapshots.FirstOrDefault(snapshot => snapshot.Id == volume.Snapshot) is { } own)
        {
            return own;
        }

        return snapshots
            .Where(snapshot => snapshot.IsOfVolume && snapshot.Volume == volume.Host)
            .Where(snapshot => volume.Id.Length > 0 && ClusterBackup.DataIdOf(snapshot) == volume.Id)
            .Where(snapshot => snapshot.TakenAt <= backup.Snapshots.Max(static one => one.TakenAt))
            .MaxBy(static snapshot => snapshot.TakenAt);
    }

    /// <summary>
    /// Returns the snapshots of a cluster's backups that the policy does not keep. It applies to the complete backups,
    /// and again to each volume id: so a volume that is missing, or has an empty successor, keeps its last backups.
    /// </summary>
    public IReadOnlyList<VolumeBackup> FindExpired(string clusterId, ulong incarnation, RetentionPolicy policy)
    {
        IReadOnlyList<ClusterBackup> own = OfCluster(clusterId, incarnation);
        if (own.LastOrDefault(static backup => backup.IsComplete) is not { } newest)
        {
            return [];
        }

        // The first backup after a restore cannot tell yet whether the original cluster still runs.
        bool isFirst = own.Count(backup => backup.IsComplete && backup.Incarnation == incarnation) == 1;
        if (isFirst && own.Any(backup => backup.Incarnation < incarnation))
        {
            return [];
        }

        HashSet<ClusterBackup> backups = policy.Select(own.Where(static backup => backup.IsComplete), static backup =>
            backup.State.TakenAt
        );
        backups.UnionWith(own.Where(backup => backup.State.TakenAt > newest.State.TakenAt));
        HashSet<VolumeBackup> kept = [.. backups.SelectMany(static backup => backup.Snapshots)];

        IEnumerable<VolumeBackup> ofOthers = Backups.Except(own).SelectMany(static backup => backup.Snapshots);
        VolumeBackup[] all =
        [
            .. snapshots.Where(one => one.Tags.Contains(ClusterBackup.ClusterTag + clusterId)).Except(ofOthers),
        ];
        foreach (
            IGrouping<string, VolumeBackup> volume in all.Where(static one => one.IsOfVolume)
                .GroupBy(ClusterBackup.DataIdOf)
        )
        {
            // Without an id, nothing tells a volume from its predecessor.
            kept.UnionWith(volume.Key.Length == 0 ? volume : policy.Select(volume, static one => one.TakenAt));
        }

        return [.. all.Where(snapshot => !kept.Contains(snapshot))];
    }

    /// <summary>Returns a complete backup that another incarnation has made between this one and its predecessor.</summary>
    private ClusterBackup? FindConcurrent(ClusterBackup newest)
    {
        ClusterBackup[] earlier = [.. Backups.Where(backup => backup.IsComplete && backup != newest)];
        if (newest.Incarnation is null || !earlier.Any(backup => backup.Incarnation == newest.Incarnation))
        {
            return null;
        }

        ClusterBackup last = earlier.Last(static backup => backup.Incarnation is not null);
        return last.Incarnation == newest.Incarnation ? null : last;
    }
}
