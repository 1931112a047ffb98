using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model.Clones;

namespace Cluster.Control.Clones;

/// <summary>Ties the slots of a new clone to the nodes that have their copies, so that none starts without its data.</summary>
/// <param name="isTrial">The copies do not exist yet, so only their names are checked.</param>
internal sealed class CloneClaims(WorkingTransaction transaction, StackRecord clone, bool isTrial)
{
    private readonly CloneNames _names = new(clone);

    /// <summary>Returns the local volumes that a service mounts and that some node has.</summary>
    public static IEnumerable<string> VolumesOf(StoreView view, ServiceRecord service) =>
        view.DataOf(service)
            .Places.Where(place =>
                place.Kind == PlaceKind.Volume
                && view.GetNode(place.NodeId)?.Description.Inventory.Has(place.Name) == true
            )
            .Select(static place => place.Name)
            .Distinct();

    public ClusterError? Write()
    {
        foreach (ServiceRecord service in StackMembers.ServicesOf(transaction, clone.Name).ToArray())
        {
            if (clone.CloneInfo!.IsFromBackup)
            {
                ClaimRestored(service);
                continue;
            }

            ServiceRecord original = transaction.FindServiceByName(_names.OriginalOf(service.Spec.Name))!;
            if ((CheckCopies(service, original) ?? CopyClaims(service, original)) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private static IEnumerable<int> SlotsOf(ServiceRecord service) =>
        service.Spec.Mode.IsGlobal() ? [] : Enumerable.Range(1, Math.Max(1, service.Spec.Replicas));

    private static ClusterError NoCopy(string volume) =>
        ClusterError.FailedPrecondition(
            $"volume {volume} has no copy on its node: it may have moved or appeared meanwhile, so clone again"
        );

    private IReadOnlyList<string> VolumesOf(ServiceRecord service, int slot) =>
        new ServiceVolumes(service, transaction.GetTemplate(service.Template)!, slot).All;

    private ClusterError? CheckCopies(ServiceRecord service, ServiceRecord original)
    {
        ServiceVolumeNames mounted = new([service]);
        foreach (string volume in VolumesOf(transaction, original))
        {
            string copy = _names.Of(volume);
            if (mounted.ServicesOf(copy).Length == 0)
            {
                return ClusterError.FailedPrecondition(
                    $"service {service.Spec.Name} would not find the copy of volume {volume}: in volume names, "
                        + "a clone supports the placeholders .Service.Name, .Task.Slot, .Node.ID and .Node.Hostname"
                );
            }

            // Each node of a global service has data of its own.
            NodeRecord[] holders =
            [
                .. transaction.Nodes.Where(node => node.IsMember() && node.Description.Inventory.Has(volume)),
            ];
            int needed = original.Spec.Mode.IsGlobal() ? holders.Length : 1;
            if (!isTrial && holders.Count(node => node.Description.Inventory.Has(copy)) < needed)
            {
                return NoCopy(volume);
            }
        }

        return null;
    }

    private ClusterError? CopyClaims(ServiceRecord service, ServiceRecord original)
    {
        // Scaling down leaves gaps among the slots of the original, and a new service has none.
        IEnumerable<int> taken = transaction
            .TasksOfService(original.Id)
            .Where(static task => task.IsCurrent())
            .Select(static task => task.Slot);
        IEnumerable<int> originalSlots = taken.Union(SlotsOf(original)).Take(SlotsOf(original).Count()).Order();
        foreach ((int slot, int originalSlot) in SlotsOf(service).Zip(originalSlots))
        {
            foreach (string volume in VolumesOf(original, originalSlot))
            {
                if (
                    transaction.GetVolumeClaim(new(original.Spec.Name, originalSlot, volume))
                    is not { NodeId.IsNone: false } claim
                )
                {
                    continue;
                }

                string copy = _names.Of(volume);
                if (!VolumesOf(service, slot).Contains(copy))
                {
                    return ClusterError.FailedPrecondition(
                        $"service {original.Spec.Name} has volume {volume} in slot {originalSlot}, but its clone would run slot {slot}: "
                            + "scale the service until its slots have no gaps"
                    );
                }

                if (!isTrial && !TryClaim(service, slot, copy, transaction.GetNode(claim.NodeId)))
                {
                    return NoCopy(volume);
                }
            }
        }

        return null;
    }

    /// <summary>Slots take turns among the nodes that have the most of their volumes.</summary>
    private void ClaimRestored(ServiceRecord service)
    {
        foreach (int slot in SlotsOf(service))
        {
            IReadOnlyList<string> volumes = VolumesOf(service, slot);
            if (volumes.Count == 0)
            {
                return;
            }

            NodeRecord[] best =
            [
                .. transaction
                    .Nodes.GroupBy(node => volumes.Count(node.Description.Inventory.Has))
                    .MaxBy(static nodes => nodes.Key)!,
            ];
            foreach (string volume in volumes)
            {
                TryClaim(service, slot, volume, best[(slot - 1) % best.Length]);
            }
        }
    }

    private bool TryClaim(ServiceRecord service, int slot, string volume, NodeRecord? node)
    {
        if (node?.LiveVolume(volume) is not { } held)
        {
            return false;
        }

        transaction.Put(
            new VolumeClaim(new(service.Spec.Name, slot, volume), node.Id, transaction.Now) { Identity = held.Identity }
        );
        return true;
    }
}
