using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Xunit;

namespace Cluster.LabTests.Network.Firewalls;

/// <summary>The real ufw, firewalld and iptables on the first of three nodes.</summary>
[Trait("Suite", "hosts")]
public sealed class HostFirewallTests : IAsyncLifetime
{
    private const int Closed = 23;
    private const int Translated = 9999;
    private const int HealthPort = 8181;
    private const string Remedy = "run 'sudo cluster firewall allow' on this node";

    private TestCluster _cluster = null!;
    private ServiceEndpoint _web = null!;
    private TaskEndpoint _local = null!;
    private TaskEndpoint _remote = null!;

    private TestNode Node => _cluster.Nodes[0];

    public async Task InitializeAsync()
    {
        FirewallHost.InstallIptables();
        _cluster = await TestCluster.StartAsync();
        _web = _cluster.AddService("web", 50, isPublished: true);
        _local = await _cluster.StartTaskAsync(_web, Node, 11);
        _remote = await _cluster.StartTaskAsync(_web, _cluster.Nodes[1], 12);
        foreach (int port in (int[])[Closed, RouteSpec.HttpPort, Translated, HealthPort])
            await Node.ServeAsync(Node.Thread.Namespace, SocketType.Stream, port, "host");
        await _cluster.Nodes[2].ServeAsync(_cluster.Nodes[2].Thread.Namespace, SocketType.Stream, Closed, "outside");
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Ufw_is_named_until_it_is_configured_and_stays_open_after_a_restart()
    {
        await using FirewallHost host = await FirewallHost.StartAsync(Node, "ufw");
        string before = await host.RunAsync("ufw allow 2377/tcp >/dev/null; ufw show added; cat /etc/ufw/after.rules");
        await host.RunAsync("ufw --force enable");
        await AssertNamedAsync("table ip filter: chain FORWARD", "table ip filter: chain INPUT");

        await host.RunAsync("cluster firewall allow");
        await host.RunAsync("nft flush ruleset; /lib/ufw/ufw-init start");
        await AssertOpenAsync();

        // This is how IPVS gets the first packet of a connection; this machine's kernel may have no IPVS.
        Assert.True(await IsClosedAsync(Translated));
        await Node.Thread.RunScriptAsync(
            "nft 'table ip ipvs { chain first { type nat hook prerouting priority 0; "
                + $"tcp dport {Translated} dnat to {NodeDevices.MeshAddress}; }}; }}'"
        );
        Assert.StartsWith("host ", await AskAsync(Node.Address, Translated), StringComparison.Ordinal);

        await AssertOpensHealthPortAsync(host);
        await AssertRestrictsAsync(host);
        await host.RunAsync("cluster firewall revoke");
        Assert.Equal(before, await host.RunAsync("ufw show added; cat /etc/ufw/after.rules"));
    }

    [Fact]
    public async Task Firewalld_is_named_until_it_is_configured_and_stays_open_after_a_reload()
    {
        await using FirewallHost host = await FirewallHost.StartAsync(Node, "firewalld");
        await host.RunAsync("start_firewalld; firewall-cmd --permanent --remove-service=ssh");
        await AssertNamedAsync(
            "table inet firewalld: chain filter_FORWARD",
            "table inet firewalld: chain filter_INPUT"
        );

        await host.RunAsync("cluster firewall allow");
        await host.RunAsync("firewall-cmd --reload");
        await AssertOpenAsync();

        await AssertOpensHealthPortAsync(host);
        await AssertRestrictsAsync(host);
        await host.RunAsync("cluster firewall revoke");
        await host.RunAsync("! grep -r cluster --include='*.xml' /etc/firewalld");
        await AssertNamedAsync(
            "table inet firewalld: chain filter_FORWARD",
            "table inet firewalld: chain filter_INPUT"
        );
    }

    [Fact]
    public async Task Saved_iptables_rules_that_reject_are_opened_and_stay_open_after_a_reboot()
    {
        await using FirewallHost host = await FirewallHost.StartAsync(Node, "oracle");
        const string state = "cat /etc/iptables/rules.v[46]; iptables -S; ip6tables -S";
        string before = await host.RunAsync($"load_saved_rules; iptables -N UNSAVED; {state}");
        Assert.True(await IsClosedAsync(TestCluster.PublishedPort));
        Assert.NotEmpty(await ObstaclesAsync());

        await host.RunAsync("cluster firewall allow");
        await AssertOpenAsync();
        await host.RunAsync("iptables -X UNSAVED && ! grep UNSAVED /etc/iptables/rules.v4");
        await host.RunAsync("iptables -F; ip6tables -F; load_saved_rules");
        await AssertOpenAsync();

        await AssertRestrictsAsync(host, unchanged: "write ");
        await host.RunAsync("cluster firewall revoke");
        Assert.Equal(before, await host.RunAsync($"iptables -N UNSAVED; {state}"));
    }

    /// <summary>The rules are those of Docker 26, when it starts before clusterd.</summary>
    [Theory]
    [InlineData("nft")]
    [InlineData("legacy")]
    public async Task Dockers_policy_does_not_close_published_ports_but_the_administrators_rules_do(string variant)
    {
        await Node.Thread.RunScriptAsync(
            $"""
            for iptables in iptables-{variant} ip6tables-{variant}; do
                $iptables -P FORWARD DROP
                $iptables -N DOCKER
                $iptables -N DOCKER-USER
                $iptables -A DOCKER-USER -j RETURN
                $iptables -A FORWARD -j DOCKER-USER
                $iptables -A FORWARD -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
                $iptables -A FORWARD -o docker0 -j DOCKER
                $iptables -A FORWARD -i docker0 ! -o docker0 -j ACCEPT
            done
            """
        );
        Assert.True(await IsClosedAsync(TestCluster.PublishedPort));

        await Node.MaintainAsync();
        await AssertContainersAreReachableAsync();
        Assert.Empty(await VerifyAsync());

        await Node.Thread.RunScriptAsync($"iptables-{variant} -I DOCKER-USER -o cluster0 -j DROP");
        Assert.Contains("filter: chain FORWARD drops", Assert.Single(await VerifyAsync()), StringComparison.Ordinal);
        Assert.True(await IsClosedAsync(TestCluster.PublishedPort));

        await Node.Thread.RunScriptAsync($"iptables-{variant} -P FORWARD ACCEPT");
        await Node.MaintainAsync();
        await Node.Thread.RunScriptAsync($"! iptables-{variant}-save | grep CLUSTER");
    }

    /// <summary>firewalld owns its table since version 2.2.</summary>
    [Fact]
    public async Task A_table_that_belongs_to_a_process_is_named()
    {
        await using FirewallHost host = await FirewallHost.StartAsync(Node, "ufw");
        const string table =
            "add table inet wall { flags owner; chain through { type filter hook forward priority 10; }; }";
        await host.RunAsync(
            $"{{ echo '{table}'; echo 'add rule inet wall through reject'; sleep infinity; }} | nft -i >/dev/null &"
        );
        await host.RunAsync(
            "until nft list ruleset | grep -A2 'chain through' | grep reject >/dev/null; do sleep 0.1; done"
        );
        Assert.Equal(
            [
                "in the way: table inet wall: chain through drops forwarded container traffic: "
                    + "allow cluster0 and cluster-mesh there, in both directions",
            ],
            await VerifyAsync()
        );
    }

    private async Task AssertNamedAsync(string forward, string input)
    {
        Assert.Equal(
            [
                $"in the way: {forward} drops forwarded container traffic: {Remedy}",
                $"in the way: {input} drops packets of other nodes to 4789/udp (overlay networks): {Remedy}",
                $"in the way: {input} drops connections to the route port 80/tcp: {Remedy}",
                $"in the way: {input} drops connections to the route port 443/tcp: {Remedy}",
            ],
            (await ObstaclesAsync()).Where(static line => !line.Contains("ip6 filter", StringComparison.Ordinal))
        );
        Assert.True(await IsClosedAsync(RouteSpec.HttpPort));
    }

    private async Task AssertOpenAsync()
    {
        Assert.Empty(await ObstaclesAsync());
        await AssertContainersAreReachableAsync();
        Assert.StartsWith("host ", await AskAsync(Node.Address, RouteSpec.HttpPort), StringComparison.Ordinal);
        Assert.True(await IsClosedAsync(Closed));
        Assert.True(await Sockets.IsClosedAsync(Node.PlaceOf(_local), SocketType.Stream, Node.Address, Closed));
    }

    /// <summary>A repetition without <c>--from</c> must not open the ports to everybody again.</summary>
    private async Task AssertRestrictsAsync(FirewallHost host, string unchanged = "cluster-")
    {
        await host.RunAsync($"cluster firewall allow --from {_cluster.Nodes[1].Address}/32");
        Assert.DoesNotContain(unchanged, await host.RunAsync("cluster firewall allow"), StringComparison.Ordinal);
        Assert.Contains("other nodes to 4789/udp", Assert.Single(await ObstaclesAsync()), StringComparison.Ordinal);
        await host.RunAsync($"cluster firewall allow --from {_cluster.Nodes[2].Address}");
        Assert.Empty(await ObstaclesAsync());
    }

    /// <summary>Through the node to another node's task, through another node to its task, and to its task directly.</summary>
    private async Task AssertContainersAreReachableAsync()
    {
        foreach (
            (TestNode entry, TaskEndpoint task) in new[]
            {
                (Node, _remote),
                (_cluster.Nodes[1], _local),
                (Node, _local),
            }
        )
        {
            _cluster.SetActive(_local, task == _local);
            _cluster.SetActive(_remote, task == _remote);
            await _cluster.TellAsync();
            foreach (IPAddress address in (IPAddress[])[entry.Address, entry.Ipv6Address])
            {
                string expected = $"{(task == _local ? "node1" : "node2")} {_cluster.Client.AddressLike(address)}";
                Assert.Equal(expected, await AskAsync(address, TestCluster.PublishedPort));
            }
        }

        string outside = await Sockets.AskAsync(
            Node.PlaceOf(_local),
            SocketType.Stream,
            _cluster.Nodes[2].Address,
            Closed
        );
        Assert.Equal($"outside {Node.Address}", outside);
    }

    /// <summary>Verifies the node while the service has a route.</summary>
    private async Task<List<string>> ObstaclesAsync()
    {
        RouteSpec route = new() { Port = TestCluster.TargetPort };
        await Node.ApplyAsync(_cluster.Table with { Routes = [new ServiceRoutes(_web.Id, _web.Name, [route])] });
        return [.. (await VerifyAsync()).Where(static line => NetworkObstacle.FromLine(line) is not null)];
    }

    private Task<IReadOnlyList<string>> VerifyAsync() =>
        Node.Thread.RunAsync(() => Node.Plane.VerifyAsync([TestNode.Request(_local)], CancellationToken.None));

    private Task<string> AskAsync(IPAddress address, int port) =>
        Sockets.AskAsync(_cluster.Client.Thread.Namespace, SocketType.Stream, address, port);

    private Task<bool> IsClosedAsync(int port) =>
        Sockets.IsClosedAsync(_cluster.Client.Thread.Namespace, SocketType.Stream, Node.Address, port);

    private async Task AssertOpensHealthPortAsync(FirewallHost host)
    {
        Assert.True(await IsClosedAsync(HealthPort));
        await host.RunAsync($"start_node {HealthPort} && cluster firewall allow");
        Assert.StartsWith("host ", await AskAsync(Node.Address, HealthPort), StringComparison.Ordinal);
    }
}
