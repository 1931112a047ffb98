using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Network.Overlay;

namespace Cluster.Network;

/// <summary>IPv6 beside IPv4: see <see cref="DualStack"/>.</summary>
public sealed partial class BridgeNetworkPlane
{
    /// <summary>In the namespace of a new task: nobody else can have its addresses, and there is no router that would tell it of others.</summary>
    private static void PrepareTask()
    {
        DeviceSettings.EnableIpv6("default"); // also where the node itself does without
        DeviceSettings.SetIpv6("default", "accept_dad", "0");
        DeviceSettings.SetIpv6("default", "accept_ra", "0");
    }

    private IEnumerable<string> AddressesOf(AttachedAddress own)
    {
        yield return own.Address.ToString();
        if (Known.FirstOrDefault(network => network.Id == own.NetworkId) is { Ipv6Subnet: { IsNone: false } ipv6 })
            yield return ipv6.AddressOf(own.Address).ToString();
    }

    /// <summary>Where the kernel or the way between the nodes has no room for it, networks have IPv4 only.</summary>
    private NetworkTable WithPossibleIpv6(NetworkTable table)
    {
        Underlay underlay = Underlay.Find(table.NodeAddress, _options.TunnelPort, _routes) ?? Underlay.Usual;
        return table with
        {
            Networks = table.Networks.Select(network => underlay.For(network).CarriesIpv6(network)
                ? network
                : network with { Ipv6Subnet = default }).ToValueList(),
        };
    }
}
