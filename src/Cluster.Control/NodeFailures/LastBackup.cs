using Cluster.Model.Backups;

namespace Cluster.Control.NodeFailures;

/// <summary>Finds the last backup of a volume in the history of the scheduled jobs. No repository is opened.</summary>
internal static class LastBackup
{
    /// <summary>Returns when the last successful run began that is known to have saved the volume, or null.</summary>
    public static ClusterTime? Find(StoreView view, NodeId node, string volume) =>
        view.LastingServices()
            .Max(job =>
                job.Job?.LastSuccess() is { } run && HasSaved(view, job, run, node, volume)
                    ? run.StartedAt
                    : (ClusterTime?)null
            );

    private static bool HasSaved(StoreView view, ServiceRecord job, JobRun run, NodeId node, string volume)
    {
        // A repository in a directory is on the volume's own node.
        bool isLocal = job.Spec.Labels.Get(BackupLabels.Address) is ['/', ..];
        if (isLocal || BackupJob.Of(job.Spec.Labels) is not { } backup)
        {
            return false;
        }

        IEnumerable<VolumeClaim> claims = view.VolumeClaimsOf(node, volume);
        if (backup.Kind == BackupJob.OfCluster)
        {
            // It leaves out clones, and volumes that no service mounts.
            return claims.Any(claim =>
                claim.Since <= run.StartedAt
                && view.FindServiceByName(claim.Key.Service) is { } user
                && !view.IsOfClone(user)
            );
        }

        // Other nodes may have other volumes of this name. The job's own claim shows which one it reads.
        return claims.Any(claim => claim.Key.Service == job.Spec.Name);
    }
}
