using System.Net;
using Cluster.Model.Specs;
using Cluster.Network.Discovery;
using Cluster.Network.Netlink;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class ServiceChangeTests
{
    private static readonly VirtualService Web = Service("10.0.1.2", "10.0.1.11", "10.0.1.12"), Shop = Service("10.0.1.3", "10.0.1.21");

    [Fact]
    public void Nothing_changes_between_equal_services() =>
        Assert.True(ServiceMapChange.Between([Web, Shop], [Service("10.0.1.3", "10.0.1.21"), Web]).IsEmpty);

    [Fact]
    public void A_new_service_and_one_that_is_gone_have_rows_in_both_maps()
    {
        string[] rows = ["cl_services 0a000103 cl_one_of_1", "cl_tasks 0a00010300000000 0a000115"];
        AssertRows([], rows, ServiceMapChange.Between([Web], [Web, Shop]));
        AssertRows(rows, [], ServiceMapChange.Between([Web, Shop], [Web]));
    }

    [Fact]
    public void One_task_more_leaves_the_others_where_they_are() => AssertRows(
        ["cl_services 0a000102 cl_one_of_2"], ["cl_services 0a000102 cl_one_of_3", "cl_tasks 0a00010202000000 0a00010d"],
        ServiceMapChange.Between([Web], [Service("10.0.1.2", "10.0.1.11", "10.0.1.12", "10.0.1.13")]));

    [Fact]
    public void A_task_in_another_ones_place_takes_its_number() => AssertRows(
        ["cl_tasks 0a00010201000000 0a00010c"], ["cl_tasks 0a00010201000000 0a00010d"],
        ServiceMapChange.Between([Web], [Service("10.0.1.2", "10.0.1.11", "10.0.1.13")]));

    [Theory]
    [InlineData(true, "10.0.1.11 10.0.1.12", "10.0.1.11")]
    [InlineData(true, "10.0.1.11", "10.0.1.12")]
    [InlineData(true, "10.0.1.11", "")]
    [InlineData(true, "", "10.0.1.11")]
    [InlineData(false, "10.0.1.11", "10.0.1.12 10.0.1.11")]
    [InlineData(false, "", "")]
    public void Flows_get_stuck_when_a_task_leaves_or_there_was_none(bool may, string before, string after)
    {
        Assert.Equal(may, VirtualService.MayHaveStuckFlows([Shop, With(before)], [With(after), Shop]));
        Assert.Equal(after.Length > 0, VirtualService.MayHaveStuckFlows([Shop], [With(after), Shop]));

        static VirtualService With(string tasks) => Service("10.0.1.2", tasks.Split(' ', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public void Asks_the_kernel_for_one_transaction()
    {
        MapElement removed = new(NetlinkFamily.Ipv4, "m", [10, 0, 1, 2], null, "c"),
            added = new(NetlinkFamily.Ipv4, "m", [10, 0, 1, 2], [10, 0, 1, 3]);
        string expected =
            "1c000000 1000 0100 07000000 00000000 00 00 000a 0800 0100 00000009" + // NFNL_MSG_BATCH_BEGIN for nf_tables, NFNL_BATCH_GENID 9
            "50000000 0e0a 0100 07000000 00000000 02 00 0000" + // NFT_MSG_DELSETELEM, IPv4
            "0600 0100 7400 0000 0600 0200 6d00 0000" + // the table t, its map m
            "2c00 0380 2800 0180 0c00 0180 0800 0100 0a000102" + // NFTA_SET_ELEM_KEY
            "1800 0280 1400 0280 0800 0100 fffffffc 0600 0200 6300 0000" + // NFTA_SET_ELEM_DATA: NFT_GOTO c
            "44000000 0c0a 0504 07000000 00000000 02 00 0000" + // NFT_MSG_NEWSETELEM, with CREATE; the last is acknowledged
            "0600 0100 7400 0000 0600 0200 6d00 0000" +
            "2000 0380 1c00 0180 0c00 0180 0800 0100 0a000102 0c00 0280 0800 0100 0a000103" +
            "14000000 1100 0100 07000000 00000000 00 00 000a"; // NFNL_MSG_BATCH_END
        Assert.Equal(
            expected.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexStringLower(MapMessages.Change(7, "t", 9, [removed], [added])));
    }

    private static VirtualService Service(string address, params string[] tasks) =>
        new(IPAddress.Parse(address), tasks.Select(IPAddress.Parse).ToValueList());

    private static void AssertRows(string[] removed, string[] added, ServiceMapChange change)
    {
        Assert.Equal(removed, change.Removed.Select(Row));
        Assert.Equal(added, change.Added.Select(Row));
    }

    private static string Row(MapElement element) =>
        $"{element.Map} {Convert.ToHexStringLower(element.Key)} {element.Chain ?? Convert.ToHexStringLower(element.Value!)}";
}
