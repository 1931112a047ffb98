using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>The server runs on the second node. Clients ask the first, which also runs a task on the same network.</summary>
[Trait("Suite", "hosts")]
public sealed class FastPathTests : IAsyncLifetime
{
    private const int Port = TestCluster.PublishedPort, ManyBytes = 100_000;
    private const string ToClient = "node2 192.0.2.100", ToTask = "node2 10.0.1.20";
    private static readonly IPAddress ServerAddress = IPAddress.Parse("10.0.1.11");

    private TestCluster _cluster = null!;
    private ServiceEndpoint _web = null!;
    private TaskEndpoint _server = null!, _asker = null!;

    private TestNode Entry => _cluster.Nodes[0];

    private TestNode Home => _cluster.Nodes[1];

    private SafeFileHandle Client => _cluster.Client.Thread.Namespace;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartWithFastPathAsync();
        _web = _cluster.AddService("web", 50, isPublished: true);
        _server = await _cluster.StartTaskAsync(_web, Home, 11);
        _asker = await _cluster.StartTaskAsync(_cluster.AddService("shop", 51), Entry, 20);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Carries_large_exchanges_over_cards_that_check_them()
    {
        foreach (TestHost host in (TestHost[])[Entry, Home, _cluster.Client]) await NetworkCard.ImitateAsync(host);
        await CloseUsualPathAsync();
        foreach (TestNode node in (TestNode[])[Entry, Home])
            Assert.Equal(ManyBytes, await Sockets.ExchangeAsync(Client, node.Address, Port, ManyBytes));
        Assert.Equal(ManyBytes, await ExchangeOverOverlayAsync());
    }

    [Fact]
    public async Task A_node_without_it_understands_the_overlay_packets()
    {
        foreach (TestHost host in (TestHost[])[Entry, Home]) await NetworkCard.ImitateAsync(host);
        await RestartAsync(Home, usesFastPath: false);
        await DropAsync(Entry, "output", "udp dport 4789");
        Assert.Equal(ManyBytes, await ExchangeOverOverlayAsync());
    }

    [Fact]
    public async Task A_task_hears_when_its_answers_are_too_large_for_a_router()
    {
        using NamespaceThread far = await StartClientBehindRouterAsync(Home);
        await CloseUsualPathAsync();
        Assert.Equal(ManyBytes, await Sockets.ExchangeAsync(far.Namespace, Entry.Address, Port, ManyBytes));
    }

    [Fact]
    public async Task A_client_that_the_tasks_node_cannot_reach_takes_the_usual_path()
    {
        await Home.Thread.RunScriptAsync("ip link add other up type bridge; ip route add default dev other");
        using NamespaceThread far = await StartClientBehindRouterAsync(Entry);
        Assert.Equal("node2 198.51.100.2", await Sockets.AskAsync(far.Namespace, SocketType.Stream, Entry.Address, Port));
    }

    [Fact]
    public async Task Connections_outlast_a_change_of_the_device()
    {
        using Socket socket = (await Sockets.VisitAsync(Client, SocketType.Stream, Entry.Address, Port)).Socket;
        await Entry.Thread.RunScriptAsync("ip link set eth0 alias uplink");
        await Entry.MaintainAsync();
        await DriverContract.IsStillConnectedAsync(socket);
    }

    [Fact]
    public async Task Connections_outlast_a_moment_without_the_address()
    {
        using Socket socket = (await Sockets.VisitAsync(Client, SocketType.Stream, Entry.Address, Port)).Socket;
        await Entry.Thread.RunScriptAsync($"ip address delete {Entry.Address}/24 dev eth0");
        await Entry.MaintainAsync();
        await Entry.Thread.RunScriptAsync($"ip address add {Entry.Address}/24 dev eth0");
        await Entry.MaintainAsync();
        await DriverContract.IsStillConnectedAsync(socket);
    }

    [Fact]
    public async Task A_node_with_an_unsuited_device_says_so_and_serves()
    {
        await Entry.Thread.RunScriptAsync("ip link set eth0 mtu 1400");
        string obstacle = Assert.Single(await VerifyAsync(), static line => Model.Addresses.NetworkObstacle.FromLine(line) is not null);
        Assert.EndsWith("has an MTU of 1400, and the fast path needs 1500 (only the fast path is affected)", obstacle, StringComparison.Ordinal);
        Assert.Equal((ToClient, ToTask), await AskBothAsync());
    }

    [Fact]
    public async Task Connections_outlast_a_restart_of_both_nodes()
    {
        await CloseUsualPathAsync();
        using Socket socket = (await Sockets.VisitAsync(Client, SocketType.Stream, Entry.Address, Port)).Socket;
        foreach (TestNode node in (TestNode[])[Entry, Home]) await RestartAsync(node, usesFastPath: true);
        await DriverContract.IsStillConnectedAsync(socket);
        Assert.Equal((ToClient, ToTask), await AskBothAsync());
    }

    [Fact]
    public async Task The_firewall_applies_again_after_a_start_without_it()
    {
        foreach (TestNode node in (TestNode[])[Entry, Home]) await RestartAsync(node, usesFastPath: false);
        Assert.Equal((ToClient, ToTask), await AskBothAsync());
        Assert.DoesNotContain("cluster-001001", await Remains.ListAsync(Entry));
        await CloseUsualPathAsync();
        Assert.True(await Sockets.IsClosedAsync(Client, SocketType.Stream, Entry.Address, Port));
        Assert.True(await Sockets.IsClosedAsync(Entry.PlaceOf(_asker), SocketType.Stream, ServerAddress, TestCluster.TargetPort));
    }

