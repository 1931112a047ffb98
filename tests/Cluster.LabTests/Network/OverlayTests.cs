using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Network;
using Cluster.Network.Netlink;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

[Trait("Suite", "hosts")]
public sealed class OverlayTests
{
    [Fact]
    public async Task Names_are_there_again_after_a_restart_and_leave_port_53_to_the_container()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        ServiceEndpoint web = cluster.AddService("web", 50);
        TaskEndpoint task = await cluster.StartTaskAsync(web, cluster.Nodes[0], 11);
        TestNode node = cluster.Nodes[0];
        SafeFileHandle place = node.PlaceOf(task);
        foreach (SocketType type in (SocketType[])[SocketType.Stream, SocketType.Dgram])
        {
            await node.ServeAsync(place, type, 53, "own");
            Assert.StartsWith("own ", await Sockets.AskAsync(place, type, IPAddress.Loopback, 53), StringComparison.Ordinal);
        }

        Assert.Equal(["10.0.1.50"], await NameQuery.AskAsync(place, "web"));

        // On no network, and its node's name server is on the loopback: it asks by its node, and goes on with that when there is a better one.
        string servers = node.Options.ResolverFiles[0];
        await File.WriteAllTextAsync(servers, "nameserver 127.0.0.53\n");
        using IDisposable server = await NameQuery.ServeAsync(node.Thread.Namespace, IPAddress.Parse("127.0.0.53"));
        TaskEndpoint alone = task with { Id = new TaskId(1), Addresses = [] };
        Assert.Equal(["127.0.0.11"], (await node.AttachAsync(alone)).Nameservers);
        Assert.Equal(["127.0.0.1"], await NameQuery.AskAsync(node.PlaceOf(alone), "example.com"));
        await File.AppendAllTextAsync(servers, "nameserver 192.0.2.53\n");

        await node.RestartAsync();
        Assert.Equal(["10.0.1.50"], await NameQuery.AskAsync(place, "web", meanwhile: async () =>
        {
            await node.ApplyAsync(cluster.Table);
            await node.Thread.RunAsync(
                () => node.Plane.ReconcileAsync([TestNode.Request(task), TestNode.Request(alone)], CancellationToken.None));
        }));
        Assert.Equal(["127.0.0.1"], await NameQuery.AskAsync(node.PlaceOf(alone), "example.com"));
        Assert.Equal(["192.0.2.53"], (await node.AttachAsync(alone with { Id = new TaskId(2) })).Nameservers);
        Assert.Equal(["10.0.1.11"], await NameQuery.AskAsync(place, $"web.11.{task.Id}.app", overTcp: true));
        NetworkSandbox sandbox = await node.Thread.RunAsync(() => node.Plane.AttachAsync(TestNode.Request(task), CancellationToken.None));
        Assert.Equal("10.0.1.11", sandbox.Addresses[0]);
        Assert.Equal(["127.0.0.11"], sandbox.Nameservers);
    }

    /// <summary>Another program's device has the tunnel's number.</summary>
    [Fact]
    public async Task Only_published_ports_wait_where_the_mesh_cannot_be_made()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        await node.Thread.RunAsync(() => Change(routes => routes.AddVxlan(
            "other", new VxlanSettings(TestCluster.Ingress.Vni, node.Address, node.Options.TunnelPort, Mtu: 1400))));
        cluster.AddService("web", 50, isPublished: true);
        await Assert.ThrowsAsync<RuntimeException>(cluster.TellAsync);

        await node.AttachAsync(TaskWith(TestCluster.App, "10.0.1.11"));
        await node.DetachAsync(TaskWith(TestCluster.App, "10.0.1.11"));
        TaskEndpoint published = TaskWith(TestCluster.Ingress, "10.255.1.12");
        await Assert.ThrowsAsync<RuntimeException>(() => node.AttachAsync(published));

        await node.Thread.RunAsync(() => Change(routes => routes.Delete(routes.GetLink("other"))));
        await node.MaintainAsync();
        await node.Thread.RunAsync(() => Change(routes => routes.GetLink("cluster-mesh")));
        await node.AttachAsync(published);

        TaskEndpoint TaskWith(NetworkAssignment network, string address) => new()
        {
            Id = new TaskId(network.Id.Value),
            ServiceId = new ServiceId(50),
            Slot = 1,
            NodeId = node.Id,
            NodeAddress = node.NodeAddress,
            Addresses = [new AttachedAddress(network.Id, NetworkAddress.Parse(address))],
        };

        static Task Change(Action<RouteSocket> change)
        {
            using RouteSocket routes = new();
            change(routes);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Ports_that_are_not_published_are_closed_to_machines_beside()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("web", 50), cluster.Nodes[0], 11);
        NetworkSandbox sandbox = await cluster.Nodes[0].Thread.RunAsync(
            () => cluster.Nodes[0].Plane.AttachAsync(TestNode.Request(task), CancellationToken.None));
        IPAddress address = IPAddress.Parse(sandbox.Addresses[^1]);
        await cluster.Client.RouteAsync(address, cluster.Nodes[0].Address);
        SocketException refused = await Assert.ThrowsAsync<SocketException>(
            () => Sockets.AskAsync(cluster.Client.Thread.Namespace, SocketType.Stream, address, TestCluster.TargetPort));
        Assert.Equal(SocketError.HostUnreachable, refused.SocketErrorCode);
    }

    /// <summary>It takes a tenth of the time that a packet costs, for rules that are not there.</summary>
    [Fact]
    public async Task Packets_pass_a_network_without_being_shown_to_rules_for_routed_ones()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        await cluster.StartTaskAsync(cluster.AddService("web", 50), node, 11);
        using SafeFileHandle network = Interop.Open(Path.Combine(node.Options.RunDirectory, "networks", TestCluster.App.Id.ToString()));
        const string settings = "/proc/sys/net/bridge"; // of a module that may not be there
        Assert.All(
            Directory.Exists(settings) ? Directory.GetFiles(settings, "bridge-nf-call-*") : [],
            path => Assert.Equal("0", Sockets.InPlaceAsync(network, () => File.ReadAllText(path).Trim()).GetAwaiter().GetResult()));
    }

    /// <summary>As after a restart in a cluster that was made anew with another port: what is there is replaced.</summary>
    [Fact]
    public async Task Packets_go_by_the_port_that_the_cluster_was_made_with()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TaskEndpoint task = await cluster.StartTaskAsync(web, cluster.Nodes[0], 11);
        TaskEndpoint other = await cluster.StartTaskAsync(web, cluster.Nodes[1], 12);
        foreach (TestNode node in cluster.Nodes) await node.Thread.RunAsync(() => node.Plane.UseTunnelPortAsync(7789, CancellationToken.None));
        await cluster.TellAsync();
        IPAddress there = other.Addresses[0].Address.ToIPAddress();
        Assert.Equal(
            $"{cluster.Nodes[1].Name} 10.0.1.11",
            await Sockets.AskAsync(cluster.Nodes[0].PlaceOf(task), SocketType.Stream, there, TestCluster.TargetPort));
        foreach (TestNode node in cluster.Nodes)
        {
            Assert.EndsWith(
                $" {cluster.Client.Address}",
                await Sockets.AskAsync(cluster.Client.Thread.Namespace, SocketType.Stream, node.Address, TestCluster.PublishedPort),
                StringComparison.Ordinal);
            string alias = await node.Thread.RunAsync(() =>
            {
                using RouteSocket routes = new();
                return Task.FromResult(routes.GetLink("cluster-mesh").Alias);
            });
            Assert.Contains("port 7789", alias, StringComparison.Ordinal);
        }
    }
}
