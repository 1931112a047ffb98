using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Model.StackSnapshots;

namespace Cluster.Control.StackSnapshots;

/// <summary>
/// Decides which revisions of a stack have data. A snapshot belongs to the revision that was current when it was taken,
/// so one that follows a failed migration never passes for the data of the last release that worked.
/// </summary>
public static class SnapshotHistory
{
    /// <summary>Runs a deployment, and records the snapshot that was taken for it.</summary>
    public static Result<StackDeployment> Record(
        WorkingTransaction transaction,
        string stack,
        StackSnapshot snapshot,
        Func<Result<StackDeployment>> deploy
    )
    {
        if (SnapshotChecks.CheckNew(transaction, stack, snapshot) is { } error)
        {
            return error;
        }

        snapshot = snapshot with { Secrets = SnapshotSecrets.InUse(transaction, stack) };
        Result<StackDeployment> deployed = deploy();
        if (!deployed.IsOk || snapshot.Volumes.IsEmpty)
        {
            return deployed;
        }

        bool isUnchanged = deployed.Value.Stack.Revision.Number == snapshot.Revision;
        return isUnchanged
            ? deployed
            : deployed.Value with
            {
                Stack = Add(transaction, deployed.Value.Stack, snapshot),
            };
    }

    /// <summary>Adds a snapshot and forgets the oldest ones. The next snapshot removes those from the nodes.</summary>
    internal static StackRecord Add(WorkingTransaction transaction, StackRecord stack, StackSnapshot snapshot)
    {
        StackSnapshot[] all = [.. stack.Snapshots, snapshot];
        int oldestKept = all.TakeLast(StackSnapshot.Kept).First().Revision;
        int? lastWorking = StackReleases.FindRollbackTarget(transaction, stack)?.Key.Number;
        transaction.Put(
            stack with
            {
                Snapshots = [.. all.Where(one => one.Revision >= oldestKept || one.Revision == lastWorking)],
            }
        );
        return transaction.GetStack(stack.Id)!;
    }

    /// <summary>Returns the data of a revision.</summary>
    /// <param name="revision">0 undoes a rollback with data, and otherwise selects the last release that worked.</param>
    public static Result<StackSnapshot> Find(StoreView view, StackRecord stack, int revision)
    {
        int? number = revision == 0 ? FindDefault(view, stack) : revision;
        StackSnapshot[] usable =
        [
            .. stack.Snapshots.Where(one => view.GetRevision(new(stack.Id.Value, one.Revision)) is not null),
        ];
        if (usable.FirstOrDefault(one => one.Revision == number) is { } found)
        {
            return found;
        }

        string lack = number is null ? "no earlier release that worked" : $"no snapshot of revision {number}";
        string others =
            usable.Length == 0
                ? "no revision has data; 'cluster stack deploy --snapshot' saves that of the revision it replaces"
                : $"--to selects one of the revisions with data: {string.Join(", ", usable.Select(static one => one.Revision))}";
        return ClusterError.FailedPrecondition($"stack {stack.Name} has {lack}: {others}");
    }

    /// <summary>
    /// Whether a rollback with data has undone the migrations of an earlier revision, so that its code no longer fits the
    /// current data.
    /// </summary>
    internal static bool IsUndone(StoreView view, StackRecord stack, int revision)
    {
        // Follows the current data back through the revisions that have written it.
        int writer = stack.Revision.Number;
        while (writer > revision)
        {
            StackRelease? release =
                writer == stack.Revision.Number
                    ? stack.Release
                    : view.GetRevision(new(stack.Id.Value, writer))?.Release;
            writer = release is { RestoresData: true } ? release.RestoredRevision : writer - 1;
        }

        return writer != revision;
    }

    private static int? FindDefault(StoreView view, StackRecord stack)
    {
        int latest = stack.Revision.Number - (stack.Release is { Origin: ReleaseOrigin.Recovery } ? 1 : 0);
        return StackReleases.Find(view, stack, latest) is { RestoresData: true }
            ? latest - 1
            : StackReleases.FindRollbackTarget(view, stack)?.Key.Number;
    }
}
