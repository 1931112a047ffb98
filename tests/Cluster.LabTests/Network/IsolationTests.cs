using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Network.Forwarding;
using Cluster.Network.Netlink;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>What one node keeps apart.</summary>
[Trait("Suite", "hosts")]
public sealed class IsolationTests
{
    [Fact]
    public async Task Containers_reach_each_other_by_published_ports_and_common_networks_only()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        TaskEndpoint web = await cluster.StartTaskAsync(cluster.AddService("web", 50, isPublished: true), node, 11);
        TaskEndpoint other = await cluster.StartTaskAsync(cluster.AddService("other", 51), node, 12);
        SafeFileHandle place = node.PlaceOf(other);
        IPAddress onBridge = await BridgeAddressAsync(node, web), gateway = IPAddress.Parse("172.31.240.1");
        Assert.True(await Sockets.IsClosedAsync(place, SocketType.Stream, onBridge, TestCluster.TargetPort));
        await InPlaceAsync(place, routes => routes.SetRoute(routes.GetLink("eth0"), new RouteSettings(new IPNetwork(onBridge, 32), gateway)));
        Assert.True(await Sockets.IsClosedAsync(place, SocketType.Stream, onBridge, TestCluster.TargetPort)); // by the node
        await InPlaceAsync(place, routes => routes.SetNeighbour(
            routes.GetLink("eth0"), Neighbour.At(NeighbourTable.Address, [2, 0x42, .. onBridge.GetAddressBytes()], gateway)));
        // over the bridge, though the node would not tell how
        Assert.True(await Sockets.IsClosedAsync(place, SocketType.Dgram, onBridge, TestCluster.TargetPort));
    }

    [Theory]
    [InlineData("10.0.1.12", "10.0.1.99", "10.0.1.11")]
    [InlineData("fd00:1::a00:10c", "fd00:1::a00:163", "fd00:1::a00:10b")]
    public async Task A_container_cannot_speak_for_another_address(string ownAddress, string forgedAddress, string targetAddress)
    {
        (IPAddress own, IPAddress forged, IPAddress target) =
            (IPAddress.Parse(ownAddress), IPAddress.Parse(forgedAddress), IPAddress.Parse(targetAddress));
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        TaskEndpoint web = await cluster.StartTaskAsync(cluster.AddService("web", 50), node, 11);
        TaskEndpoint other = await cluster.StartTaskAsync(cluster.AddService("other", 51), node, 12);
        SafeFileHandle place = node.PlaceOf(other);
        using Socket server = await Sockets.OpenAsync(node.PlaceOf(web), SocketType.Dgram, target);
        server.Bind(new IPEndPoint(target, 9999));
        await InPlaceAsync(place, routes => routes.AddAddress(routes.GetLink("eth1"), forged, 24));
        foreach (IPAddress from in (IPAddress[])[own, forged, own])
        {
            using Socket client = await Sockets.OpenAsync(place, SocketType.Dgram, from);
            client.Bind(new IPEndPoint(from, 0));
            await client.SendToAsync(from.GetAddressBytes(), new IPEndPoint(target, 9999));
        }

        for (int i = 0; i < 2; i++)
        {
            byte[] buffer = new byte[own.GetAddressBytes().Length];
            using CancellationTokenSource timeout = new(Eventually.Patience, TimeProvider.System);
            await server.ReceiveAsync(buffer, timeout.Token);
            Assert.Equal(own.GetAddressBytes(), buffer);
        }
    }

    /// <summary>The node missed the rules for internal tasks, and blamed another program.</summary>
    [Fact]
    public async Task A_container_whose_network_is_gone_before_it_does_not_become_internal()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        await cluster.StartTaskAsync(cluster.AddService("web", 50), node, 11);
        await node.ApplyAsync(cluster.Table with { Networks = [TestCluster.Ingress], Services = [], Tasks = [] });
        await node.MaintainAsync();
        Assert.DoesNotContain(InternalRules.Name, await node.Thread.RunAsync(() => Task.FromResult(Nftables.Tables().ToList())));
    }

    [Fact]
    public async Task A_container_on_internal_networks_answers_and_begins_nothing_beyond_them()
    {
        const int port = 9999;
        await using TestCluster cluster = await TestCluster.StartAsync();
        cluster.Network = TestCluster.App with { IsInternal = true, Mtu = 1300 };
        TestNode node = cluster.Nodes[0];
        ServiceEndpoint service = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint task = await cluster.StartTaskAsync(service, node, 11);
        SafeFileHandle place = node.PlaceOf(task);
        TaskEndpoint other = await cluster.StartTaskAsync(cluster.AddService("other", 51), cluster.Nodes[1], 12);
        foreach (SocketType type in (SocketType[])[SocketType.Stream, SocketType.Dgram])
        {
            foreach (TestHost host in (TestHost[])[node, cluster.Client])
            {
                await node.ServeAsync(host.Thread.Namespace, type, port, host.Name);
                Assert.True(await Sockets.IsClosedAsync(place, type, host.Address, port), $"{type} to {host.Name}");
            }

            foreach (TestNode entry in cluster.Nodes)
            {
                Assert.Equal(
                    $"{node.Name} {cluster.Client.Address}",
                    await Sockets.AskAsync(cluster.Client.Thread.Namespace, type, entry.Address, TestCluster.PublishedPort));
            }

            Assert.Equal(
                $"{cluster.Nodes[1].Name} 10.0.1.11",
                await Sockets.AskAsync(place, type, IPAddress.Parse("10.0.1.12"), TestCluster.TargetPort));
        }

        Assert.Equal(["10.0.1.51"], await NameQuery.AskAsync(place, "other"));
        Assert.Empty(await NameQuery.AskAsync(place, "example.com"));
        using IDisposable server = await NameQuery.ServeAsync(cluster.Nodes[1].PlaceOf(other), IPAddress.Any);
        await node.RestartAsync();
        await node.ApplyAsync(cluster.Table);
        await node.Thread.RunAsync(
            () => node.Plane.AttachAsync(TestNode.Request(task) with { Nameservers = ["10.0.1.12"] }, CancellationToken.None));
        Assert.Equal(["10.0.1.11"], await NameQuery.AskAsync(place, "example.com")); // the task asks, and not its node
        await InPlaceAsync(place, routes => Assert.Equal(1300, routes.GetLink("eth1").Mtu));
    }

    [Fact]
    public async Task A_network_with_larger_packets_than_nodes_can_send_is_refused()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        cluster.Network = TestCluster.App with { Mtu = 1451 };
        RuntimeException refused = await Assert.ThrowsAsync<RuntimeException>(
            () => cluster.StartTaskAsync(cluster.AddService("web", 50), cluster.Nodes[0], 11));
        Assert.False(refused.IsTemporary);
        Assert.Contains(
            "network app has an mtu of 1451, and the link from this node to the others allows 1450", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>A machine that forwarded before goes on with it.</summary>
    [Theory]
    [InlineData(false, "198.51.100.7")]
    [InlineData(true, "198.51.100.7")]
    [InlineData(false, "2001:db8:1::7")]
    [InlineData(true, "2001:db8:1::7")]
    public async Task A_node_becomes_nobodys_router(bool wasRouter, string address)
    {
        const int port = 9999;
        IPAddress behind = IPAddress.Parse(address);
        await using TestCluster cluster = await TestCluster.StartAsync(areRouters: wasRouter);
        (TestNode node, TestNode target) = (cluster.Nodes[0], cluster.Nodes[1]);
        await cluster.StartTaskAsync(cluster.AddService("web", 50), node, 11);
        await target.Thread.RunAsync(() =>
        {
            using RouteSocket routes = new();
            routes.AddAddress(routes.GetLink("lo"), behind, behind.GetAddressBytes().Length * 8);
            return Task.CompletedTask;
        });
        await target.ServeAsync(target.Thread.Namespace, SocketType.Stream, port, "behind", behind);
        await node.RouteAsync(behind, target.AddressLike(behind));
        await cluster.Client.RouteAsync(behind, node.AddressLike(behind));
        SafeFileHandle client = cluster.Client.Thread.Namespace;
        if (wasRouter) await Sockets.AskAsync(client, SocketType.Stream, behind, port);
        else Assert.True(await Sockets.IsClosedAsync(client, SocketType.Stream, behind, port));
    }

    private static async Task<IPAddress> BridgeAddressAsync(TestNode node, TaskEndpoint task) =>
        IPAddress.Parse((await node.Thread.RunAsync(() => node.Plane.AttachAsync(TestNode.Request(task), CancellationToken.None))).Addresses[^1]);

    private static async Task InPlaceAsync(SafeFileHandle place, Action<RouteSocket> change)
    {
        using RouteSocket routes = await Sockets.InPlaceAsync(place, () => new RouteSocket());
        change(routes);
    }
}
