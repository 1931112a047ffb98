using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Networking;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Network;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

[Trait("Suite", "hosts")]
public sealed class HostPortTests
{
    private const int Port = 8090;

    [Fact]
    public async Task Lead_to_a_task_over_both_ip_versions_with_the_clients_own_address()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        HostPort[] ports = [new(PortProtocol.Tcp, TestCluster.TargetPort, Port), new(PortProtocol.Udp, TestCluster.TargetPort, Port)];
        NetworkRequest request = new(new TaskId(1), NetworkMode.Bridge, [.. ports]);
        NetworkSandbox sandbox = await node.Thread.RunAsync(() => node.Plane.AttachAsync(request, CancellationToken.None));
        using SafeFileHandle place = Interop.Open(sandbox.NamespacePath!);
        foreach (SocketType type in (SocketType[])[SocketType.Stream, SocketType.Dgram])
        {
            foreach (IPAddress any in (IPAddress[])[IPAddress.Any, IPAddress.IPv6Any])
                await node.ServeAsync(place, type, TestCluster.TargetPort, "web", any);
            foreach (IPAddress address in (IPAddress[])[node.Address, node.Ipv6Address])
            {
                Assert.Equal(
                    $"web {cluster.Client.AddressLike(address)}", await Sockets.AskAsync(cluster.Client.Thread.Namespace, type, address, Port));
            }

            foreach (IPAddress address in (IPAddress[])[node.Address, node.Ipv6Address])
                Assert.StartsWith("web ", await Sockets.AskAsync(place, type, address, Port), StringComparison.Ordinal); // the task itself
            foreach (IPAddress loopback in (IPAddress[])[IPAddress.Loopback, IPAddress.IPv6Loopback])
                Assert.StartsWith("web ", await Sockets.AskAsync(node.Thread.Namespace, type, loopback, Port), StringComparison.Ordinal);
        }

        // As when Kubernetes comes: answers cannot come back to ::1 any more, so nobody is to wait for them.
        foreach (bool isWanted in (bool[])[true, false])
        {
            bool isFilter = await node.Thread.RunAsync(() =>
            {
                TestNode.FilterBridges(isWanted);
                return Task.FromResult(DeviceSettings.FiltersBridges); // which needs a module
            });
            await node.MaintainAsync();
            Assert.StartsWith("web ", await AskAsync(IPAddress.Loopback), StringComparison.Ordinal);
            if (isFilter)
            {
                SocketException refused = await Assert.ThrowsAsync<SocketException>(() => AskAsync(IPAddress.IPv6Loopback));
                Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
            }
            else
            {
                Assert.StartsWith("web ", await AskAsync(IPAddress.IPv6Loopback), StringComparison.Ordinal);
            }
        }

        Task<string> AskAsync(IPAddress loopback) => Sockets.AskAsync(node.Thread.Namespace, SocketType.Stream, loopback, Port);
    }

    /// <summary>Where the node's way has an MTU of 1400, though containers do not know: clients hear of it in the server's first packet.</summary>
    [Fact]
    public async Task Take_segments_that_fit_the_way_of_the_node()
    {
        const int mtu = 1400, headerBytes = 40;
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        using Process change = await Sockets.InPlaceAsync(
            node.Thread.Namespace, () => Process.Start("ip", ["link", "set", "eth0", "mtu", mtu.ToString(CultureInfo.InvariantCulture)]));
        await change.WaitForExitAsync();
        NetworkRequest request = new(new TaskId(1), NetworkMode.Bridge, [new HostPort(PortProtocol.Tcp, TestCluster.TargetPort, Port)]);
        NetworkSandbox sandbox = await node.Thread.RunAsync(() => node.Plane.AttachAsync(request, CancellationToken.None));
        using SafeFileHandle place = Interop.Open(sandbox.NamespacePath!);
        await node.ServeAsync(place, SocketType.Stream, TestCluster.TargetPort, "web");
        (_, Socket client) = await Sockets.VisitAsync(cluster.Client.Thread.Namespace, SocketType.Stream, node.Address, Port);
        byte[] segment = new byte[sizeof(int)];
        client.GetRawSocketOption((int)SocketOptionLevel.Tcp, 2, segment); // TCP_MAXSEG
        Assert.InRange(BitConverter.ToInt32(segment), 1, mtu - headerBytes);
        client.Dispose();
    }

    [Fact]
    public async Task Lead_to_the_next_task_also_for_who_goes_on_sending()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        using SafeFileHandle first = await StartAsync(1);
        (string answer, Socket client) = await Sockets.VisitAsync(cluster.Client.Thread.Namespace, SocketType.Dgram, node.Address, Port);
        Assert.Equal("task1 192.0.2.100", answer);
        await node.Thread.RunAsync(() => node.Plane.DetachAsync(new TaskId(1), CancellationToken.None));
        using SafeFileHandle second = await StartAsync(2);
        Assert.Equal("task2 192.0.2.100", await Sockets.AskAgainAsync(client));
        client.Dispose();

        async Task<SafeFileHandle> StartAsync(byte number)
        {
            NetworkRequest request = new(new TaskId(number), NetworkMode.Bridge, [new HostPort(PortProtocol.Udp, TestCluster.TargetPort, Port)]);
            NetworkSandbox sandbox = await node.Thread.RunAsync(() => node.Plane.AttachAsync(request, CancellationToken.None));
            SafeFileHandle place = Interop.Open(sandbox.NamespacePath!);
            await node.ServeAsync(place, SocketType.Dgram, TestCluster.TargetPort, $"task{number}");
            return place;
        }
    }
}
