using Cluster.Control.Members;
using Cluster.Model.Addresses;

namespace Cluster.Control.Allocator;

/// <summary>
/// Gives a member's task the addresses of its slot (<see cref="SlotAddress"/>) together with its node, like host ports. The
/// task's <see cref="AddressClaim"/> keeps a second task from having one of them.
/// </summary>
internal static class SlotAddresses
{
    /// <summary>A reservation, a claim, the network, and the orphaned holder with its claim.</summary>
    private const int RowsPerNetwork = 5;

    public static bool AreKept(StoreView view, ServiceRecord service) =>
        MemberSet.AreKnown(view) && service.Spec.KeepsAddresses();

    /// <summary>Whether the task has become Pending without its addresses, and gets them here.</summary>
    public static bool AreLacking(TaskRecord task, TaskTemplate template) =>
        !template.Networks.IsEmpty
        && task.Addresses.All(static address => address.NetworkId == NetworkRecord.IngressId);

    public static int RowsOf(TaskTemplate template) => RowsPerNetwork * template.Networks.Count;

    /// <summary>Says why the task cannot have its addresses now, or returns null.</summary>
    public static SlotWait? FindWait(StoreView view, ServiceRecord service, TaskRecord task, TaskTemplate template)
    {
        foreach (NetworkRecord network in NetworksOf(view, template))
        {
            if (FindReserved(view, network, service, task.Slot) is not { } address)
            {
                AddressAllocator source = new(view, network);
                if (source.IsUsedUp)
                {
                    return new(source.Explain(), TaskCause.Unspecified);
                }
            }
            else if (HolderOf(view, address) is { } holder && !MayTakeFrom(view, holder, task))
            {
                return SlotWait.ForPredecessor;
            }
        }

        return null;
    }

    /// <summary>Returns all addresses of the task. <see cref="FindWait"/> must have found nothing.</summary>
    public static ValueList<AttachedAddress> Take(
        ServiceRecord service,
        TaskRecord task,
        TaskTemplate template,
        ReconcileContext context
    )
    {
        StoreView view = context.View;
        List<AttachedAddress> addresses = [];
        foreach (NetworkRecord network in NetworksOf(view, template))
        {
            AttachedAddress address = FindReserved(view, network, service, task.Slot) ?? TakeFree(network, context);
            Reserve(view, network, service.Spec.Name, task.Slot, address.Address, context);
            if (HolderOf(view, address) is { } lost)
            {
                context.ReleaseClaims(lost);
                context.Put(lost, lost.ToOrphan("its node is down, and its replacement has its address", context.Now));
            }

            context.Put(new AddressClaim(address, task.Id.Value));
            addresses.Add(address);
        }

        return [.. addresses, .. task.Addresses];
    }

    /// <summary>Writes the reservation if it differs from the stored one. It replaces any other of this address.</summary>
    public static void Reserve(
        StoreView view,
        NetworkRecord network,
        string service,
        int slot,
        NetworkAddress address,
        IRowWriter writer
    )
    {
        SlotAddress reserved = new(new(network.Spec.Name, service, slot), address, network.Subnet);
        SlotAddress? before = view.GetSlotAddress(reserved.Key);
        if (before == reserved)
        {
            return;
        }

        if (FindReservation(view, network, address) is { } other && other.Key != reserved.Key)
        {
            writer.Delete(other);
        }

        writer.Put(before, reserved);
    }

    public static SlotAddress? FindReservation(StoreView view, NetworkRecord network, NetworkAddress address) =>
        view.SlotAddressesOfNetwork(network.Spec.Name).FirstOrDefault(reserved => reserved.Address == address);

    /// <summary>Whether a task can have the address. It may be outside the network's range for automatic addresses.</summary>
    public static bool IsUsable(NetworkRecord network, NetworkAddress address) =>
        network.Subnet.Contains(address)
        && address != network.Subnet.First
        && address != network.Subnet.Last
        && new AddressPlan(network.Subnet, network.Spec).IsGiven(address);

    public static TaskRecord? HolderOf(StoreView view, AttachedAddress address) =>
        view.GetAddressClaim(address) is { } claim ? view.GetTask(new TaskId(claim.Owner)) : null;

    private static NetworkRecord[] NetworksOf(StoreView view, TaskTemplate template) =>
        [.. template.Networks.Select(network => view.GetNetwork(network.Id)).OfType<NetworkRecord>()];

    /// <summary>Returns null if the slot has no address, or one that a new network of the same name does not allow.</summary>
    private static AttachedAddress? FindReserved(StoreView view, NetworkRecord network, ServiceRecord service, int slot)
    {
        NetworkAddress wanted = service.Spec.Networks.FirstOrDefault(one => one.Id == network.Id)?.Address ?? default;
        if (wanted.IsNone)
        {
            wanted = view.GetSlotAddress(new(network.Spec.Name, service.Spec.Name, slot))?.Address ?? default;
        }

        AttachedAddress address = new(network.Id, wanted);
        bool isFreeOrOfTask = view.GetAddressClaim(address) is null || HolderOf(view, address) is not null;
        return isFreeOrOfTask && IsUsable(network, wanted) ? address : null;
    }

    private static AttachedAddress TakeFree(NetworkRecord network, ReconcileContext context)
    {
        AddressAllocator source = new(context.View, network);
        AttachedAddress address = source.Take();
        source.Save(context);
        return address;
    }

    /// <summary>A task on a node that is down never reports its end. It may still serve, so it goes only for one that starts now.</summary>
    private static bool MayTakeFrom(StoreView view, TaskRecord holder, TaskRecord task) =>
        task.DesiredState == TaskState.Running
        && !holder.IsCurrent()
        && view.GetNode(holder.NodeId) is not { Status.State: not NodeState.Down };
}
