using System.Net;
using Cluster.Model.States;
using Cluster.Network.Netlink;
using Xunit;

namespace Cluster.UnitTests.Network;

/// <summary>The bytes as the kernel's headers define them, written down by hand.</summary>
public sealed class NetlinkTunnelTests
{
    private static readonly byte[] HardwareAddress = [2, 0x42, 10, 0, 1, 5];

    [Fact]
    public void Adds_a_vxlan_device_in_another_namespace() => Golden(
        "80000000 1000 0506 01000000 00000000" + // RTM_NEWLINK
        "00 00 0000 00000000 00000000 00000000" +
        "0700 0300 767800 00" + // IFLA_IFNAME vx
        "0800 0400 aa050000" + // IFLA_MTU 1450
        "0a00 0100 02420a000105 0000" + // IFLA_ADDRESS
        "0800 1c00 09000000" + // IFLA_NET_NS_FD
        "3c00 1280" + // IFLA_LINKINFO
        "0a00 0100 76786c616e00 0000" + // IFLA_INFO_KIND vxlan
        "2c00 0280" + // IFLA_INFO_DATA
        "0800 0100 01100000" + // IFLA_VXLAN_ID 4097
        "0800 0400 c0000201" + // IFLA_VXLAN_LOCAL
        "0600 0f00 12b5 0000" + // IFLA_VXLAN_PORT 4789, big-endian
        "0500 0700 00 000000" + // IFLA_VXLAN_LEARNING
        "0500 0b00 01 000000", // IFLA_VXLAN_PROXY
        TunnelMessages.AddVxlan(
            1, "vx", new VxlanSettings(4097, IPAddress.Parse("192.0.2.1"), 4789, 1450, HardwareAddress, AnswersForNeighbours: true), 9));

    [Fact]
    public void Tells_each_table_of_a_neighbour()
    {
        Golden(
            "30000000 1c00 0505 01000000 00000000" + // RTM_NEWNEIGH, REQUEST|ACK|REPLACE|CREATE
            "02 000000 03000000 8000 00 00" + // IPv4, device 3, NUD_PERMANENT
            "0a00 0200 02420a000105 0000" + // NDA_LLADDR
            "0800 0100 0a000105", // NDA_DST
            NeighbourMessages.Set(1, 3, Neighbour.At(NeighbourTable.Address, HardwareAddress, IPAddress.Parse("10.0.1.5"))));
        Golden(
            // AF_BRIDGE, NTF_SELF
            "30000000 1c00 0505 01000000 00000000 07 000000 03000000 8000 02 00 0a00 0200 02420a000105 0000 0800 0100 c0000202",
            NeighbourMessages.Set(1, 3, Neighbour.At(NeighbourTable.Tunnel, HardwareAddress, IPAddress.Parse("192.0.2.2"))));
        Golden(
            "28000000 1d00 0500 01000000 00000000 07 000000 03000000 4000 04 00 0a00 0200 02420a000105 0000", // RTM_DELNEIGH, NUD_NOARP, NTF_MASTER
            NeighbourMessages.Delete(1, 3, Neighbour.At(NeighbourTable.Bridge, HardwareAddress, null)));
    }

    [Fact]
    public void Tells_of_ipv6_neighbours() => Golden(
        "3c000000 1c00 0505 01000000 00000000 0a 000000 03000000 8000 00 00" + // AF_INET6
        "0a00 0200 02420a000105 0000" +
        "1400 0100 fd00000100000000000000000a000105",
        NeighbourMessages.Set(1, 3, Neighbour.At(NeighbourTable.Address, HardwareAddress, IPAddress.Parse("fd00:1::a00:105"))));