    /// <summary>As the networks of clouds do.</summary>
    [Fact]
    public async Task Ports_take_the_usual_path_where_the_network_filters_addresses()
    {
        TestNode third = await FilterThirdNodeAsync();
        await _cluster.RemoveTaskAsync(_server);
        await _cluster.StartTaskAsync(_web, third, 12);
        Assert.Equal("node3 192.0.2.100", await Sockets.AskAsync(Client, SocketType.Stream, Entry.Address, Port));
        Assert.StartsWith("in the way: ports with a task on 192.0.2.3", Assert.Single(await VerifyAsync()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_whose_own_addresses_are_filtered_passes_no_packets_on()
    {
        TestNode third = await FilterThirdNodeAsync();
        await RestartAsync(third, usesFastPath: false); // it forgets its neighbours
        await RestartAsync(third, usesFastPath: true);
        for (int round = 0; round < 3; round++) await third.MaintainAsync();
        Assert.Equal(ToClient, await Sockets.AskAsync(Client, SocketType.Stream, third.Address, Port));
    }

    [Fact]
    public async Task A_task_cannot_send_as_another_one()
    {
        TaskEndpoint other = await _cluster.StartTaskAsync(_cluster.AddService("other", 52), Entry, 21);
        await InTaskAsync(Entry, other, """
            ip address flush dev eth1; ip link set eth1 address 02:42:0a:00:01:14; ip address add 10.0.1.20/24 dev eth1
            ip neighbour add 10.0.1.11 lladdr 02:42:0a:00:01:0b dev eth1
            """);
        await InTaskAsync(Home, _server, "nft \"table ip seen { chain c { type filter hook input priority 0; tcp dport 80 counter; }; }\"");
        Assert.True(await Sockets.IsClosedAsync(Entry.PlaceOf(other), SocketType.Stream, ServerAddress, TestCluster.TargetPort));
        string counted = await Sockets.InPlaceAsync(Home.PlaceOf(_server), static () => Nftables.List("table ip seen"));
        Assert.Contains("packets 0 ", counted, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restores_what_other_programs_remove()
    {
        Assert.Empty(await VerifyAsync());
        await Home.Thread.RunScriptAsync("""
            ip link delete cluster-001001
            for device in $(tc qdisc | awk '$2 == "clsact" { print $5 }'); do tc qdisc delete dev $device clsact; done
            """);
        await InTaskAsync(Home, _server, "nft flush ruleset");
        await Home.MaintainAsync();
        await CloseUsualPathAsync();
        Assert.Equal((ToClient, ToTask), await AskBothAsync());
    }

    [Fact]
    public async Task A_connection_to_a_removed_task_is_refused()
    {
        using Socket socket = (await Sockets.VisitAsync(Client, SocketType.Stream, Entry.Address, Port)).Socket;
        await _cluster.RemoveTaskAsync(_server);
        await Assert.ThrowsAsync<SocketException>(() => Sockets.AskAgainAsync(socket));
    }

    private static Task DropAsync(TestNode node, string hook, string match) => node.Thread.RunAsync(
        () => Nftables.Apply($"table ip firewall {{ chain {hook} {{ type filter hook {hook} priority raw; {match} drop; }}; }}\n"));

    private static Task InTaskAsync(TestNode node, TaskEndpoint task, string script) =>
        node.Thread.RunScriptAsync($"nsenter --net={node.PlaceOf(task).Path()} sh -ec '{script}'");

    /// <param name="routed">The only node that has a route to the client.</param>
    private async Task<NamespaceThread> StartClientBehindRouterAsync(TestNode routed)
    {
        NamespaceThread far = await TestHost.StartThreadAsync("far client");
        await _cluster.Client.Thread.RunScriptAsync($"""
            echo 1 >/proc/sys/net/ipv4/ip_forward
            ip link add far up type veth peer name eth0 netns {far.Path()}
            ip address add 198.51.100.1/24 dev far
            ip route add 198.51.100.2 dev far mtu lock 1000
            """);
        await far.RunScriptAsync("ip address add 198.51.100.2/24 dev eth0; ip link set eth0 up; ip route add default via 198.51.100.1");
        await routed.Thread.RunScriptAsync($"ip route add default via {_cluster.Client.Address}");
        foreach (TestNode node in (TestNode[])[Home, Entry]) await node.MaintainAsync();
        return far;
    }

    private async Task<TestNode> FilterThirdNodeAsync()
    {
        TestNode third = _cluster.Nodes[2];
        await _cluster.Switch.RunAsync(() => Nftables.Apply(
            $"table netdev cloud {{ chain leave {{ type filter hook ingress device host3 priority 0; ip saddr != {third.Address} drop; }}; }}\n"));
        return third;
    }

    private Task CloseUsualPathAsync() => Task.WhenAll(_cluster.Nodes.Select(static node => DropAsync(node, "prerouting", "")));

    private async Task RestartAsync(TestNode node, bool usesFastPath)
    {
        await node.RestartAsync(node.Options with { UsesFastPath = usesFastPath });
        await node.ApplyAsync(_cluster.Table);
    }

    private Task<IReadOnlyList<string>> VerifyAsync() =>
        Entry.Thread.RunAsync(() => Entry.Plane.VerifyAsync([TestNode.Request(_asker)], CancellationToken.None));

    private Task<int> ExchangeOverOverlayAsync() => Sockets.ExchangeAsync(Entry.PlaceOf(_asker), ServerAddress, TestCluster.TargetPort, ManyBytes);

    private async Task<(string, string)> AskBothAsync() => (
        await Sockets.AskAsync(Client, SocketType.Stream, Entry.Address, Port),
        await Sockets.AskAsync(Entry.PlaceOf(_asker), SocketType.Stream, ServerAddress, TestCluster.TargetPort));
}
