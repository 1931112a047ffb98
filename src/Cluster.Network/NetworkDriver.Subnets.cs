using Cluster.Agent.Runtime;
using Cluster.Network.Bridge;

namespace Cluster.Network;

/// <summary>Handles conflicts between the node's bridge subnet and the subnets of its containers' networks.</summary>
public sealed partial class NetworkDriver
{
    private readonly RoutedSubnets _routed;
    private List<(string Network, Model.Addresses.Subnet Subnet)> _overlaps = [];

    /// <summary>See <see cref="NodeDescription.RoutedSubnets"/>. Any thread.</summary>
    public ValueList<Model.Addresses.Subnet> RoutedSubnets
    {
        get
        {
            try
            {
                return _routed.Read();
            }
            catch (IOException)
            {
                return [];
            }
        }
    }

    /// <summary>
    /// The subnet of this node's bridge, even before the bridge exists. None if no subnet is free. Thread-safe.
    /// </summary>
    public Model.Addresses.Subnet BridgeSubnet
    {
        get
        {
            try
            {
                using RouteSocket routes = new();
                return Model.Addresses.Subnet.Parse(new NodeBridge(_options).FindSubnet(routes).ToString());
            }
            catch (IOException)
            {
                return default;
            }
        }
    }

    /// <summary>Warns once of each network that hides a subnet from the containers of this node.</summary>
    private void WatchOverlaps()
    {
        NetworkAssignment[] networks = [.. _table.Networks.Where(static network => !network.IsIngress)];
        ValueList<Model.Addresses.Subnet> routed = networks.Length == 0 ? [] : RoutedSubnets;
        List<(string Network, Model.Addresses.Subnet Subnet)> found =
            [.. networks.SelectMany(
                network => routed.Where(network.Subnet.Overlaps).Select(subnet => (network.Name, subnet)))];
        foreach ((string network, Model.Addresses.Subnet subnet) in found.Except(_overlaps))
            LogOverlap(network, subnet);
        _overlaps = found;
    }

    /// <summary>
    /// Managers never give a network a subnet that a node's bridge uses, but a node may have been configured with a
    /// network's subnet.
    /// </summary>
    private void CheckSubnets(ValueList<AttachedAddress> wanted)
    {
        if (_options.BridgeSubnet is not { } given) return;
        Model.Addresses.Subnet bridge = Model.Addresses.Subnet.Parse(given);
        if (Known.FirstOrDefault(network => network.Subnet.Overlaps(bridge) && wanted.Any(own => own.NetworkId == network.Id)) is { } network)
            throw new RuntimeException(
                $"network {network.Name} ({network.Subnet}) overlaps {bridge}, which clusterd was given on this node with --bridge-subnet: "
                    + "start it with another one", IsTemporary: false);
    }
}
