using Cluster.Control.Allocation;
using Cluster.Control.Commands;

namespace Cluster.Control.Orchestration;

/// <summary>
/// Ends stacks that are to be removed: after their services the networks, secrets and configs that nothing uses, then the row. And networks that a
/// stack has no more.
/// </summary>
internal sealed class StackLoop : IControlLoop
{
    /// <summary>
    /// What a stack waits for is that something is deleted, or that a task is over, which may have used a secret from before its service changed.
    /// Stacks are few, and those that are to go are looked for in the rows.
    /// </summary>
    public void Note(Change change, DirtySet dirty)
    {
        if (change is { After: StackRecord { Removing: true } or StackRecord { Leaving.IsEmpty: false } }
            or { After: null, Before: ServiceRecord or TaskTemplate or AddressClaim }
            or { Before: ServiceRecord { Update.IsGoingOn: true } }) // what it may go back to counts
            dirty.Other = true;
        else if (change.Before is TaskRecord { IsOver: false } && (change.After as TaskRecord)?.IsOver != false)
            dirty.Other = true;
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        if (!dirty.Other) return Decision.Done;
        foreach (StackRecord stack in transaction.Stacks)
        {
            context.Examined(1);
            if (!(stack.Removing ? Remove(transaction, stack, context) : EndLeaving(transaction, stack, context)))
                return Decision.Done with { MoreWork = true };
        }

        dirty.Other = false;
        return Decision.Done;
    }

    private static bool EndLeaving(WorkingTransaction transaction, StackRecord stack, DecisionContext context)
    {
        NetworkId[] unused = [.. stack.Leaving.Where(id => !transaction.IsNetworkUsed(id) && !MayGoBack(transaction, stack, id))];
        if (unused.Length == 0) return true;
        if (!context.MayStart(1 + unused.Length)) return false;
        foreach (NetworkRecord network in unused.Select(transaction.GetNetwork).OfType<NetworkRecord>()) context.Delete(network);
        context.Put(stack, stack with { Leaving = stack.Leaving.Except(unused).ToValueList() });
        return true;
    }

    /// <summary>An update that fails needs the network again.</summary>
    private static bool MayGoBack(StoreView view, StackRecord stack, NetworkId network) => StackMembers.ServicesOf(view, stack.Name)
        .Any(service => service is { Update.IsGoingOn: true, PreviousSpec: { } previous } && previous.Networks.Any(old => old.Id == network));

    /// <summary>False: the budget ended before all was done that can be done now.</summary>
    private static bool Remove(WorkingTransaction transaction, StackRecord stack, DecisionContext context)
    {
        bool hasServices = false;
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, stack.Name))
        {
            hasServices = true;
            if (service.Removing) continue;

            // Somebody gave it the label in the meantime.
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

        foreach (FileRecord file in StackMembers.FilesOf(transaction, stack.Name))
        {
            if (transaction.IsFileUsed(file.Id)) isEmpty = false;
            else if (!TryDelete(file, context)) return false;
        }

        if (!isEmpty) return true;
        if (!context.MayStart(1 + RevisionHistory.Kept)) return false;
        RevisionHistory.Forget(transaction, stack.Id.Value, context);
        context.Delete(stack);
        return true;
    }

    private static bool TryDelete<TRow>(TRow row, DecisionContext context) where TRow : class, IEquatable<TRow>
    {
        if (!context.MayStart(1)) return false;
        context.Delete(row);
        return true;
    }
}
