using Cluster.Control.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds data that the scheduled backups could save and do not, and stacks that a drill could not restore.</summary>
internal static class BackupRules
{
    /// <summary>Nodes report a new volume, and their version after an upgrade, a moment late.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    /// <summary>A drill's job is in no stack, so the teams and receivers of these stacks would not hear of it.</summary>
    public static IEnumerable<Symptom> FindUnrestorableStacks(Situation situation)
    {
        foreach (ServiceRecord drill in BackupLabels.FindDrills(situation.View.Services))
        {
            if (DrillResult.Of(drill, DrillResult.LastRunOf(drill)) is not { } result)
            {
                continue;
            }

            foreach ((string name, string error) in result.StackErrors.Items)
            {
                if (situation.View.FindStackByName(name) is not { Removing: false } stack)
                {
                    continue;
                }

                ProblemSubject subject = new(ProblemSubject.Stack, stack.Id.ToString(), name);
                yield return Symptom
                    .Of(ProblemKinds.DrillFailed, subject, name)
                    .Critical()
                    .Says($"a restore drill could not restore stack {name}", error, "cluster backup status") with
                {
                    Causes = [Situation.IdOf(ProblemKinds.DrillFailed, drill.Id)],
                };
            }
        }
    }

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
