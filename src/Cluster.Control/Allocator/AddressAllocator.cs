using Cluster.Model.Addresses;

namespace Cluster.Control.Allocator;

/// <summary>
/// Enumerates the free addresses of a network once each, starting after the last allocated one and wrapping around. An
/// instance serves one pass or one command; addresses released meanwhile are found by the next instance.
/// </summary>
internal sealed class AddressAllocator
{
    private readonly NetworkRecord _network;
    private readonly IEnumerator<NetworkAddress> _free;
    private NetworkAddress _last;

    /// <summary>The free addresses that have been found and not taken.</summary>
    private readonly Queue<NetworkAddress> _ahead = [];

    /// <param name="avoided">An address that is about to be reserved.</param>
    public AddressAllocator(StoreView view, NetworkRecord network, NetworkAddress avoided = default)
    {
        (_network, _last) = (network, network.LastGiven);
        AddressPlan plan = new(network.Subnet, network.Spec);
        NetworkAddress next = _last.IsNone ? plan.First : new(_last.Value + 1);
        Subnet[] nodes = network.IsIngress ? NodesWithin(view, network.Subnet) : [];
        HashSet<NetworkAddress> reserved = [.. view.SlotAddressesOfNetwork(network.Spec.Name).Select(static one => one.Address), avoided];
        _free = view.FreeAddresses(network.Id, next, plan.Last).Concat(view.FreeAddresses(network.Id, plan.First, new(next.Value - 1)))
            .Where(address => !reserved.Contains(address))
            .Where(address => plan.IsGiven(address) && !Array.Exists(nodes, part => part.Contains(address))).GetEnumerator();
    }

    public NetworkId NetworkId => _network.Id;

    public bool IsUsedUp => !HasMoreThan(0);

    public bool HasMoreThan(int count)
    {
        while (_ahead.Count <= count && _free.MoveNext()) _ahead.Enqueue(_free.Current);
        return _ahead.Count > count;
    }

    /// <summary>Takes the next free address. The source must not be exhausted.</summary>
    public AttachedAddress Take()
    {
        Model.Invariant.Check(!IsUsedUp, "an address is taken where there is one");
        _last = _ahead.Dequeue();
        return new(_network.Id, _last);
    }

    /// <summary>Stores the position at which allocation continues, if an address was taken.</summary>
    public void Save(IRowWriter writer)
    {
        if (_last != _network.LastGiven) writer.Put(_network, _network with { LastGiven = _last });
    }

    public string Explain() => _network.Spec.IpRange.IsNone
        ? $"network {_network.Spec.Name} ({_network.Subnet}) has no free address; use a network with a larger subnet"
        : $"network {_network.Spec.Name} has no free address in its ip range {_network.Spec.IpRange}; use a network with a larger range";

    /// <summary>
    /// Returns the parts of the subnet that nodes use themselves. Nodes route packets for tasks on the ingress network
    /// into the mesh, so a node with the address of such a task would be cut off from the others. A bridge that covers
    /// the whole subnet is ignored, and only its own node suffers.
    /// </summary>
    private static Subnet[] NodesWithin(StoreView view, Subnet subnet) =>
    [
        .. view.Nodes.SelectMany(static node => (Subnet[])
            [new(node.Status.NetworkAddress, 32), new(node.DataPathAddress, 32), node.Description.BridgeSubnet])
            .Where(own => !own.IsNone && own.Overlaps(subnet) && own.PrefixLength > subnet.PrefixLength).Distinct(),
    ];
}

/// <summary>The address sources of the networks from which one pass allocates.</summary>
internal sealed class AddressAllocators(StoreView view)
{
    private readonly SortedDictionary<NetworkId, AddressAllocator> _sources = [];

    /// <summary>The maximum number of records that <see cref="Save"/> writes.</summary>
    public int Count => _sources.Count;

    /// <summary>Returns null if there is no such network.</summary>
    public AddressAllocator? Of(NetworkId id)
    {
        if (_sources.TryGetValue(id, out AddressAllocator? source)) return source;
        if (view.GetNetwork(id) is not { } network) return null;
        return _sources[id] = new(view, network);
    }

    /// <summary>Stores the positions. The sources that are opened afterwards find the addresses that were released meanwhile.</summary>
    public void Save(IRowWriter writer)
    {
        foreach (AddressAllocator source in _sources.Values) source.Save(writer);
        _sources.Clear();
    }
}
