using System.Net;
using Cluster.Network.Ipvs;
using Cluster.Network.Netlink;
using Xunit;

namespace Cluster.UnitTests.Network;

/// <summary>The bytes as the kernel's headers define them, written down by hand.</summary>
public sealed class IpvsTests
{
    private const string Service = "1400 0180 0600 0100 0200 0000 0800 0500 901f006d"; // IPVS_CMD_ATTR_SERVICE { AF, FWMARK }
    private const uint Mark = 0x6d001f90;

    private static readonly IpvsMessages Messages = new(30);
    private static readonly IpvsDestination Task = new(IPAddress.Parse("10.255.1.4"), 80, 1);

    [Fact]
    public void Asks_for_the_family() => Golden(
        "20000000 1000 0500 01000000 00000000 03 01 0000" + // GENL_ID_CTRL, CTRL_CMD_GETFAMILY
        "0900 0200 4950565300 000000", // CTRL_ATTR_FAMILY_NAME
        GenericMessages.Find(1, IpvsMessages.FamilyName));

    [Fact]
    public void Adds_a_service_by_its_mark() => Golden(
        "4c000000 1e00 0500 01000000 00000000 01 01 0000" + // IPVS_CMD_NEW_SERVICE
        "3800 0180" +
        "0600 0100 0200 0000" + // IPVS_SVC_ATTR_AF
        "0800 0500 901f006d" + // IPVS_SVC_ATTR_FWMARK
        "0700 0600 727200 00" + // IPVS_SVC_ATTR_SCHED_NAME rr
        "0c00 0700 00000000 ffffffff" + // IPVS_SVC_ATTR_FLAGS
        "0800 0800 00000000" + // IPVS_SVC_ATTR_TIMEOUT
        "0800 0900 ffffffff", // IPVS_SVC_ATTR_NETMASK
        Messages.AddService(1, Mark));

    [Fact]
    public void Puts_and_removes_destinations()
    {
        const string place = "1400 0100 0aff0104000000000000000000000000 0600 0200 0050 0000"; // IPVS_DEST_ATTR_ADDR, _PORT
        Golden(
            "68000000 1e00 0500 01000000 00000000 05 01 0000" + Service + // IPVS_CMD_NEW_DEST
            "4000 0280" + place +
            "0800 0300 00000000" + // IPVS_DEST_ATTR_FWD_METHOD: masquerading
            "0800 0400 01000000" + // IPVS_DEST_ATTR_WEIGHT
            "0800 0500 00000000 0800 0600 00000000", // IPVS_DEST_ATTR_U_THRESH, _L_THRESH
            Messages.PutDestination(1, Mark, Task, isNew: true));
        Assert.Equal(6, Messages.PutDestination(1, Mark, Task, isNew: false)[16]);
        Golden("48000000 1e00 0500 01000000 00000000 07 01 0000" + Service + "2000 0280" + place, Messages.RemoveDestination(1, Mark, Task));
    }

    [Fact]
    public void Reads_services_and_destinations_back()
    {
        Assert.Equal(Mark, IpvsMessages.ParseMark(Messages.AddService(1, Mark).AsSpan(NetlinkReader.HeaderBytes)));
        byte[] message = Messages.PutDestination(1, Mark, Task, isNew: true)[NetlinkReader.HeaderBytes..];
        Assert.Equal(Task, IpvsMessages.ParseDestination(message));
        for (int length = 0; length < message.Length; length++) Assert.Null(IpvsMessages.ParseDestination(message.AsSpan(0, length)));
    }

    private static void Golden(string hex, byte[] message) =>
        Assert.Equal(hex.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexStringLower(message));
}
