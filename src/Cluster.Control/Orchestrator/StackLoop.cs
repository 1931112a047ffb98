using Cluster.Control.Allocator;
using Cluster.Control.Api;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Tears down stacks that are being removed: first their services, then their unused networks, secrets and configs,
/// then the stack record. It also deletes networks that were dropped from a stack.
/// </summary>
internal sealed class StackLoop : IControlLoop
{
    /// <summary>
    /// A stack's removal waits for deletions, and for the end of tasks that may still use a secret from an earlier
    /// spec. Stacks are few, so the loop scans the records for those being removed.
    /// </summary>
    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change is { After: StackRecord { Removing: true } or StackRecord { Leaving.IsEmpty: false } }
            or { After: null, Before: ServiceRecord or TaskTemplate or AddressClaim }
            or { Before: ServiceRecord { Update.IsGoingOn: true } }) // what it may go back to counts
            queue.Other = true;
        else if (change.Before is TaskRecord { IsOver: false } && (change.After as TaskRecord)?.IsOver != false)
            queue.Other = true;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (!queue.Other) return ReconcileResult.Done;
        foreach (StackRecord stack in transaction.Stacks)
        {
            context.Examined(1);
            if (!(stack.Removing ? Remove(transaction, stack, context) : EndLeaving(transaction, stack, context)))
                return ReconcileResult.Done with { MoreWork = true };
        }

        queue.Other = false;
        return ReconcileResult.Done;
    }

    private static bool EndLeaving(WorkingTransaction transaction, StackRecord stack, ReconcileContext context)
    {
        NetworkId[] unused = [.. stack.Leaving.Where(id => !transaction.IsNetworkUsed(id) && !MayGoBack(transaction, stack, id))];
        if (unused.Length == 0) return true;
        if (!context.MayStart(1 + unused.Length)) return false;
        foreach (NetworkRecord network in unused.Select(transaction.GetNetwork).OfType<NetworkRecord>()) context.Delete(network);
        context.Put(stack, stack with { Leaving = stack.Leaving.Except(unused).ToValueList() });
        return true;
    }

    /// <summary>An update that fails needs the network again for its rollback.</summary>
    private static bool MayGoBack(StoreView view, StackRecord stack, NetworkId network) => StackMembers.ServicesOf(view, stack.Name)
        .Any(service => service is { Update.IsGoingOn: true, PreviousSpec: { } previous } && previous.Networks.Any(old => old.Id == network));

    /// <summary>Returns false if the budget ran out before all currently possible work was done.</summary>
    private static bool Remove(WorkingTransaction transaction, StackRecord stack, ReconcileContext context)
    {
        bool hasServices = false;
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, stack.Name))
        {
            hasServices = true;
            if (service.Removing) continue;

            // The service was given the stack's label in the meantime.
            if (!context.MayStart(1 + service.Addresses.Count + service.PublishedPorts.Count)) return false;
            context.Put(service, ServiceEndpoints.Release(transaction, service, context) with { Removing = true });
        }

        if (hasServices) return true;
        bool isEmpty = true;
        foreach (NetworkRecord network in StackMembers.NetworksOf(transaction, stack.Name))
        {
            if (transaction.IsNetworkUsed(network.Id)) isEmpty = false;
            else if (!TryDelete(network, context)) return false;
        }

        foreach (SecretRecord file in StackMembers.SecretsOf(transaction, stack.Name))
        {
            if (transaction.IsSecretUsed(file.Id)) isEmpty = false;
            else if (!TryDelete(file, context)) return false;
        }

        if (!isEmpty || stack.CloneInfo is { AreVolumesDeleted: false }) return true;
        if (!context.MayStart(1 + RevisionHistory.Kept)) return false;
        RevisionHistory.Forget(transaction, stack.Id.Value, context);
        context.Delete(stack);
        return true;
    }

    private static bool TryDelete<TRow>(TRow row, ReconcileContext context) where TRow : class, IEquatable<TRow>
    {
        if (!context.MayStart(1)) return false;
        context.Delete(row);
        return true;
    }
}
