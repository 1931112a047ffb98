using Cluster.Model.Addresses;

namespace Cluster.Control.Allocation;

/// <summary>
/// The free addresses of a network, each once: from behind the one that was given last to the end, then from the beginning. For one pass or one
/// command; what is given back meanwhile is found by the next one.
/// </summary>
internal sealed class AddressSource
{
    private readonly NetworkRecord _network;
    private readonly IEnumerator<NetworkAddress> _free;
    private NetworkAddress _last;
    private bool _isAtNext;
    private bool _isUsedUp;

    public AddressSource(StoreView view, NetworkRecord network)
    {
        (_network, _last) = (network, network.LastGiven);
        AddressPlan plan = new(network.Subnet, network.Spec);
        NetworkAddress next = _last.IsNone ? plan.First : new(_last.Value + 1);
        Subnet[] nodes = network.IsIngress ? NodesWithin(view, network.Subnet) : [];
        _free = view.FreeAddresses(network.Id, next, plan.Last).Concat(view.FreeAddresses(network.Id, plan.First, new(next.Value - 1)))
            .Where(address => plan.IsGiven(address) && !Array.Exists(nodes, part => part.Contains(address))).GetEnumerator();
    }

    public NetworkId NetworkId => _network.Id;

    public bool IsUsedUp
    {
        get
        {
            if (!_isAtNext) (_isAtNext, _isUsedUp) = (true, !_free.MoveNext());
            return _isUsedUp;
        }
    }

    /// <summary>Not when it is used up.</summary>
    public AttachedAddress Take()
    {
        Model.Invariant.Check(!IsUsedUp, "an address is taken where there is one");
        _isAtNext = false;
        _last = _free.Current;
        return new(_network.Id, _last);
    }

    /// <summary>Writes down where to go on, if an address was taken.</summary>
    public void Save(IRowWriter writer)
    {
        if (_last != _network.LastGiven) writer.Put(_network, _network with { LastGiven = _last });
    }

    public string Explain() => _network.Spec.IpRange.IsNone
        ? $"network {_network.Spec.Name} ({_network.Subnet}) has no free address"
        : $"network {_network.Spec.Name} has no free address in its ip range {_network.Spec.IpRange}";

    /// <summary>
    /// What nodes have of the subnet themselves. They lead packets for tasks on the ingress network into the mesh, so a node with the address of such
    /// a task would be cut off from the others. A bridge that takes all of it has to be borne by its node alone.
    /// </summary>
    private static Subnet[] NodesWithin(StoreView view, Subnet subnet) =>
    [
        .. view.Nodes.SelectMany(static node => (Subnet[])
            [new(node.Status.NetworkAddress, 32), new(node.DataPathAddress, 32), node.Description.BridgeSubnet])
            .Where(own => !own.IsNone && own.Overlaps(subnet) && own.PrefixLength > subnet.PrefixLength).Distinct(),
    ];
}
