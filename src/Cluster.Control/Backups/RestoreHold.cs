using Cluster.Model.Backups;

namespace Cluster.Control.Backups;

/// <summary>
/// Keeps tasks pending during a restore from a backup repository. Claims alone would not: global services have none,
/// and a backup job could save half a cluster and expire the backups that are being restored.
/// </summary>
internal static class RestoreHold
{
    public const string Remedy = "'cluster backup restore --from REPOSITORY' resumes an interrupted restore";

    /// <summary>Returns why the service's tasks get no node now, or null if they may.</summary>
    public static string? FindReason(StoreView view, ServiceRecord service)
    {
        if (view.Cluster?.Spec.Restore is not { } restore)
        {
            return null;
        }

        // Temporary jobs are what restores the volumes.
        bool mayRestore = BackupLabels.IsTemporary(service.Spec) && service.Spec.Container.OneOff is null;
        bool needsData = !restore.HasData && !mayRestore;
        bool usesRepository = BackupLabels.IsBackup(service.Spec) || BackupLabels.DrillOf(service.Spec) is not null;
        return needsData || usesRepository ? $"the restore of backup {restore.Backup} is not complete" : null;
    }

    /// <summary>Whether a change of the cluster record may hold or release tasks.</summary>
    public static bool IsChangedBy(Change change)
    {
        PendingRestore? before = (change.Before as ClusterRecord)?.Spec.Restore;
        PendingRestore? after = (change.After as ClusterRecord)?.Spec.Restore;
        return before?.HasData != after?.HasData;
    }
}