    [Fact]
    public void Reads_the_entries_of_a_tunnel_back()
    {
        Neighbour[] entries =
        [
            Neighbour.At(NeighbourTable.Tunnel, HardwareAddress, IPAddress.Parse("192.0.2.2")),
            Neighbour.At(NeighbourTable.Address, HardwareAddress, IPAddress.Parse("10.0.1.5")),
            Neighbour.At(NeighbourTable.Address, HardwareAddress, IPAddress.Parse("fd00:1::a00:105")),
            Neighbour.At(NeighbourTable.Bridge, HardwareAddress, null),
        ];
        foreach (Neighbour entry in entries)
        {
            byte[] message = NeighbourMessages.Set(1, 3, entry)[NetlinkReader.HeaderBytes..];
            Assert.Equal(entry, NeighbourMessages.Parse(message, 3));
            Assert.Null(NeighbourMessages.Parse(message, 4)); // another device's
            // The last two bytes may be padding.
            for (int length = 0; length < message.Length - 2; length++) Assert.Null(NeighbourMessages.Parse(message.AsSpan(0, length), 3));
            message[8] = 2; // NUD_REACHABLE: learned
            Assert.Null(NeighbourMessages.Parse(message, 3));
        }
    }

    /// <summary>Where it comes from depends on the way, and its nodes have IPv6 addresses.</summary>
    [Fact]
    public void Makes_a_tunnel_to_inner_addresses()
    {
        string message = Convert.ToHexStringLower(TunnelMessages.AddVxlan(1, "vx", new VxlanSettings(4098, IPAddress.IPv6Any, 4793, 1370), null));
        Assert.Contains("14001100" + new string('0', 32), message, StringComparison.Ordinal); // IFLA_VXLAN_LOCAL6
        Neighbour entry = Neighbour.At(NeighbourTable.Tunnel, HardwareAddress, IPAddress.Parse("fd63:6c75:7374::1"));
        Assert.Equal(entry, NeighbourMessages.Parse(NeighbourMessages.Set(1, 3, entry)[NetlinkReader.HeaderBytes..], 3));
    }

    [Fact]
    public void Bars_the_way_beneath_that_of_wireguard()
    {
        IPNetwork all = IPNetwork.Parse("fd63:6c75:7374::/48");
        const string destination = "1400 0100 fd636c757374 00000000000000000000"; // RTA_DST
        Golden(
            "38000000 1800 0506 01000000 00000000" + // RTM_NEWROUTE, exclusively
            "0a 30 00 00 fe 02 00 07 00000000" + // RTPROT_KERNEL, RTN_UNREACHABLE
            destination +
            "0800 0600 ffffff7f", // RTA_PRIORITY: the last
            WireGuardMessages.AddBarrier(1, all));
        Golden(
            "54000000 1800 0505 01000000 00000000" + // RTM_NEWROUTE, in the place of another
            "0a 30 00 00 fe 04 00 01 00000000" +
            destination +
            "0800 0600 00040000" +
            "1400 0700 fd636c757374 00000000000000000001" + // RTA_PREFSRC
            "0800 0400 02000000", // RTA_OIF
            WireGuardMessages.SetRoute(1, 2, all, IPAddress.Parse("fd63:6c75:7374::1")));
    }

