using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;
using Cluster.Network.Rules;

namespace Cluster.Network.Overlay;

/// <summary>The physical network between the nodes, as this node sees it.</summary>
/// <param name="Address">The address under which the other nodes know this one, or :: if that depends on the
/// route.</param>
/// <param name="Port">The port on which every node receives overlay traffic.</param>
/// <param name="Mtu">The largest IP packet.</param>
internal sealed record Underlay(IPAddress Address, int Port, int Mtu)
{
    /// <summary>The Ethernet, VXLAN and UDP headers around each packet.</summary>
    private const int Overhead = 14 + 8 + 8;

    /// <summary>The WireGuard and UDP headers.</summary>
    private const int EncryptionOverhead = 32 + 8;

    /// <summary>WireGuard pads a packet by up to this many bytes, unless the packet fills the MTU of its device.</summary>
    private const int EncryptionPadding = 15;

    private const int UsualMtu = 1500;

    /// <summary>The minimum MTU of IPv6.</summary>
    private const int SmallestEncryptedMtu = 1280;

    /// <summary>The default while the underlay is not known yet.</summary>
    public static readonly Underlay Usual = new(IPAddress.Any, 0, UsualMtu);

    /// <summary>
    /// The source address of packets. It is 0.0.0.0 or :: if no device has the node's address, as behind a NAT; the route to
    /// each node then decides.
    /// </summary>
    public IPAddress Source { get; init; } = Address;

    public IpVersion Ip => IpVersion.Of(Address);

    /// <summary>The largest IP packet within a tunnel.</summary>
    public int InnerMtu => Mtu - Overhead - HeaderBytes;

    /// <summary>Whether these packets travel inside WireGuard, or soon will, because all traffic is encrypted.</summary>
    public bool IsInWireGuard { get; init; }

    /// <summary>The underlay of encrypted networks, whose packets go through WireGuard.</summary>
    public Underlay Encrypted =>
        new(IPAddress.IPv6Any, EncryptedPort(Port), Math.Max(Mtu - EncryptionOverhead - HeaderBytes, SmallestEncryptedMtu));

    /// <summary>
    /// The MTU of the WireGuard devices. The kernel never fragments VXLAN over IPv6, so they take a tunnel packet with
    /// IPv6's minimum inside even if the link does not, and WireGuard's own packet is fragmented.
    /// </summary>
    public int WireGuardMtu => IsInWireGuard && Ip == IpVersion.V6
        ? Math.Max(Encrypted.Mtu, NetworkSpecValidator.SmallestIpv6Mtu + Overhead + HeaderBytes)
        : Encrypted.Mtu;

    /// <summary>The largest IP packet within a tunnel that crosses the link in one piece.</summary>
    public int UnfragmentedMtu
    {
        get
        {
            if (!IsInWireGuard) return InnerMtu;
            int left = InnerMtu - EncryptionOverhead - HeaderBytes;
            return left >= NetworkSpecValidator.SmallestIpv6Mtu ? left : left - EncryptionPadding;
        }
    }

    /// <summary>The MTU of the routing mesh's device, which serves IPv6 clients on any link.</summary>
    public int MeshMtu => DeviceSettings.HasIpv6 ? Math.Max(UnfragmentedMtu, NetworkSpecValidator.SmallestIpv6Mtu) : UnfragmentedMtu;

    /// <summary>Returns the underlay that this network's packets use.</summary>
    public Underlay For(NetworkAssignment network) => network.IsEncrypted ? Encrypted : this;

    private int HeaderBytes => Ip.HeaderBytes;

    /// <summary>Returns the last of the ports that the cluster reserves.</summary>
    public static int EncryptedPort(int tunnelPort) => tunnelPort + ClusterPorts.ForEncryption;

    /// <summary>
    /// Returns a network's MTU on this underlay: the requested value, capped at what the underlay can carry.
    /// </summary>
    public int MtuOf(NetworkAssignment network) =>
        network.IsLocal ? network.Mtu == 0 ? UsualMtu : network.Mtu : network.Mtu == 0 ? InnerMtu : Math.Min(network.Mtu, InnerMtu);

