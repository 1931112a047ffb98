using Cluster.Model.Backups;

namespace Cluster.Control.Protection;

/// <summary>Finds what is missing before backups can be relied on. Backups and drills that begin to fail are problems instead.</summary>
internal static class BackupGaps
{
    private const string RepositoryCommand = "cluster backup schedule --to REPOSITORY";

    public static IEnumerable<Gap> Find(StoreView view, DataInventory data)
    {
        if (BackupLabels.FindScheduledJob(view.Services) is not { } job)
        {
            return [Gap.OfCluster(GapKind.NoBackupSchedule, RepositoryCommand)];
        }

        return [.. FindOfJob(view, job), .. FindOmissions(view, BackupScope.Of(job.Spec), data), .. FindOfDrills(view)];
    }

    private static IEnumerable<Gap> FindOfJob(StoreView view, ServiceRecord job)
    {
        if (job.Spec.Schedule is null)
        {
            yield return Gap.OfCluster(GapKind.NoBackupSchedule, "cluster backup schedule --schedule @daily");
        }

        if (job.Job?.LastSuccess() is null)
        {
            yield return Gap.OfCluster(GapKind.NoBackup, "cluster backup run");
        }

        if (BackupScope.Of(job.Spec).Directory is { } directory && !IsShared(view, directory))
        {
            yield return new Gap(GapKind.LocalRepository, $"repository {directory}", RepositoryCommand);
        }
    }

    /// <summary>Nodes do not recognise every shared file system, but <c>backup schedule</c> refuses a directory that differs between them.</summary>
    private static bool IsShared(StoreView view, string directory)
    {
        HostPath[] found =
        [
            .. view.Nodes.Select(node => node.Description.Inventory.FindPath(directory)).OfType<HostPath>(),
        ];
        return found.Any(static path => path.IsRemote)
            || found.Count(static path => path.State == HostPathState.Filled) > 1;
    }

    /// <summary>
    /// Of the other omissions, <see cref="DataGaps"/> has those that no later task gets. Shares and CSI volumes are backed up
    /// where they are stored, which the cluster cannot see.
    /// </summary>
    private static IEnumerable<Gap> FindOmissions(StoreView view, BackupScope scope, DataInventory data)
    {
        IEnumerable<Gap> gaps =
            from omission in scope.FindOmissions(data)
            where omission.Place.Kind == PlaceKind.Path
            let service = view.FindServiceByName(omission.User.Service)!
            let fix = FixOf(scope, data.NodeOf(omission.Place))
            select DataGaps.OfMount(GapKind.NotBackedUp, view, service, omission.User.Target, fix);
        return gaps.Distinct();
    }

    private static string FixOf(BackupScope scope, NodeRecord? node)
    {
        if (!scope.HasAllData)
        {
            return "cluster backup schedule";
        }

        // Otherwise the data overlaps the repository's directory.
        return node is { Description.FeatureLevel: < FeatureLevels.Fourth }
            ? "cluster upgrade ssh://HOST"
            : RepositoryCommand;
    }

    private static IEnumerable<Gap> FindOfDrills(StoreView view)
    {
        ServiceRecord[] drills = [.. BackupLabels.FindDrills(view.Services)];
        if (!BackupLabels.HasScheduledDrill(drills))
        {
            yield return Gap.OfCluster(GapKind.NoDrillSchedule, "cluster backup verify --schedule @weekly");
        }

        if (!drills.Any(static drill => drill.Job?.LastSuccess() is not null))
        {
            string name = drills is [var first, ..] ? $" --name {BackupLabels.DrillOf(first.Spec)}" : "";
            yield return Gap.OfCluster(GapKind.NoPassedDrill, $"cluster backup verify{name}");
        }
    }
}
