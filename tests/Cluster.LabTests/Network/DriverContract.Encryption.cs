using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Network.Encryption;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>What stays between the nodes of an encrypted network.</summary>
internal static partial class DriverContract
{
    /// <summary>
    /// Through start, changes of keys, a restart of the daemon and another node. At the end a packet in clear shows that it would have been seen.
    /// </summary>
    private static async Task Encrypted_networks_show_nothing_beside(TestCluster cluster)
    {
        using LanCapture capture = await cluster.CaptureAsync();
        cluster.KnowsKeys = false;
        ServiceEndpoint vault = cluster.AddService("vault", 50, isEncrypted: true);
        TaskEndpoint server = await cluster.StartTaskAsync(vault, cluster.Nodes[1], 11),
            client = await cluster.StartTaskAsync(vault, cluster.Nodes[0], 12);
        IPAddress address = IPAddress.Parse("10.0.2.11");
        SafeFileHandle place = cluster.Nodes[0].PlaceOf(client);
        await using (await Conversation.BeginAsync(place, address)) Assert.True(await Sockets.IsClosedAsync(place, SocketType.Dgram, address, 80));

        cluster.KnowsKeys = true;
        await cluster.TellAsync();
        await using (Conversation conversation = await Conversation.BeginAsync(place, address))
        {
            await conversation.GoOnAsync();
            int lost = conversation.Lost; // of the first, before there is a session, perhaps
            for (int i = 0; i < 3; i++)
            {
                ValueList<TunnelKey> before = cluster.Nodes[0].Plane.TunnelKeysOf(cluster.Nodes[0].Id);
                foreach (TestNode node in cluster.Nodes) await node.MaintainAsync();
                Assert.NotEqual(before, cluster.Nodes[0].Plane.TunnelKeysOf(cluster.Nodes[0].Id));
                await conversation.GoOnAsync();
                await cluster.TellAsync();
                await conversation.GoOnAsync();
            }

            await cluster.Nodes[1].RestartAsync();
            await cluster.TellAsync();
            await cluster.Nodes[1].Thread.RunAsync(() => cluster.Nodes[1].Plane.ReconcileAsync([TestNode.Request(server)], CancellationToken.None));
            await conversation.GoOnAsync();
            Assert.Equal(lost, conversation.Lost);
        }

        Assert.Equal(300_000, await Sockets.ExchangeAsync(place, address, TestCluster.TargetPort, 300_000));
        await cluster.Nodes[2].Thread.RunAsync(() => cluster.Nodes[2].Plane.DestroyAsync(CancellationToken.None));
        await cluster.StartTaskAsync(vault, cluster.Nodes[2], 13);
        await using (Conversation conversation = await Conversation.BeginAsync(place, IPAddress.Parse("10.0.2.13"))) await conversation.GoOnAsync();
        Assert.Equal(0, capture.Found);

        await cluster.StartTaskAsync(cluster.AddService("open", 51), cluster.Nodes[1], 14);
        TaskEndpoint loud = await cluster.StartTaskAsync(cluster.AddService("loud", 52), cluster.Nodes[0], 15);
        await using (Conversation conversation = await Conversation.BeginAsync(cluster.Nodes[0].PlaceOf(loud), IPAddress.Parse("10.0.1.14")))
            await conversation.GoOnAsync();
        Assert.NotEqual(0, capture.Found);
    }

    /// <summary>
    /// Neither from a machine beside, at any address, nor from a node's programs, not even through WireGuard. The last packet is a task's, and shows
    /// that such packets arrive.
    /// </summary>
    private static async Task Encrypted_networks_take_nothing_in_clear(TestCluster cluster)
    {
        const int port = 9999, innerPort = 4793;
        (TestNode sender, TestNode node) = (cluster.Nodes[0], cluster.Nodes[1]);
        ServiceEndpoint vault = cluster.AddService("vault", 50, isEncrypted: true);
        TaskEndpoint task = await cluster.StartTaskAsync(vault, node, 11), other = await cluster.StartTaskAsync(vault, sender, 12);
        using Socket inTask = await Sockets.OpenAsync(node.PlaceOf(task), SocketType.Dgram),
            onNode = await Sockets.OpenAsync(node.Thread.Namespace, SocketType.Dgram, IPAddress.IPv6Any);
        inTask.Bind(new IPEndPoint(IPAddress.Any, port));
        onNode.Bind(new IPEndPoint(IPAddress.IPv6Any, port));
        ForgedPacket forged = new(
            TestCluster.Vault.Vni, [2, 0x42, 10, 0, 2, 11], new(IPAddress.Parse("10.0.2.12"), 1), new(IPAddress.Parse("10.0.2.11"), port), "forged");
        SafeFileHandle client = cluster.Client.Thread.Namespace;
        IPAddress outer = await cluster.Client.LinkLocalAddressAsync(node), inner = InnerAddress.Of(node.Plane.TunnelKeysOf(node.Id)[^1]);
        await forged.SendAsync(sender.Thread.Namespace, node.Address);
        await forged.SendAsync(client, node.Address, innerPort);
        await forged.SendAsync(client, outer, innerPort);
        await Assert.ThrowsAsync<SocketException>(() => forged.SendAsync(sender.Thread.Namespace, node.Address, innerPort));
        await Assert.ThrowsAsync<SocketException>(() => forged.SendAsync(sender.Thread.Namespace, inner, innerPort));

        using Socket plain = await Sockets.OpenAsync(client, SocketType.Dgram, outer);
        await plain.SendToAsync("plain"u8.ToArray(), new IPEndPoint(outer, port));
        Assert.Equal("plain", await Sockets.ReceiveAsync(onNode));
        using Socket honest = await Sockets.OpenAsync(sender.PlaceOf(other), SocketType.Dgram);
        await honest.SendToAsync("task"u8.ToArray(), new IPEndPoint(IPAddress.Parse("10.0.2.11"), port));
        Assert.Equal("task", await Sockets.ReceiveAsync(inTask));
    }
}
