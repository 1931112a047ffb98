using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Encryption;
using Cluster.Model.Objects;
using Cluster.Network.Netlink;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Links that leave tunnels less than the minimum MTU of IPv6, as those of VPNs do.</summary>
[Trait("Suite", "hosts")]
public sealed class NarrowLinkTests
{
    private const int ManyBytes = 100_000;

    /// <summary>Fills an IPv6 packet of 1280 bytes.</summary>
    private const int DatagramBytes = 1232;

    [Theory]
    [InlineData(false, 1280, false, 1230)]
    [InlineData(false, 1280, true, 1155)]
    [InlineData(true, 1400, true, 1280)]
    [InlineData(true, 1280, false, 1210)]
    public async Task Running_tasks_follow_a_lowered_mtu_and_serve_clients_of_both_versions(
        bool overIpv6,
        int link,
        bool encrypts,
        int taskMtu
    )
    {
        await using TestCluster cluster = await (
            overIpv6 ? TestCluster.StartOverIpv6Async() : TestCluster.StartAsync()
        );
        TestNode entry = cluster.Nodes[0];
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        SafeFileHandle task = entry.PlaceOf(await cluster.StartTaskAsync(cluster.AddService("shop", 51), entry, 12));
        await LowerMtuAsync(cluster, link);
        if (encrypts)
        {
            await cluster.EnterAsync(EncryptionStage.Required);
            await entry.MissesAsync();
            await cluster.Nodes[1].MissesAsync();
        }

        Assert.Equal(taskMtu, await Sockets.InPlaceAsync(task, ReadOverlayMtu));
        IPAddress service = web.Addresses[0].Address.ToIPAddress();
        Assert.Equal(ManyBytes, await Sockets.ExchangeAsync(task, service, TestCluster.TargetPort, ManyBytes));
        SafeFileHandle outside = cluster.Client.Thread.Namespace;
        bool canFragment = !overIpv6 || encrypts;
        foreach (IPAddress address in (IPAddress[])[entry.Address, entry.Ipv6Address])
        {
            Assert.Equal(
                ManyBytes,
                await Sockets.ExchangeAsync(outside, address, TestCluster.PublishedPort, ManyBytes)
            );
            if (canFragment)
            {
                Assert.StartsWith("node2 ", await SendLargeDatagramAsync(outside, address), StringComparison.Ordinal);
            }
        }

        string warnings = string.Join('\n', entry.Plane.LinkFindings.Select(static finding => finding.Problem));
        Assert.Equal(taskMtu < 1280, warnings.Contains("network app have no IPv6", StringComparison.Ordinal));
        Assert.Equal(!canFragment, warnings.Contains("more than 1210 bytes", StringComparison.Ordinal));
    }

    /// <summary>Also turns off segmentation offload, with which a veth pair passes packets of any size.</summary>
    private static async Task LowerMtuAsync(TestCluster cluster, int link)
    {
        foreach (TestNode node in cluster.Nodes)
        {
            await node.Thread.RunScriptAsync($"ip link set eth0 mtu {link} gso_max_segs 1");
            await node.RestartAsync();
        }

        await cluster.TellAsync();
    }

    private static async Task<string> SendLargeDatagramAsync(SafeFileHandle from, IPAddress to)
    {
        using Socket socket = await Sockets.OpenAsync(from, SocketType.Dgram, to);
        await socket.ConnectAsync(to, TestCluster.PublishedPort);
        await socket.SendAsync(new byte[DatagramBytes]);
        return await Sockets.ReceiveAsync(socket);
    }

    private static int ReadOverlayMtu()
    {
        using RouteSocket routes = new();
        return routes.GetLink("eth1").Mtu;
    }
}
