using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Networking;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Addresses;
using Cluster.Model.Encryption;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Network.Encryption;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Traffic encryption with firewalls, faults and a NAT. See also <see cref="TrafficEncryptionContract"/>.</summary>
[Trait("Suite", "hosts")]
public sealed class TrafficEncryptionTests
{
    private static readonly IPAddress Server = IPAddress.Parse("10.0.1.11");

    [Theory]
    [InlineData("udp dport 4790-4792 drop")]
    [InlineData("iifname != \"eth0\" udp dport 4789 drop")]
    public async Task Reports_the_nodes_that_a_firewall_would_cut_off(string rule)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        SafeFileHandle client = await StartTasksAsync(cluster);
        await FilterAsync(cluster.Nodes[1], rule);
        await cluster.EnterAsync(EncryptionStage.Accepting);
        await cluster.Nodes[1].MissesAsync(cluster.Nodes[0].Id, cluster.Nodes[2].Id);
        await AssertAnswersAsync(client);
        await cluster.Nodes[1].MissesAsync(cluster.Nodes[0].Id, cluster.Nodes[2].Id);

        await FilterAsync(cluster.Nodes[1], "");
        foreach (TestNode node in cluster.Nodes)
            await node.MissesAsync();
    }

    [Fact]
    public async Task A_new_key_on_a_blocked_port_cuts_nothing()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        SafeFileHandle client = await StartTasksAsync(cluster);
        TestNode server = cluster.Nodes[1];
        TunnelKey first = Assert.Single(server.Plane.TunnelKeysOf(server.Id));
        await FilterAsync(server, "udp dport 4791-4792 drop");
        await cluster.EncryptAsync();
        for (int round = 0; round < 3; round++)
        {
            await server.MaintainAsync();
            await cluster.TellAsync();
            await AssertAnswersAsync(client);
        }

        Assert.Equal(first, server.Plane.TunnelKeysOf(server.Id)[0]);
        Assert.Equal(2, server.Plane.TunnelKeysOf(server.Id).Count);
    }

    [Fact]
    public async Task Accepts_nothing_in_clear_even_from_a_node()
    {
        const int port = 9999;
        await using TestCluster cluster = await TestCluster.StartAsync();
        ServiceEndpoint web = cluster.AddService("web", 50);
        TestNode stale = cluster.Nodes[0];
        SafeFileHandle clear = stale.PlaceOf(await cluster.StartTaskAsync(web, stale, 12));
        SafeFileHandle server = cluster.Nodes[1].PlaceOf(await cluster.StartTaskAsync(web, cluster.Nodes[1], 11));
        SafeFileHandle honest = cluster.Nodes[2].PlaceOf(await cluster.StartTaskAsync(web, cluster.Nodes[2], 13));
        using Socket receiver = await Sockets.OpenAsync(server, SocketType.Dgram);
        receiver.Bind(new IPEndPoint(IPAddress.Any, port));
        await SendAsync(clear, "clear"u8.ToArray());
        Assert.Equal("clear", await Sockets.ReceiveAsync(receiver));

        await cluster.EncryptAsync();
        await stale.ApplyAsync(cluster.Table.InStage(EncryptionStage.Off));
        await SendAsync(clear, "clear"u8.ToArray());
        await SendAsync(honest, "encrypted"u8.ToArray());
        Assert.Equal("encrypted", await Sockets.ReceiveAsync(receiver));

        static async Task SendAsync(SafeFileHandle task, byte[] text)
        {
            using Socket socket = await Sockets.OpenAsync(task, SocketType.Dgram);
            await socket.SendToAsync(text, new IPEndPoint(Server, port));
        }
    }

    [Theory]
    [InlineData("ip link delete DEVICE; nft flush ruleset")]
    [InlineData("ip rule delete priority 499")]
    public async Task Sends_nothing_in_clear_when_parts_are_removed(string damage)
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        SafeFileHandle client = await StartTasksAsync(cluster);
        await cluster.EncryptAsync();
        TestNode node = cluster.Nodes[0];
        string device = InnerAddress.DeviceNameOf(node.Plane.TunnelKeysOf(node.Id)[0]);
        using LanCapture capture = await cluster.CaptureAsync();
        await node.Thread.RunScriptAsync(damage.Replace("DEVICE", device, StringComparison.Ordinal));
        using Socket socket = await Sockets.OpenAsync(client, SocketType.Dgram);
        byte[] marker = System.Text.Encoding.UTF8.GetBytes(LanCapture.Marker);
        await socket.SendToAsync(marker, new IPEndPoint(Server, TestCluster.TargetPort));

        await node.MaintainAsync();
        await AssertAnswersAsync(client);
        Assert.Equal(0, capture.Found);
    }

    [Fact]
    public async Task Works_behind_a_nat()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        SafeFileHandle client = await StartTasksAsync(cluster);
        TestNode hidden = cluster.Nodes[1];
        NetworkAddress outer = NetworkAddress.Parse("198.51.100.7");
        await cluster.Nodes[0].RouteAsync(outer.ToIPAddress(), hidden.Address);
        await hidden.Thread.RunScriptAsync(
            $"nft 'table ip router {{ chain inward {{ type nat hook prerouting priority dstnat; "
                + $"ip daddr {outer} dnat to {hidden.Address}; }}; }}'"
        );
        NetworkTable table = cluster.Table.InStage(EncryptionStage.Required);
        table = table with
        {
            Nodes = table.Nodes.Select(node => node with { Address = Known(node.Address) }).ToValueList(),
            Tasks = table.Tasks.Select(task => task with { NodeAddress = Known(task.NodeAddress) }).ToValueList(),
        };
        await cluster.Nodes[0].ApplyAsync(table);
        await hidden.Thread.RunAsync(() =>
            hidden.Plane.ApplyAsync(table with { NodeAddress = outer }, CancellationToken.None)
        );
        Assert.Equal(300_000, await Sockets.ExchangeAsync(client, Server, TestCluster.TargetPort, 300_000));

        NetworkAddress Known(NetworkAddress address) => address == hidden.NodeAddress ? outer : address;
    }

    /// <summary>Starts a server on the second node, and returns the namespace of a task on the first.</summary>
    private static async Task<SafeFileHandle> StartTasksAsync(TestCluster cluster)
    {
        ServiceEndpoint web = cluster.AddService("web", 50);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        return cluster.Nodes[0].PlaceOf(await cluster.StartTaskAsync(web, cluster.Nodes[0], 12));
    }

    private static async Task AssertAnswersAsync(SafeFileHandle client)
    {
        string answer = await Sockets.AskAsync(client, SocketType.Stream, Server, TestCluster.TargetPort);
        Assert.StartsWith("node2 ", answer, StringComparison.Ordinal);
    }

    /// <summary>Replaces the node's firewall with one rule for incoming packets.</summary>
    private static Task FilterAsync(TestNode node, string rule) =>
        node.Thread.RunAsync(() =>
            Nftables.Apply(
                $$"""
                table inet firewall
                delete table inet firewall
                table inet firewall {
                    chain incoming {
                        type filter hook input priority filter; policy accept;
                        {{rule}}
                    }
                }

                """
            )
        );
}