    /// <summary>Returns the MTU of the tasks' interfaces on a network.</summary>
    public int InterfaceMtuOf(NetworkAssignment network) => For(network).Fit(For(network).MtuOf(network));

    /// <summary>Reduces the MTU of an interface to what is left inside WireGuard, if packets travel there.</summary>
    public int Fit(int mtu)
    {
        if (!IsInWireGuard) return mtu;

        // An interface below IPv6's minimum would lose its addresses, so the kernel fragments the outer packets instead.
        int least = InnerMtu >= NetworkSpecValidator.SmallestIpv6Mtu ? NetworkSpecValidator.SmallestIpv6Mtu : 0;
        return Math.Min(mtu, Math.Max(UnfragmentedMtu, least));
    }

    /// <summary>Whether the network can carry IPv6, which has a minimum MTU.</summary>
    public bool CarriesIpv6(NetworkAssignment network) =>
        DeviceSettings.HasIpv6 && (network.IsIngress ? MeshMtu : MtuOf(network)) >= NetworkSpecValidator.SmallestIpv6Mtu;

    /// <summary>Returns the IP version of the traffic between this node and the others.</summary>
    public static IpVersion VersionOf(NetworkTable table) =>
        table.NodeAddress.IsV4 || !OverlayAddress.IsUsable(table.NodeAddress) ? IpVersion.V4 : IpVersion.V6;

    /// <summary>Returns the other nodes that may send overlay traffic, sorted.</summary>
    public static IReadOnlyList<IPAddress> OtherNodes(NetworkTable table) =>
        [.. table.Nodes.Select(node => node.Address).Where(table.IsPeer).Distinct().Order()
            .Select(address => address.ToIPAddress())];

    /// <summary>
    /// Returns the reason why other nodes cannot send overlay traffic to an address. Null if they can, or if the
    /// address is not known yet.
    /// </summary>
    public static string? WhyApart(NetworkAddress address) => address.IsNone || OverlayAddress.IsUsable(address)
        ? null
        : $"the managers know this node by {address}, which is a {(IPAddress.IsLoopback(address.ToIPAddress()) ? "loopback" : "link-local")} address";

    /// <summary>
    /// Removes unreachable nodes and their tasks from the table, or all other nodes if this node is itself unreachable.
    /// Local tasks are still served.
    /// </summary>
    public static NetworkTable WithinReach(NetworkTable table)
    {
        HashSet<NetworkAddress> apart = [.. table.Nodes.Where(IsApart).Select(static node => node.Address)];
        bool isApart = WhyApart(table.NodeAddress) is not null;
        return apart.Count == 0 && !isApart ? table : table with
        {
            Tasks = table.Tasks.Where(task => IsWithinReach(task.NodeAddress)).ToValueList(),
            Nodes = table.Nodes.Where(node => IsWithinReach(node.Address)).ToValueList(),
        };

        bool IsWithinReach(NetworkAddress address) => address == table.NodeAddress || (!isApart && !apart.Contains(address));

        bool IsApart(NodeEndpoint node)
        {
            if (node.Address.IsNone || node.Address == table.NodeAddress) return false;

            // The versions that answer no probes also have no tunnels over IPv6.
            return !table.IsPeer(node.Address) || (!node.Address.IsV4 && !node.AnswersProbes);
        }
    }

    /// <summary>
    /// Returns null while the node's address is unknown. If no local device has the address (behind a NAT), the MTU
    /// cannot be derived from it.
    /// </summary>
    public static Underlay? Find(NetworkAddress address, int port, RouteSocket routes)
    {
        if (address.IsNone) return null;
        IPAddress own = WhyApart(address) is null ? address.ToIPAddress() : IPAddress.Loopback;
        Link? device = DeviceOf(own, routes);
        return new Underlay(own, port, device is null or { Name: "lo" } ? UsualMtu : device.Mtu)
        {
            Source = device is null ? IpVersion.Of(own).Any : own,
        };
    }

    public static Link? DeviceOf(IPAddress address, RouteSocket routes)
    {
        int index = routes.AddressesOfDevices().FirstOrDefault(known => known.Address.Equals(address)).Index;
        return index == 0 ? null : routes.FindLink(index);
    }
}
