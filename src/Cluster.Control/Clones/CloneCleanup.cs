using Cluster.Control.Api;
using Cluster.Model.Clones;

namespace Cluster.Control.Clones;

/// <summary>The steps that the removal of a clone has beyond that of any stack.</summary>
public static class CloneCleanup
{
    /// <summary>Returns the clones that are being removed, whose services are gone and whose volumes may not be.</summary>
    public static IEnumerable<StackRecord> FindDue(StoreView view) =>
        view.Stacks.Where(stack =>
            stack is { Removing: true, CloneInfo.AreVolumesDeleted: false }
            && !StackMembers.ServicesOf(view, stack.Name).Any()
        );

    /// <summary>Records that no node has a volume of the clone any more, which lets its record go.</summary>
    public static Result<bool> Finish(WorkingTransaction transaction, StackId id)
    {
        if (transaction.GetStack(id) is not { Removing: true, CloneInfo: { } info } stack)
        {
            return false;
        }

        // A node that was removed from the cluster never reports the end of its volumes.
        CloneNames names = new(stack);
        foreach (VolumeClaim claim in transaction.VolumeClaims.Where(claim => names.IsOwn(claim.Key.Service)).ToArray())
        {
            bool hasData =
                transaction.GetNode(claim.NodeId) is { Status.HasLeft: false } node
                && node.Description.Inventory.Has(claim.Key.Volume);
            if (!hasData && transaction.FindServiceByName(claim.Key.Service) is null)
            {
                transaction.Delete(claim);
            }
        }

        transaction.Put(stack with { CloneInfo = info with { AreVolumesDeleted = true } });
        return true;
    }

    /// <summary>Removes all clones from a restored cluster, because no backup has their data.</summary>
    internal static void RemoveAfterRestore(WorkingTransaction transaction)
    {
        foreach (StackRecord stack in transaction.Stacks.Where(static stack => stack.CloneInfo is not null).ToArray())
        {
            StackCommands.Remove(transaction, stack.Id);
            IEnumerable<VolumeClaim> claims = StackMembers
                .ServicesOf(transaction, stack.Name)
                .SelectMany(service => transaction.VolumeClaimsOfService(service.Spec.Name));
            foreach (VolumeClaim claim in claims.ToArray())
            {
                transaction.Delete(claim);
            }
        }
    }
}
