using System.Net;
using Cluster.Network.Netlink;
using Xunit;

namespace Cluster.UnitTests.Network;

/// <summary>The bytes as the kernel's headers define them, written down by hand.</summary>
public sealed class NetlinkTests
{
    [Fact]
    public void Adds_an_address() => Golden(
        "28000000 1400 0506 07000000 00000000" + // length, RTM_NEWADDR, REQUEST|ACK|EXCL|CREATE, sequence, port
        "02 14 00 00 05000000" + // IPv4, /20, device 5
        "0800 0200 ac1ff001" + // IFA_LOCAL
        "0800 0100 ac1ff001", // IFA_ADDRESS
        RouteMessages.AddAddress(7, 5, IPAddress.Parse("172.31.240.1"), 20));

    [Fact]
    public void Adds_an_ipv6_address_that_counts_at_once() => Golden(
        "40000000 1400 0506 07000000 00000000" +
        "0a 40 02 00 05000000" + // IPv6, /64, IFA_F_NODAD, device 5
        "1400 0200 fd00000100000000000000000a000105" +
        "1400 0100 fd00000100000000000000000a000105",
        RouteMessages.AddAddress(7, 5, IPAddress.Parse("fd00:1::a00:105"), 64));

    [Fact]
    public void Sets_the_default_route() => Golden(
        "2c000000 1800 0505 01000000 00000000" + // RTM_NEWROUTE, REQUEST|ACK|REPLACE|CREATE
        "02 00 00 00 fe 04 00 01 00000000" + // main table, static, universe, unicast
        "0800 0500 ac1ff001" + // RTA_GATEWAY
        "0800 0400 02000000", // RTA_OIF
        RouteMessages.SetRoute(1, 2, RouteSettings.Default(IPAddress.Parse("172.31.240.1"))));

    [Fact]
    public void Takes_packets_for_the_loopback_from_a_device() => Golden(
        "48000000 1800 0505 01000000 00000000" +
        "0a 80 00 00 fe 04 00 02 00000000" + // RTN_LOCAL
        "1400 0100 00000000000000000000000000000001" +
        "0800 0400 05000000" +
        "0800 0600 05000100" + // RTA_PRIORITY: after others
        "0800 0f00 ff000000", // the table of local addresses
        RouteMessages.SetLocal(1, 5, IPAddress.IPv6Loopback));

    [Fact]
    public void Adds_a_pair_with_its_other_end_in_another_namespace() => Golden(
        "70000000 1000 0506 01000000 00000000" + // RTM_NEWLINK
        "00 00 0000 00000000 00000000 00000000" +
        "0800 0300 636c3100" + // IFLA_IFNAME cl1
        "4800 1280" + // IFLA_LINKINFO, nested
        "0900 0100 7665746800 000000" + // IFLA_INFO_KIND veth
        "3800 0280" + // IFLA_INFO_DATA
        "3400 0180" + // VETH_INFO_PEER
        "00 00 0000 00000000 00000000 00000000" +
        "0900 0300 6574683000 000000" + // eth0
        "0a00 0100 0242ac1ff005 0000" + // IFLA_ADDRESS
        "0800 1c00 09000000", // IFLA_NET_NS_FD
        RouteMessages.AddVeth(1, "cl1", "eth0", [2, 0x42, 172, 31, 240, 5], 9));

    [Fact]
    public void Joins_a_device_to_a_bridge_with_a_note() => Golden(
        "30000000 1000 0500 03000000 00000000" +
        "00 00 0000 04000000 01000000 01000000" + // device 4, up
        "0800 0a00 02000000" + // IFLA_MASTER
        "0700 1400 616200 00", // IFLA_IFALIAS
        RouteMessages.Join(3, 4, 2, "ab"));

    [Fact]
    public void Lets_packets_go_back_where_they_came_from() => Golden(
        "3c000000 1000 0500 03000000 00000000" +
        "00 00 0000 04000000 00000000 00000000" +
        "1c00 1280" + // IFLA_LINKINFO
        "0b00 0400 62726964676500 00" + // IFLA_INFO_SLAVE_KIND bridge
        "0c00 0580" + // IFLA_INFO_SLAVE_DATA
        "0500 0400 01 000000", // IFLA_BRPORT_MODE
        RouteMessages.EnableHairpin(3, 4));

    [Fact]
    public void Reads_a_device_back()
    {
        byte[] message = RouteMessages.Join(3, 4, 2, "whose it is");
        ReadOnlyMemory<byte> rest = message;
        Assert.True(NetlinkReader.TryNext(ref rest, out NetlinkMessage read));
        Assert.Equal((NetlinkType.NewLink, 3u, false, 0), (read.Type, read.Sequence, read.IsInterrupted, rest.Length));
        Assert.Equal(new Link(4, "", "whose it is", 2) { IsUp = true }, Link.Parse(read.Payload.Span));
    }

    [Fact]
    public void Asks_for_the_version_of_the_rules()
    {
        Golden("14000000 100a 0500 07000000 00000000 00 00 0000", RulesMessages.AskVersion(7)); // NFT_MSG_GETGEN
        byte[] answer = Message("00000001 0800 0100 00000102 0800 0200 0062b40c"); // NFTA_GEN_ID, NFTA_GEN_PROC_PID
        Assert.Equal(0x102u, RulesMessages.ParseVersion(answer));
    }

    [Fact]
    public void Truncated_input_ends_the_walk()
    {
        byte[] message = RouteMessages.Join(3, 4, 2, "ab");
        for (int length = 0; length < message.Length; length++)
        {
            ReadOnlyMemory<byte> rest = message.AsMemory(0, length);
            Assert.False(NetlinkReader.TryNext(ref rest, out _));
            Assert.True(NetlinkReader.Attribute(message.AsSpan(0, Math.Min(length, message.Length - 8)), 32, 99).IsEmpty);
        }
    }

    [Fact]
    public void Knows_a_list_that_changed_while_it_was_made()
    {
        NetlinkAnswer answer = new(3, NetlinkType.NewLink);
        Assert.False(answer.IsCompleteWith(Message("14000000 1000 0200 03000000 00000000 01000000")));
        Assert.False(answer.IsInterrupted);
        Assert.False(answer.IsCompleteWith(Message("14000000 1000 1200 03000000 00000000 02000000"))); // NLM_F_MULTI | NLM_F_DUMP_INTR
        Assert.False(answer.IsCompleteWith(Message("14000000 0300 0200 02000000 00000000 00000000"))); // the end of an earlier one
        Assert.True(answer.IsCompleteWith(Message("14000000 0300 0200 03000000 00000000 00000000")));
        Assert.Equal((true, 0, 2), (answer.IsInterrupted, answer.Error, answer.Payloads.Count));
    }

    [Fact]
    public void A_list_may_end_with_an_error()
    {
        NetlinkAnswer answer = new(3, NetlinkType.NewLink);
        Assert.True(answer.IsCompleteWith(Message("14000000 0300 0200 03000000 00000000 f4ffffff"))); // ENOMEM
        Assert.Equal(12, answer.Error);
    }

    private static byte[] Message(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));

    private static void Golden(string hex, byte[] message) =>
        Assert.Equal(hex.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexStringLower(message));
}
