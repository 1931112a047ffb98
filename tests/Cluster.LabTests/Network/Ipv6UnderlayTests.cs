using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Volumes.Promises;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Model.Paths;
using Cluster.Model.Volumes;
using Cluster.Network.Volumes;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Nodes that reach each other over IPv6. Only the first has an IPv4 address too.</summary>
[Trait("Suite", "hosts")]
public sealed class Ipv6UnderlayTests
{
    private const int ManyBytes = 300_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Tasks_and_clients_of_both_versions_reach_a_task_on_a_node_without_ipv4(bool isEncrypted)
    {
        await using TestCluster cluster = await TestCluster.StartOverIpv6Async();
        TestNode first = cluster.Nodes[0];
        TestNode third = cluster.Nodes[2];
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true, isEncrypted);
        ServiceEndpoint shop = cluster.AddService("shop", 51, isPublished: false, isEncrypted);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        SafeFileHandle task = third.PlaceOf(await cluster.StartTaskAsync(shop, third, 12));
        SafeFileHandle outside = cluster.Client.Thread.Namespace;
        (SafeFileHandle From, IPAddress To, int Port)[] ways =
        [
            (task, web.Addresses[0].Address.ToIPAddress(), TestCluster.TargetPort),
            (outside, first.Address, TestCluster.PublishedPort),
            (outside, third.Ipv6Address, TestCluster.PublishedPort),
            (third.Thread.Namespace, IPAddress.Loopback, TestCluster.PublishedPort),
            (cluster.Nodes[1].Thread.Namespace, third.Ipv6Address, TestCluster.PublishedPort),
        ];
        foreach ((SafeFileHandle from, IPAddress to, int port) in ways)
        {
            Assert.StartsWith(
                "node2 ",
                await Sockets.AskAsync(from, SocketType.Dgram, to, port),
                StringComparison.Ordinal
            );
            Assert.Equal(ManyBytes, await Sockets.ExchangeAsync(from, to, port, ManyBytes));
        }

        string seen = await Sockets.AskAsync(outside, SocketType.Stream, first.Address, TestCluster.PublishedPort);
        Assert.Contains(cluster.Client.Address.ToString(), seen, StringComparison.Ordinal);
        await cluster.StartProbingAsync();
        await PathContract.ExpectAsync(third, cluster.Nodes[1], PathState.Healthy, isEncrypted);
    }

    [Fact]
    public async Task All_traffic_is_encrypted_without_a_gap()
    {
        await using TestCluster cluster = await TestCluster.StartOverIpv6Async();
        await TrafficEncryptionContract.All_traffic_is_encrypted_without_a_gap(cluster);
    }

    [Fact]
    public async Task A_promise_about_a_volume_arrives()
    {
        await using TestCluster cluster = await TestCluster.StartOverIpv6Async();
        TestNode receiver = cluster.Nodes[1];
        PeerDatagrams datagrams = new();
        using CancellationTokenSource limit = new(Labs.Eventually.Patience, TimeProvider.System);
        await using IAsyncEnumerator<byte[]> received = datagrams
            .ReceiveAsync(limit.Token)
            .GetAsyncEnumerator(limit.Token);
        Task<bool> first = await receiver.Thread.RunAsync(() => Task.FromResult(received.MoveNextAsync().AsTask()));
        PeerDatagram promise = new(new VolumePeer(receiver.Id, receiver.NodeAddress, 4789, 0), [1, 2, 3]);
        await cluster.Nodes[2].Thread.RunAsync(() => datagrams.Send(promise));
        Assert.True(await first);
        Assert.Equal(promise.Payload, received.Current);
    }

    [Fact]
    public async Task Only_nodes_can_send_into_an_overlay_network()
    {
        const int Port = 9999;
        await using TestCluster cluster = await TestCluster.StartOverIpv6Async();
        ServiceEndpoint web = cluster.AddService("web", 50);
        TestNode sender = cluster.Nodes[0];
        TestNode target = cluster.Nodes[1];
        SafeFileHandle container = sender.PlaceOf(await cluster.StartTaskAsync(web, sender, 12));
        using Socket inside = await Sockets.OpenAsync(
            target.PlaceOf(await cluster.StartTaskAsync(web, target, 11)),
            SocketType.Dgram
        );
        IPEndPoint victim = new(IPAddress.Parse("10.0.1.11"), Port);
        inside.Bind(victim);
        byte[] hardware = [2, 0x42, .. victim.Address.GetAddressBytes()];
        ForgedPacket packet = new(
            TestCluster.App.Vni,
            hardware,
            new(IPAddress.Parse("10.0.1.12"), 1),
            victim,
            "forged"
        );

        await packet.SendAsync(container, target.Ipv6Address);
        await packet.SendAsync(cluster.Client.Thread.Namespace, target.Ipv6Address);
        await (packet with { Text = "node" }).SendAsync(sender.Thread.Namespace, target.Ipv6Address);
        Assert.Equal("node", await Sockets.ReceiveAsync(inside));
    }
}
