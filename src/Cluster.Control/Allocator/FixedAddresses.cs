using Cluster.Control.Members;
using Cluster.Model.Addresses;

namespace Cluster.Control.Allocator;

/// <summary>Checks and reserves the addresses that a spec gives for its single replica.</summary>
internal static class FixedAddresses
{
    /// <summary>Returns the error for the first address that the service cannot have, or null.</summary>
    public static ClusterError? Check(StoreView view, ServiceSpec spec)
    {
        foreach ((NetworkRecord network, NetworkAddress address) in Of(view, spec))
        {
            if ((FindMisfit(network, address) ?? FindOwner(view, network, address, spec.Name)) is { } obstacle)
            {
                return ClusterError.FailedPrecondition(
                    $"service {spec.Name}: address {address} on network {network.Spec.Name} is not possible: {obstacle}"
                );
            }
        }

        return null;
    }

    /// <summary>Reserves the addresses, which <see cref="Check"/> must have accepted.</summary>
    public static void Reserve(StoreView view, ServiceSpec spec, IRowWriter writer)
    {
        foreach ((NetworkRecord network, NetworkAddress address) in Of(view, spec))
        {
            SlotAddresses.Reserve(view, network, spec.Name, SlotOf(view, spec), address, writer);
        }
    }

    /// <summary>
    /// Released versions ignored <c>ipv4_address</c>, and their stack files must still deploy. Returns why the key stays without
    /// effect, or null if it applies or is an error.
    /// </summary>
    public static string? FindReasonToIgnore(StoreView view, ServiceSpec spec)
    {
        if (spec.HasFixedAddress() && !MemberSet.AreKnown(view))
        {
            return "not all managers run this version";
        }

        ServiceSpec? present = view.FindServiceByName(spec.Name)?.Spec;
        foreach ((NetworkRecord network, NetworkAddress address) in Of(view, spec))
        {
            if (network.Spec.Subnet.IsNone && !network.Subnet.Contains(address))
            {
                return $"network {network.Spec.Name} was created without a subnet that contains {address}";
            }

            bool ranWithout = present?.Networks.Any(one => one.Id == network.Id && one.Address.IsNone) == true;
            if (ranWithout && FindOwner(view, network, address, spec.Name) is { } owner)
            {
                return $"{address} is not free: {owner}";
            }
        }

        return null;
    }

    /// <summary>A service that was scaled down earlier may have its one replica in another slot than the first.</summary>
    private static int SlotOf(StoreView view, ServiceSpec spec) =>
        view.TasksOfService(view.FindServiceByName(spec.Name)?.Id ?? default)
            .Where(static task => task.TakesSlot())
            .Select(static task => task.Slot)
            .FirstOrDefault(defaultValue: 1);

    private static IEnumerable<(NetworkRecord Network, NetworkAddress Address)> Of(StoreView view, ServiceSpec spec) =>
        from attachment in spec.Networks
        where !attachment.Address.IsNone
        let network = view.FindNetworkByName(attachment.Name)
        where network is not null
        select (network, attachment.Address);

    private static string? FindMisfit(NetworkRecord network, NetworkAddress address)
    {
        if (!network.Subnet.Contains(address))
        {
            return $"it is outside the subnet {network.Subnet}";
        }

        return SlotAddresses.IsUsable(network, address)
            ? null
            : "it is the first, the last, the gateway's or an auxiliary address of the subnet";
    }

    /// <summary>A service that is gone, and a task that is about to be replaced, give an address up on request.</summary>
    private static string? FindOwner(StoreView view, NetworkRecord network, NetworkAddress address, string service)
    {
        if (
            SlotAddresses.FindReservation(view, network, address) is { Key: var key }
            && view.FindServiceByName(key.Service) is not null
        )
        {
            return key.Service == service ? null : $"it is reserved for {key.Service}.{key.Slot}";
        }

        if (view.GetAddressClaim(new(network.Id, address)) is not { } claim)
        {
            return null;
        }

        if (view.GetTask(new TaskId(claim.Owner)) is not { } task)
        {
            return view.GetService(new ServiceId(claim.Owner)) is { } owner
                ? $"it is the virtual IP of service {owner.Spec.Name}"
                : "a standalone container has it";
        }

        ServiceRecord user = view.GetService(task.ServiceId)!;
        bool isLeaving = user.Removing || user.Spec.Name == service || task.Template != user.Template;
        return isLeaving ? null : $"task {user.Spec.Name}.{task.Slot} has it";
    }
}
