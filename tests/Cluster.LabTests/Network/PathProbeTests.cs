using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Model.Paths;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Probes through WireGuard. <see cref="DriverContract"/> has the plain path.</summary>
[Trait("Suite", "hosts")]
public sealed class PathProbeTests
{
    [Fact]
    public async Task Traffic_avoids_broken_paths_while_all_of_it_is_encrypted()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        await cluster.EncryptAsync();
        await PathContract.Traffic_avoids_broken_paths_and_failed_tasks(cluster);
    }

    [Fact]
    public async Task An_encrypted_network_has_its_own_path_and_keeps_its_last_tasks()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode entry = cluster.Nodes[0];
        ServiceEndpoint web = cluster.AddService("web", 50, isEncrypted: true);
        ServiceEndpoint shop = cluster.AddService("shop", 51, isEncrypted: true);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        SafeFileHandle caller = entry.PlaceOf(await cluster.StartTaskAsync(shop, entry, 20));
        await cluster.StartProbingAsync();
        await PathContract.ExpectAsync(entry, cluster.Nodes[1], PathState.Healthy, isEncrypted: true);

        await PathContract.DropAsync(cluster, "oifname host2 udp dport 4790-4793");
        await PathContract.ExpectNamesAsync(caller, "10.0.2.12");
        await PathContract.ExpectAsync(entry, cluster.Nodes[1], PathState.Healthy);

        await PathContract.DropAsync(cluster, "oifname host3 udp dport 4790-4793");
        await PathContract.ExpectNamesAsync(caller, "10.0.2.11", "10.0.2.12");
        Assert.Equal(web.Id, Assert.Single(entry.Plane.Paths.CutOffServices));
    }

    [Fact]
    public async Task Containers_and_other_machines_cannot_send_into_the_probe_network()
    {
        const int Port = 9999;
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode sender = cluster.Nodes[0];
        TestNode target = cluster.Nodes[1];
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("web", 50), sender, 11);
        using SafeFileHandle probes = Cluster.Network.Interop.Open(target.Options.RunDirectory + "/paths/plain");
        using Socket inside = await Sockets.OpenAsync(probes, SocketType.Dgram);
        inside.Bind(new System.Net.IPEndPoint(target.Address, Port));
        byte[] hardware = [2, 0x42, .. target.Address.GetAddressBytes()];
        ForgedPacket packet = new(4095, hardware, new(sender.Address, 1), new(target.Address, Port), "forged");

        await packet.SendAsync(sender.PlaceOf(task), target.Address);
        await packet.SendAsync(cluster.Client.Thread.Namespace, target.Address);
        await (packet with { Text = "node" }).SendAsync(sender.Thread.Namespace, target.Address);
        Assert.Equal("node", await Sockets.ReceiveAsync(inside));
    }
}
