using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Networking;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Networks that one machine has for itself: two containers on the first, one on the second, which is internal.</summary>
[Trait("Suite", "hosts")]
public sealed class LocalNetworkTests
{
    private const int Port = 80;

    private static readonly NetworkAssignment Shop = new(new NetworkId(21), "shop", 0, Subnet.Parse("10.0.1.0/24"), false);

    private static readonly NetworkAssignment Other = new(new NetworkId(22), "other", 0, Subnet.Parse("10.0.3.0/24"), false) { IsInternal = true };

    private static readonly TaskEndpoint
        One = Container(1, Shop, "10.0.1.2"), Two = Container(2, Shop, "10.0.1.3"), Three = Container(3, Other, "10.0.3.2");

    private static readonly NetworkTable Table = new(
        [Shop, Other], [Names("one", One, Shop), Names("two", Two, Shop), Names("three", Three, Other)], [One, Two, Three]);

    [Fact]
    public async Task Containers_find_and_reach_each_other_on_common_networks_only()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        await cluster.StartTaskAsync(cluster.AddService("web", 50, isPublished: true), node, 3); // with the same subnet and address
        await StartAsync(node);
        foreach (TaskEndpoint task in (TaskEndpoint[])[Two, Three])
            await node.ServeAsync(node.PlaceOf(task), SocketType.Stream, Port, $"of{task.Id.Value}");
        await CheckAsync(node);

        await node.RestartAsync();
        await StartAsync(node);
        await AsksClusterAsync(); // of which nothing was told yet
        await node.ApplyAsync(cluster.Table);
        await AsksClusterAsync();
        await CheckAsync(node);
        await node.ApplyAsync(NetworkTable.Empty); // as when the node leaves its cluster
        await CheckAsync(node);

        async Task AsksClusterAsync() => Assert.Equal(
            "node1 192.0.2.100",
            await Sockets.AskAsync(cluster.Client.Thread.Namespace, SocketType.Stream, node.Address, TestCluster.PublishedPort));
    }

    private static async Task StartAsync(TestNode node)
    {
        await node.Thread.RunAsync(() => node.Plane.ApplyLocalAsync(Table, CancellationToken.None));
        foreach (TaskEndpoint task in Table.Tasks) await node.AttachAsync(task);
    }

    private static async Task CheckAsync(TestNode node)
    {
        Assert.Equal(["10.0.1.2", "10.0.1.3"], await NameQuery.AskAsync(node.PlaceOf(One), "db"));
        Assert.Equal(["10.0.1.3"], await NameQuery.AskAsync(node.PlaceOf(One), "two"));
        Assert.Equal(["10.0.3.2"], await NameQuery.AskAsync(node.PlaceOf(Three), "db"));
        Assert.Empty(await NameQuery.AskAsync(node.PlaceOf(Three), "two"));
        Assert.Equal("of2 10.0.1.2", await Sockets.AskAsync(node.PlaceOf(One), SocketType.Stream, IPAddress.Parse("10.0.1.3"), Port));
        Assert.True(await Sockets.IsClosedAsync(node.PlaceOf(One), SocketType.Stream, IPAddress.Parse("10.0.3.2"), Port));
        Assert.True(await Sockets.IsClosedAsync(node.PlaceOf(Three), SocketType.Stream, IPAddress.Parse("10.0.1.3"), Port));
    }

    private static TaskEndpoint Container(byte number, NetworkAssignment network, string address) => new()
    {
        Id = new TaskId(number),
        ServiceId = new ServiceId(number),
        NodeId = default,
        NodeAddress = default,
        Addresses = [new AttachedAddress(network.Id, NetworkAddress.Parse(address))],
        TakesConnections = true,
    };

    private static ServiceEndpoint Names(string name, TaskEndpoint task, NetworkAssignment network) =>
        new() { Id = task.ServiceId, Name = name, Networks = [new NetworkAttachment(network.Name, network.Id, ["db"])] };
}
