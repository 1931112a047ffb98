using System.Net;
using Cluster.Agent.Networking;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Network.Bridge;
using Cluster.Network.Discovery;
using Cluster.Network.Dns;
using Cluster.Network.Netlink;
using Cluster.Network.Overlay;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class DualStackTests
{
    private static readonly Subnet Ipv6 = Subnet.Parse("fd00:1::/64");

    private static readonly IReadOnlyDictionary<NetworkId, DnsRecords> Names = DnsRecords.Read(DualStack(NetworkTables.Sample()));

    [Fact]
    public void Names_stand_for_ipv6_addresses_too()
    {
        DnsRecords app = Names[NetworkTables.App];
        Assert.Equal("fd00:1::a00:102", string.Join(' ', app.FindIpv6("web")!));
        Assert.Equal("fd00:1::a00:10b fd00:1::a00:10c", string.Join(' ', app.FindIpv6("tasks.web")!));
        Assert.Equal("Web", app.FindName(IPAddress.Parse("fd00:1::a00:102")));
        Assert.Null(app.FindIpv6("db"));
        Assert.Empty(Names[NetworkTables.Back].FindIpv6("db")!); // has IPv4 only
    }

    [Fact]
    public async Task Answers_for_ipv6_addresses()
    {
        TaskNameServer server = new(
            NetworkTables.Task(1), [NetworkTables.App], () => [IPAddress.Parse("127.0.0.99")], () => Names,
            DnsTests.Forwarder(TimeProvider.System));
        byte[] query = DnsTests.Query("tasks.web", DnsType.Ipv6Address), answer = (await server.AnswerAsync(query, false, default))!;
        Assert.Equal((0, 2, query.Length + 2 * (12 + 16)), (answer[3] & 0x0f, answer[7], answer.Length));
        string reverse = string.Join('.', "fd00000100000000000000000a000102".Reverse()) + ".ip6.arpa";
        Assert.Equal(1, (await server.AnswerAsync(DnsTests.Query(reverse, DnsType.Pointer), false, default))![7]);
        Assert.Equal(IPAddress.Parse("fd00:1::a00:102"), TaskNameServer.ReverseAddress(reverse));
        Assert.Null(TaskNameServer.ReverseAddress(reverse[2..]));
        Assert.Null(TaskNameServer.ReverseAddress("x" + reverse[1..]));
    }

    [Fact]
    public void Connections_to_services_are_sent_to_tasks_for_each_family()
    {
        string rules = TaskRuleset.Render(40001, 40002, Names[NetworkTables.App].Services, [0, 2], isDualStack: true);
        Assert.Contains("elements = { 10.0.1.2 : goto cl_one_of_2, 10.0.1.3 : goto cl_one_of_0 }", rules, StringComparison.Ordinal);
        Assert.Contains("elements = { fd00:1::a00:102 : goto cl_one_of_2, fd00:1::a00:103 : goto cl_one_of_0 }", rules, StringComparison.Ordinal);
        Assert.Contains(
            "elements = { fd00:1::a00:102 . 0 : fd00:1::a00:10b, fd00:1::a00:102 . 1 : fd00:1::a00:10c }", rules, StringComparison.Ordinal);
        Assert.Contains("dnat to ip6 daddr . ct mark map @cl_tasks", rules, StringComparison.Ordinal);
    }

    [Fact]
    public void A_task_asks_and_answers_for_its_own_addresses_only()
    {
        string rules = EndpointRules.Render(
            new TaskDevice(TaskId.Parse("0123456789abcdefghijklmno"), IPAddress.Parse("10.0.1.11")), IPAddress.Parse("10.0.1.1"), Ipv6);
        Assert.Contains(
            "ether saddr 02:42:0a:00:01:0b ether daddr 02:42:0a:00:01:01 ip6 saddr fd00:1::a00:10b accept\n", rules, StringComparison.Ordinal);
        Assert.Contains(
            "nd-neighbor-advert @th,64,128 != { 0xfd00000100000000000000000a00010b, 0xfe8000000000000000420afffe00010b } drop",
            rules,
            StringComparison.Ordinal);
        Assert.Contains(
            "ether daddr { 02:42:0a:00:01:01, 33:33:ff:00:01:01 } ip6 saddr { fd00:1::a00:10b, fe80::42:aff:fe00:10b }",
            rules,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_tunnel_answers_for_both_addresses_of_a_task()
    {
        RemoteTask task = new(IPAddress.Parse("10.0.1.12"), IPAddress.Parse("192.0.2.2"));
        Assert.Equal(3, task.Entries(default).Count);
        Assert.Contains(Neighbour.At(NeighbourTable.Address, [2, 0x42, 10, 0, 1, 12], IPAddress.Parse("fd00:1::a00:10c")), task.Entries(Ipv6));
        Assert.Equal(task, RemoteTask.From(task.Entries(Ipv6)[^1]));
    }

    [Fact]
    public void Subnets_that_follow_from_others_overlap_as_little()
    {
        Assert.Equal("fd63:6c75:a00:100::/64", Cluster.Model.Addresses.DualStack.Beside(Subnet.Parse("10.0.1.0/24")).ToString());
        Assert.Equal("fd63:6c75:a00:100::a00:102", Cluster.Model.Addresses.DualStack.Beside(Subnet.Parse("10.0.1.0/24"))
            .AddressOf(NetworkAddress.Parse("10.0.1.2")).ToString());
    }

    private static NetworkTable DualStack(NetworkTable table) => table with
    {
        Networks = table.Networks.Select(network => network.Id == NetworkTables.App ? network with { Ipv6Subnet = Ipv6 } : network).ToValueList(),
    };
}
