namespace Cluster.Control.Clones;

/// <summary>Begins the removal of each clone whose TTL has passed.</summary>
internal sealed class CloneExpiryLoop : IControlLoop
{
    private ClusterTime? _nextExpiry;

    public void Reset() => _nextExpiry = null;

    public void OnEvent(Change change, WorkQueue queue) =>
        queue.Other |= change.Row is StackRecord { CloneInfo: not null };

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        queue.Other |= _nextExpiry <= context.Now;
        if (!queue.Other)
        {
            return ReconcileResult.Done with { NextWake = _nextExpiry };
        }

        _nextExpiry = null;
        foreach (StackRecord stack in transaction.Stacks)
        {
            if (stack is not { Removing: false, CloneInfo.ExpiresAt: { IsNone: false } expiry })
            {
                continue;
            }

            if (expiry > context.Now)
            {
                _nextExpiry = ReconcileResult.Earlier(_nextExpiry, expiry);
            }
            else if (context.MayStart(1))
            {
                context.Put(stack, stack with { Removing = true });
            }
            else
            {
                return ReconcileResult.Done with { MoreWork = true };
            }
        }

        queue.Other = false;
        return ReconcileResult.Done with { NextWake = _nextExpiry };
    }
}