    [Fact]
    public void Reads_a_flow_and_names_it_again()
    {
        // CTA_TUPLE_ORIG
        const string original =
            "3400 0180 1400 0180 0800 0100 c0000264 0800 0200 c0000201 1c00 0280 0500 0100 11000000 0600 0200 15b30000 0600 0300 1f900000";
        // CTA_TUPLE_REPLY
        const string reply =
            "3400 0280 1400 0180 0800 0100 0aff0104 0800 0200 c0000264 1c00 0280 0500 0100 11000000 0600 0200 00500000 0600 0300 15b30000";
        Flow flow = FlowMessages.Parse(
            Convert.FromHexString(("02000000" + original + reply + "0600 1200 0201 0000").Replace(" ", "", StringComparison.Ordinal)))!;
        Assert.Equal(
            (PortProtocol.Udp, "192.0.2.1", 8080, "10.255.1.4", 80, false),
            (flow.Protocol, flow.Destination.ToString(), flow.Port, flow.AnswersFrom.ToString(), flow.AnswersFromPort, flow.IsAnswered));
        // IPCTNL_MSG_CT_NEW with CTA_STATUS and CTA_PROTOINFO, then IPCTNL_MSG_CT_DELETE
        Golden(
            "68000000 0001 0500 01000000 00000000 02 00 0000" + original + "0600 1200 0201 0000"
            + "0800 0300 00000008 1000 0480 0c00 0180 0500 0100 00000000",
            FlowMessages.CancelHandshake(1, flow.Key));
        Golden("50000000 0201 0500 01000000 00000000 02 00 0000" + original + "0600 1200 0201 0000", FlowMessages.Delete(1, flow.Key));
        Golden("14000000 0101 0103 01000000 00000000 00 00 0000", FlowMessages.List(1));
        Golden(
            "24000000 0101 0103 01000000 00000000 00 00 0000" +
            "0800 0300 00000000 0800 1a00 00000002", // CTA_STATUS, CTA_STATUS_MASK
            FlowMessages.ListUnanswered(1));
        Assert.Null(FlowMessages.Parse([2, 0, 0, 0]));
    }

    [Fact]
    public void Routes_marked_packets_by_a_table_of_their_own()
    {
        Golden(
            "4c000000 2000 0506 01000000 00000000" + // RTM_NEWRULE
            "02 00 00 00 00 00 00 01 00000000" + // IPv4, FR_ACT_TO_TBL
            "0800 0600 f4010000" + // FRA_PRIORITY 500
            "0800 0300 62723000" + // FRA_IIFNAME br0
            "0800 0a00 6873656d" + // FRA_FWMARK
            "0800 1000 ffffffff" + // FRA_FWMASK
            "0800 0f00 e8030000" + // FRA_TABLE
            "0500 1500 02 000000", // FRA_PROTOCOL, RTPROT_KERNEL
            RuleMessages.Add(1, new RoutingRule(NetlinkFamily.Ipv4, 500, "br0", 0x6d657368, 1000)));
        Golden(
            "34000000 1800 0505 01000000 00000000" +
            "02 00 00 00 fe 04 00 01 04000000" + // RTNH_F_ONLINK
            "0800 0500 a9fe0001" +
            "0800 0400 02000000" +
            "0800 0f00 e8030000", // RTA_TABLE
            RouteMessages.SetRoute(1, 2, RouteSettings.Default(IPAddress.Parse("169.254.0.1")) with { IsOnLink = true, Table = 1000 }));
    }

    [Fact]
    public void Takes_a_route_back_and_knows_those_of_a_device()
    {
        RouteSettings route = new(IPNetwork.Parse("10.255.0.5/32"), IPAddress.Parse("169.254.0.1"), IsOnLink: true);
        Golden(
            "34000000 1900 0500 01000000 00000000" + // RTM_DELROUTE
            "02 20 00 00 fe 04 00 01 04000000" +
            "0800 0100 0aff0005" + // RTA_DST
            "0800 0500 a9fe0001" +
            "0800 0400 02000000", // RTA_OIF
            RouteMessages.DeleteRoute(1, 2, route));
        byte[] listed = RouteMessages.SetRoute(1, 2, route)[NetlinkReader.HeaderBytes..];
        Assert.Equal(route.Destination, RouteMessages.ParseDestination(listed, null));
        Assert.Equal(route.Destination, RouteMessages.ParseDestination(listed, 2));
        Assert.Null(RouteMessages.ParseDestination(listed, 3));
        listed[4] = 255; // the kernel's own table of local addresses
        Assert.Null(RouteMessages.ParseDestination(listed, 2));
    }

    private static void Golden(string hex, byte[] message) =>
        Assert.Equal(hex.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexStringLower(message));
}
