using Cluster.Control.Api;
using Cluster.Control.Exposure;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.StackSnapshots;
using Cluster.Model.Time;

namespace Cluster.Manager.StackOperations;

/// <summary>Tells the user what a rollback with data would do.</summary>
internal static class DataRollbackPlan
{
    public static IEnumerable<string> Describe(
        StackDeployment plan,
        IEnumerable<Revision> history,
        RollbackVolumes volumes,
        TimeProvider time
    )
    {
        StackRecord stack = plan.Stack;
        StackSnapshot target = stack.DataRollback!.Target;
        yield return $"would stop stack {stack.Name}, and roll it back from revision {stack.Revision.Number} to revision {target.Revision}";
        if (stack.Release is { RestoresData: true } && target.Revision == stack.Revision.Number - 1)
        {
            yield return "  this undoes the last rollback with data";
        }

        var releases = history.ToDictionary(static one => one.Key.Number, static one => one.Release);
        if (releases.GetValueOrDefault(target.Revision) is { State: not ReleaseState.Succeeded })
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
            string verb = change.Action switch
            {
                StackAction.Created => "create",
                StackAction.Updated => "update",
                _ => "remove",
            };
            yield return $"would {verb} {change.Member.ToString().ToLowerInvariant()} {change.Name}";
        }

        foreach (StackVolume volume in volumes.All)
        {
            DateTimeOffset takenAt = new ClusterTime(volume.Find(target.Name)!.TakenAtTicks).ToUtc();
            string age = GoDuration.Format(TimeSpan.FromSeconds((long)(time.GetUtcNow() - takenAt).TotalSeconds));
            yield return $"would restore {volume} from snapshot {target.Name}";
            yield return $"  its writes since {takenAt:s}Z ({age} ago) are set aside in another snapshot";
        }

        foreach (StackVolume volume in volumes.Unchanged)
        {
            yield return $"not rolled back: {volume} is not in the snapshot";
        }

        foreach (string mount in volumes.Skipped)
        {
            yield return $"not rolled back: {mount}";
        }

        foreach (string warning in WarningsOf(plan))
        {
            yield return warning;
        }
    }

    /// <summary>Returns the lines about what may lock the services out of their data, and about what opens.</summary>
    public static IEnumerable<string> WarningsOf(StackDeployment plan) =>
        plan.Notes.Select(static secret => $"not rolled back: {secret}").Concat(Opening.OfRollback(plan.Openings));
}
