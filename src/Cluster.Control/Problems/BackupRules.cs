using Cluster.Control.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds bind mounts and anonymous volumes that the scheduled backups could save, and do not.</summary>
internal static class BackupRules
{
    /// <summary>Nodes report a new volume, and their version after an upgrade, a moment late.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    public static Symptom? FindOmissions(Situation situation)
    {
        StoreView view = situation.View;
        if (!PathClaims.AreKept(view) || BackupLabels.FindScheduledJob(view.Services) is not { } job)
        {
            return null;
        }

        HashSet<string> withTaskData =
        [
            .. view
                .Nodes.SelectMany(static node => node.Description.Inventory.TaskData)
                .Select(static data => data.Service),
        ];
        ServiceRecord[] candidates =
        [
            .. view
                .Services.Where(service =>
                    withTaskData.Contains(service.Spec.Name)
                    || service.Spec.Container.Mounts.Any(MountData.MayBeDataPath)
                )
                .Where(service => Clones.CloneGuard.CloneOf(view, service.Spec.Labels) is null),
        ];
        if (candidates.Length == 0)
        {
            return null;
        }

        Omission[] omissions =
        [
            .. BackupScope
                .Of(job.Spec)
                .FindOmissions(view.DataOf(candidates))
                .Where(static one => one.Place.Kind is PlaceKind.Path or PlaceKind.Anonymous),
        ];
        if (omissions.Length == 0)
        {
            return null;
        }

        string others = omissions.Length > 1 ? $"; and {omissions.Length - 1} more" : "";
        return Symptom
            .Of(ProblemKinds.BackupIncomplete, job)
            .Says("the backup of the cluster leaves out data", omissions[0] + others, "cluster backup status") with
        {
            Grace = Grace,
        };
    }
}
