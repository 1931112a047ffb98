using Cluster.Control.Api;
using Cluster.Control.StackSnapshots;
using Cluster.Model.Validation;

namespace Cluster.Control.StackOperations;

/// <summary>Takes, checks and frees the <see cref="StackLock"/>, through which all operations on a stack exclude each other.</summary>
public static class StackLocks
{
    /// <summary>How long a locked stack may be without anybody at work. A client that has lost its leader is back sooner.</summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromSeconds(45);

    private const int MaxFailureLength = 500;

    public static ClusterError? Refuse(StackRecord? stack) =>
        stack is { IsLocked: true }
            ? ClusterError.FailedPrecondition(stack.DescribeLock()).With(ErrorReasons.StackLocked)
            : null;

    /// <summary>Locks a stack for the snapshot of a deployment. A retry of the request keeps the lock.</summary>
    public static Result<StackRecord> TakeForSnapshot(WorkingTransaction transaction, StackId id, RequestId request)
    {
        if (transaction.GetStack(id) is not { Removing: false } stack)
        {
            return Lookup.NotFound("stack", id.ToString());
        }

        ClusterError? taken =
            stack.Lock is { Operation: StackOperation.Snapshot } own && own.Request == request ? null : Refuse(stack);
        return taken is null
            ? Take(transaction, stack, new(StackOperation.Snapshot, transaction.Actor, request))
            : taken;
    }

    /// <summary>Frees that lock, in the transaction of the deployment. Does nothing if another request has the lock.</summary>
    public static void FreeForDeployment(WorkingTransaction transaction, string name, RequestId request)
    {
        if (
            transaction.FindStackByName(name) is { Lock: { Operation: StackOperation.Snapshot } held } stack
            && held.Request == request
        )
        {
            transaction.Put(stack with { Lock = null });
        }
    }

    /// <summary>Cancels a deployment that is still taking its snapshot, so that a rollback never has to wait for one.</summary>
    public static void CancelSnapshot(WorkingTransaction transaction, StackId id)
    {
        if (transaction.GetStack(id) is { Lock.Operation: StackOperation.Snapshot } stack)
        {
            transaction.Put(stack with { Lock = null });
        }
    }

    /// <summary>Returns why an operation must not continue, or null.</summary>
    /// <param name="locked">The stack as the operation has locked it.</param>
    public static ClusterError? Check(StoreView view, StackRecord locked)
    {
        if (view.GetStack(locked.Id) is not { Removing: false, Lock: { } held } stack || held != locked.Lock)
        {
            return ClusterError.FailedPrecondition(
                $"stack {locked.Name} was removed, or another command has taken over"
            );
        }

        // The source of a clone is not locked, because production must never wait for a copy.
        if (held.Operation != StackOperation.Clone)
        {
            return null;
        }

        string name = stack.CloneInfo!.Source;
        bool isSame =
            view.FindStackByName(name) is { Removing: false, DataRollback: null } source
            && source.Revision.Number == held.SourceRevision;
        return isSame
            ? null
            : ClusterError.FailedPrecondition($"stack {name} has changed while its data was copied: clone again");
    }

    /// <summary>
    /// Gives an operation up. An incomplete clone is removed, and a stack whose data is untouched continues as it was.
    /// One whose volumes are restored in part stays stopped and locked, and the leader keeps trying.
    /// </summary>
    public static Result<bool> Fail(WorkingTransaction transaction, StackRecord locked, string reason)
    {
        if (transaction.GetStack(locked.Id) is not { Lock: { } held } stack || held != locked.Lock)
        {
            return false;
        }

        string what = stack.DataRollback is null ? "nothing was deployed" : "its rollback with data has failed";
        stack = stack with
        {
            OperationFailure = TextRules.Truncate(TextRules.Printable($"{what}: {reason}"), MaxFailureLength),
        };
        if (stack.DataRollback is null)
        {
            transaction.Put(
                stack with
                {
                    Lock = null,
                    Removing = stack.Removing || held.Operation == StackOperation.Clone,
                }
            );
        }
        else if (stack.DataRollback.MayHaveReplaced)
        {
            transaction.Put(stack);
        }
        else
        {
            StackHold.Release(transaction, stack);
        }

        return true;
    }

    /// <summary>
    /// Whether the stack waits for work that is not in the store, and so may be lost. That is a client's rollback, or a
    /// request in a leader's memory: its spec has secrets, which a stack's record must not contain.
    /// </summary>
    public static bool MayBeAbandoned(StoreView view, StackRecord stack) =>
        stack switch
        {
            { Removing: true } => false,
            { DataRollback.Owner.Length: > 0, Lock: null, OperationFailure: "" } => view.Cluster
                is { FeatureLevel: >= FeatureLevels.Fourth },
            _ => stack is { DataRollback: null, Lock: not null },
        };

    /// <summary>Has the leader finish an abandoned rollback, and gives other abandoned operations up.</summary>
    /// <param name="abandoned">The stack as it has been for <see cref="AbandonedAfter"/>.</param>
    public static Result<bool> Recover(WorkingTransaction transaction, StackRecord abandoned, IIdSource ids)
    {
        if (abandoned.DataRollback is null)
        {
            return Fail(transaction, abandoned, "the leader changed, and the command was not repeated");
        }

        if (
            transaction.GetStack(abandoned.Id) is not { Lock: null } stack
            || stack.DataRollback != abandoned.DataRollback
        )
        {
            return false;
        }

        DataRollbackSteps.Assign(transaction, stack, StackOperation.DataRollback, new(ids.Next()));
        return true;
    }

    /// <summary>An older state may have a rollback that ended long ago. Finishing it again would overwrite newer data.</summary>
    internal static void SuspendAfterRestore(WorkingTransaction transaction)
    {
        foreach (
            StackRecord stack in transaction.Stacks.Where(static stack => stack.DataRollback is not null).ToArray()
        )
        {
            transaction.Put(stack with { Lock = null, DataRollback = stack.DataRollback! with { Owner = "" } });
        }
    }

    /// <summary>Refuses to create or change a service of a locked stack.</summary>
    internal static ClusterError? Refuse(StoreView view, ServiceSpec service) =>
        StackHold.StackOf(view, service) is { } name ? Refuse(view.FindStackByName(name)) : null;

    internal static StackRecord Take(WorkingTransaction transaction, StackRecord stack, StackLock wanted)
    {
        transaction.Put(stack with { Lock = wanted, OperationFailure = "" });
        return transaction.GetStack(stack.Id)!;
    }
}
