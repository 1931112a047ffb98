using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Network.Overlay;

namespace Cluster.Network;

/// <summary>Adds IPv6 alongside IPv4; see <see cref="DualStack"/>.</summary>
public sealed partial class NetworkDriver
{
    private volatile Model.Doctor.Finding[] _linkFindings = [];

    /// <summary>What <see cref="Doctor.NarrowLink"/> has found in the last table. Thread-safe.</summary>
    internal IReadOnlyList<Model.Doctor.Finding> LinkFindings => _linkFindings;

    /// <summary>
    /// Prepares a new task's namespace. Duplicate address detection and router advertisements are turned off, because
    /// its addresses are unique and there is no router.
    /// </summary>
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

    /// <summary>Makes networks IPv4-only if the kernel or the underlay cannot carry IPv6.</summary>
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
