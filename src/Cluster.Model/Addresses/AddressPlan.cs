namespace Cluster.Model.Addresses;

/// <summary>Defines which addresses of a network's subnet can be allocated to tasks and services.</summary>
public sealed class AddressPlan
{
    private readonly HashSet<NetworkAddress> _kept;

    public AddressPlan(Subnet subnet, NetworkSpec spec)
    {
        NetworkAddress gateway = subnet.Contains(spec.Gateway) ? spec.Gateway : subnet.At(1);
        _kept = [gateway, .. spec.AuxiliaryAddresses.Select(static auxiliary => auxiliary.Address)];
        Subnet range = subnet.Contains(spec.IpRange.First) ? spec.IpRange : subnet;
        First = range.First == subnet.First ? subnet.At(1) : range.First;
        Last = range.Last == subnet.Last ? new(subnet.Last.Value - 1) : range.Last;
    }

    /// <summary>The first allocatable address. The subnet's network address is never allocated.</summary>
    public NetworkAddress First { get; }

    /// <summary>The last allocatable address. The broadcast address is never allocated.</summary>
    public NetworkAddress Last { get; }

    /// <summary>Whether the plan has no address to allocate.</summary>
    public bool IsEmpty => Last.Value + 1 <= First.Value + (UInt128)_kept.Count(IsWithin);

    /// <summary>Whether an address between <see cref="First"/> and <see cref="Last"/> may be allocated.</summary>
    public bool IsGiven(NetworkAddress address) => !_kept.Contains(address);

    private bool IsWithin(NetworkAddress address) => address.CompareTo(First) >= 0 && address.CompareTo(Last) <= 0;
}
