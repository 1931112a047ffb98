using Cluster.Api.V1;

namespace Cluster.Cli.Stacks.Snapshots;

/// <summary>Tells the user what a rollback with data would do.</summary>
internal static class DataRollbackPlan
{
    public static IEnumerable<string> Describe(
        RollbackStackDataResponse plan,
        RevisionList history,
        RollbackVolumes volumes,
        TimeProvider time
    )
    {
        Stack stack = plan.Stack;
        StackSnapshot target = stack.DataRollback.Target;
        yield return $"would stop stack {stack.Name}, and roll it back from revision {stack.Revision.Number} to revision {target.Revision}";
        if (stack.Release is { RestoresData: true } && target.Revision == stack.Revision.Number - 1)
        {
            yield return "  this undoes the last rollback with data";
        }

        var releases = history.Revisions.ToDictionary(static one => one.Key.Number, static one => one.Release);
        if (releases.GetValueOrDefault(target.Revision) is { State: not Model.Objects.ReleaseState.Succeeded })
        {
            yield return $"  revision {target.Revision} never succeeded, so its migrations run again";
        }

        int[] others =
        [
            .. stack.Snapshots.Select(static one => one.Revision).Where(releases.ContainsKey).Except([target.Revision]),
        ];
        if (others.Length > 0)
        {
            yield return $"  other revisions with data, for --to: {string.Join(", ", others)}";
        }

        foreach (StackChange change in plan.Changes)
        {
            yield return StackDeployCommand.DescribePlan(change);
        }

        foreach (StackVolume volume in volumes.All)
        {
            Model.Time.ClusterTime takenAt = new(volume.Find(target.Name)!.TakenAtTicks);
            yield return $"would restore {volume} from snapshot {target.Name}";
            yield return $"  its writes since {HumanText.Rfc3339(takenAt)} ({HumanText.Ago(takenAt, time)}) are set aside in another snapshot";
        }

        foreach (StackVolume volume in volumes.Unchanged)
        {
            yield return $"not rolled back: {volume} is not in the snapshot";
        }

        foreach (SkippedMount mount in volumes.Skipped)
        {
            yield return $"not rolled back: {mount}";
        }
    }
}
