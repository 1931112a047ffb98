using Cluster.Model.Addresses;

namespace Cluster.Model.Members;

/// <summary>
/// Reserves an address for a member's slot. It outlives the service and the network while the slot has data, because that
/// data may name the address. The task that uses it now also has an <see cref="Objects.AddressClaim"/>.
/// </summary>
/// <param name="Subnet">The network's subnet, which a new network of this name gets again.</param>
public sealed record SlotAddress(SlotAddressKey Key, NetworkAddress Address, Subnet Subnet);

/// <param name="Network">The network's name.</param>
/// <param name="Service">The service's name.</param>
public readonly record struct SlotAddressKey(string Network, string Service, int Slot) : IComparable<SlotAddressKey>
{
    public static bool operator <(SlotAddressKey left, SlotAddressKey right) => left.CompareTo(right) < 0;

    public static bool operator <=(SlotAddressKey left, SlotAddressKey right) => left.CompareTo(right) <= 0;

    public static bool operator >(SlotAddressKey left, SlotAddressKey right) => left.CompareTo(right) > 0;

    public static bool operator >=(SlotAddressKey left, SlotAddressKey right) => left.CompareTo(right) >= 0;

    public int CompareTo(SlotAddressKey other)
    {
        int order = string.CompareOrdinal(Service, other.Service);
        if (order == 0)
        {
            order = Slot.CompareTo(other.Slot);
        }

        return order == 0 ? string.CompareOrdinal(Network, other.Network) : order;
    }
}
