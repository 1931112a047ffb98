using Cluster.Agent.Runtime;
using Cluster.Network.Bridge;

namespace Cluster.Network;

/// <summary>Where the node's own bridge and the networks of its containers meet.</summary>
public sealed partial class BridgeNetworkPlane
{
    /// <summary>Of this node's bridge, also before there is one; none: no subnet is free for it. Any thread.</summary>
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

    /// <summary>Managers give no network a subnet that a node has for its bridge, but a node may have been given one that a network has.</summary>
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
