using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Control.StackOperations;
using Cluster.Model.StackSnapshots;

namespace Cluster.Control.StackSnapshots;

/// <summary>What the nodes have to do next for a rollback with data. Each step can be repeated.</summary>
public enum RollbackWork
{
    /// <summary>Tasks are still stopping.</summary>
    Wait,

    /// <summary>Take and verify the snapshots that keep the current data.</summary>
    Save,

    /// <summary>Give all volumes the target's data.</summary>
    Restore,

    /// <summary>Give all volumes the saved data back.</summary>
    Undo,
}

/// <summary>Leads a rollback with data from its record alone, so that any leader can finish it.</summary>
public static class DataRollbackSteps
{
    /// <summary>How long a step may keep failing before that is reported. A daemon restarts sooner.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Begins a rollback, or resumes the one that has begun.</summary>
    /// <param name="current">The stack's revision when the user saw the plan.</param>
    public static Result<StackDeployment> Run(
        WorkingTransaction transaction,
        StackRecord stack,
        int revision,
        int current,
        RequestId request,
        IIdSource ids
    )
    {
        DataRollbackCommands commands = new(transaction, stack, request.ToString(), ids);
        Result<StackDeployment> begun = stack.DataRollback is null
            ? commands.Begin(revision, current)
            : commands.Plan(revision);
        return begun.IsOk ? Assign(transaction, begun.Value.Stack, StackOperation.DataRollback, request) : begun;
    }

    /// <summary>Undoes the rollback that has begun, at once if no volume was touched.</summary>
    public static Result<StackDeployment> Abort(
        WorkingTransaction transaction,
        StackRecord stack,
        RequestId request,
        IIdSource ids
    ) =>
        stack.DataRollback is { MayHaveReplaced: true }
            ? Assign(transaction, stack, StackOperation.AbortDataRollback, request)
            : new DataRollbackCommands(transaction, stack, stack.DataRollback?.Owner ?? "", ids).Abort();

    /// <param name="stack">One with a rollback and a lock.</param>
    public static Result<RollbackWork> Next(StoreView view, StackRecord stack)
    {
        if (
            (
                SnapshotChecks.CheckInPlace(view, stack.DataRollback!.Target)
                ?? StackHold.CheckStoppable(view, stack.Name)
            ) is
            { } obstacle
        )
        {
            return obstacle;
        }

        if (stack.DataRollback.IsRestoring)
        {
            return stack.Lock!.Operation == StackOperation.AbortDataRollback ? RollbackWork.Undo : RollbackWork.Restore;
        }

        return StackHold.FindStopping(view, stack.Name).Any() ? RollbackWork.Wait : RollbackWork.Save;
    }

    /// <summary>Records that the work is done for all volumes. Refused if another request has taken over since.</summary>
    public static Result<StackDeployment> Complete(
        WorkingTransaction transaction,
        StackRecord locked,
        RollbackWork work,
        IIdSource ids
    )
    {
        if (StackLocks.Check(transaction, locked) is { } lost)
        {
            return lost;
        }

        DataRollbackCommands commands = new(
            transaction,
            transaction.GetStack(locked.Id)!,
            locked.DataRollback!.Owner,
            ids
        );
        return work switch
        {
            RollbackWork.Restore => ReleaseRequests.Remember(transaction, locked.Lock!.Request, commands.Finish()),
            RollbackWork.Undo => commands.Abort(),
            _ => commands.Restore(),
        };
    }

    /// <summary>Returns the stack whose rollback replaces a volume, or null.</summary>
    public static StackRecord? FindStackOf(StoreView view, string volume) =>
        view.Stacks.FirstOrDefault(stack => stack.DataRollback?.Target.Volumes.Any(one => one.Name == volume) == true);

    internal static StackDeployment Assign(
        WorkingTransaction transaction,
        StackRecord stack,
        StackOperation operation,
        RequestId request
    )
    {
        DataRollback rollback = stack.DataRollback!;
        if (rollback.Owner.Length == 0)
        {
            // The work begins again with saving.
            string dated = VolumeSnapshotNames.Dated("after-restore", transaction.Now.ToUtc());
            rollback = rollback with { SetAsideAs = $"{dated}-{transaction.NextVersion}", IsRestoring = false };
        }

        StackRecord owned = stack with { DataRollback = rollback with { Owner = request.ToString() } };
        return new(StackLocks.Take(transaction, owned, new(operation, transaction.Actor, request)), []);
    }
}
