using Cluster.Agent.Networking;
using Cluster.Model.Doctor;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Cluster.Network.Overlay;
using Cluster.Network.Rules;

namespace Cluster.Network.Doctor;

/// <summary>Names what a node cannot do because its link leaves tunnels less than the minimum MTU of IPv6. Pure.</summary>
internal static class NarrowLink
{
    private const int Needed = NetworkSpecValidator.SmallestIpv6Mtu;

    /// <param name="table">As the managers have sent it.</param>
    /// <param name="underlay">The node's link to the others.</param>
    public static Finding[] Check(NetworkTable table, Underlay underlay)
    {
        IEnumerable<Finding?> findings =
        [
            .. table.Networks.Select(network => CheckNetwork(network, underlay)),
            CheckDatagrams(table, underlay),
        ];
        return [.. findings.OfType<Finding>()];
    }

    private static Finding? CheckNetwork(NetworkAssignment network, Underlay underlay)
    {
        int mtu = underlay.For(network).MtuOf(network);
        if (network.IsIngress || network.Ipv6Subnet.IsNone || mtu >= Needed)
        {
            return null;
        }

        return Finding.Warning(
            Checks.Mtu,
            $"tasks on the network {network.Name} have no IPv6 address: IPv6 needs an MTU of {Needed}, "
                + $"and this node's link leaves {mtu}",
            "raise the MTU of the link between the nodes, or create the network without IPv6"
        );
    }

    /// <summary>The kernel fragments the packets of VXLAN over IPv4, and those of WireGuard, but no others.</summary>
    private static Finding? CheckDatagrams(NetworkTable table, Underlay underlay)
    {
        bool canFragment = underlay.Ip == IpVersion.V4 || underlay.IsInWireGuard;
        if (canFragment || underlay.InnerMtu >= Needed || table.Nodes.Count < 2)
        {
            return null;
        }

        bool hasDatagrams = table
            .Services.SelectMany(static service => service.PublishedPorts)
            .Any(static port => port.Mode == PublishMode.Ingress && port.Protocol != PortProtocol.Tcp);
        if (!hasDatagrams)
        {
            return null;
        }

        return Finding.Warning(
            Checks.Mtu,
            $"published UDP and SCTP ports lose packets of more than {underlay.InnerMtu} bytes between nodes",
            $"raise the MTU of the link between the nodes to {underlay.Mtu + Needed - underlay.InnerMtu}, "
                + "or run 'cluster node update --encrypt-traffic', which fragments them"
        );
    }
}
