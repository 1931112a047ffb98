using Cluster.Control.Members;

namespace Cluster.Control.Allocator;

/// <summary>
/// Reserves the addresses that running tasks had before they became members, and ends the reservations of slots that
/// have neither a task nor data. Its keys are the names of services, because reservations outlive them.
/// </summary>
internal sealed class SlotAddressLoop : IControlLoop
{
    private readonly SortedSet<string> _due = new(StringComparer.Ordinal);

    /// <summary>The names that have reservations, or had some.</summary>
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);

    /// <summary>The services that keep addresses.</summary>
    private readonly SortedDictionary<ServiceId, string> _keeping = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change.Row)
        {
            case SlotAddress reserved when change.After is not null:
                _known.Add(reserved.Key.Service);
                _due.Add(reserved.Key.Service);
                break;
            case VolumeClaim claim when _known.Contains(claim.Key.Service):
                _due.Add(claim.Key.Service);
                break;
            case ServiceRecord service:
                OnService(service, isDeleted: change.After is null);
                break;
            case TaskRecord task
                when _keeping.TryGetValue(task.ServiceId, out string? name) && MemberSet.MayChange(change):
                _due.Add(name);
                break;
            case ClusterRecord:
                _due.UnionWith(_keeping.Values);
                break;
        }

        queue.Other = _due.Count > 0;
    }

    public void Reset()
    {
        _due.Clear();
        _known.Clear();
        _keeping.Clear();
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        while (_due.Min is { } name && context.MayStart(1))
        {
            ServiceRecord? service = transaction.FindServiceByName(name);
            if (!Release(name, service, context) || (service is not null && !Adopt(service, context)))
            {
                break;
            }

            _due.Remove(name);
            if (!transaction.SlotAddressesOfService(name).Any())
            {
                _known.Remove(name);
            }
        }

        queue.Other = _due.Count > 0;
        return ReconcileResult.Done with { MoreWork = queue.Other };
    }

    private void OnService(ServiceRecord service, bool isDeleted)
    {
        _keeping.Remove(service.Id);
        if (!isDeleted && service.Spec.KeepsAddresses())
        {
            _keeping.Add(service.Id, service.Spec.Name);
        }

        if (_keeping.ContainsKey(service.Id) || _known.Contains(service.Spec.Name))
        {
            _due.Add(service.Spec.Name);
        }
    }

    /// <summary>Returns false if the budget ran out.</summary>
    private static bool Release(string name, ServiceRecord? service, ReconcileContext context)
    {
        StoreView view = context.View;
        HashSet<int> withData =
        [
            .. view.VolumeClaimsOfService(name)
                .Where(static one => !one.NodeId.IsNone)
                .Select(static one => one.Key.Slot),
        ];
        foreach (SlotAddress reserved in view.SlotAddressesOfService(name).Where(one => !IsNeeded(one.Key)).ToArray())
        {
            if (!context.HasRoom(1))
            {
                return false;
            }

            context.Delete(reserved);
        }

        return true;

        bool IsNeeded(SlotAddressKey key)
        {
            if (service is null)
            {
                return withData.Contains(key.Slot);
            }

            return service.Spec.KeepsAddresses() && (withData.Contains(key.Slot) || IsWanted(view, service, key));
        }
    }

    /// <summary>A service that is scaled to zero is only stopped.</summary>
    private static bool IsWanted(StoreView view, ServiceRecord service, SlotAddressKey key) =>
        service.Spec.Networks.Any(network => network.Name == key.Network)
        && (
            service.Spec.Replicas == 0
            || key.Slot <= service.Spec.Replicas
            || view.TasksOfSlot(service.Id, key.Slot).Any(static task => task.TakesSlot())
        );

    /// <summary>Returns false if the budget ran out.</summary>
    private static bool Adopt(ServiceRecord service, ReconcileContext context)
    {
        StoreView view = context.View;
        if (!SlotAddresses.AreKept(view, service))
        {
            return true;
        }

        IEnumerable<(int Slot, AttachedAddress Address)> used =
            from task in view.TasksOfService(service.Id)
            where task.IsLive() && task.TakesSlot()
            from address in task.Addresses
            where service.Spec.Networks.Any(network => network.Id == address.NetworkId && network.Address.IsNone)
            select (task.Slot, address);
        foreach ((int slot, AttachedAddress address) in used.ToArray())
        {
            context.Examined(1);
            NetworkRecord network = view.GetNetwork(address.NetworkId)!;
            bool hasOne = view.GetSlotAddress(new(network.Spec.Name, service.Spec.Name, slot)) is not null;
            if (hasOne || SlotAddresses.FindReservation(view, network, address.Address) is not null)
            {
                continue;
            }

            if (!context.HasRoom(1))
            {
                return false;
            }

            SlotAddresses.Reserve(view, network, service.Spec.Name, slot, address.Address, context);
        }

        return true;
    }
}
