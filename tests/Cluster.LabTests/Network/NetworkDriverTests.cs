using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Network.Rules;
using Cluster.Network;
using Cluster.Network.Bridge;
using Cluster.Network.Forwarding;
using Cluster.Network.Namespaces;
using Cluster.Network.Netlink;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

[Collection(EngineCollection.Name)]
[Trait("Suite", "hosts")]
public sealed class NetworkDriverTests(EngineFixture fixture)
{
    private static readonly TimeSpan Limit = Eventually.Patience;

    private static CancellationToken Ct => EngineFixture.Ct;

    private NetworkOptions Options => new() { RunDirectory = fixture.Options.RunDirectory };

    [Fact]
    public Task Gives_the_modes_of_network_that_exist() => InNodeAsync(async driver =>
    {
        TaskId host = EngineFixture.NewTaskId(), none = EngineFixture.NewTaskId(), bridge = EngineFixture.NewTaskId();
        Assert.Null((await driver.AttachAsync(new NetworkRequest(host, NetworkMode.Host, []), Ct)).NamespacePath);
        Assert.Equal("lo:\n", await RunAsync(
            await driver.AttachAsync(new NetworkRequest(none, NetworkMode.None, []), Ct),
            none,
            "ls /sys/class/net | while read n; do echo $n:; done"));
        NetworkSandbox sandbox = await driver.AttachAsync(new NetworkRequest(bridge, NetworkMode.Bridge, []), Ct);
        string address = Assert.Single(sandbox.Addresses);
        Assert.StartsWith("172.31.2", address, StringComparison.Ordinal);
        string seen = await RunAsync(sandbox, bridge, "ip -o addr show eth0; ip route; ip -o link show lo");
        Assert.Contains($"inet {address}/20", seen, StringComparison.Ordinal);
        Assert.Contains("default via 172.31.240.1 dev eth0", seen, StringComparison.Ordinal);
        Assert.Contains("LOOPBACK,UP", seen, StringComparison.Ordinal);
    });

    [Fact]
    public Task Forwards_host_ports_from_outside_from_the_node_and_between_containers() => InNodeAsync(async (driver, node) =>
    {
        await using TestLan lan = await TestLan.StartAsync();
        using NamespaceThread outside = await TestHost.StartThreadAsync("outside");
        await lan.JoinAsync(node, 1);
        await lan.JoinAsync(outside, 2);
        TaskId server = EngineFixture.NewTaskId(), client = EngineFixture.NewTaskId();
        NetworkSandbox sandbox = await driver.AttachAsync(
            new NetworkRequest(server, NetworkMode.Bridge, [new HostPort(PortProtocol.Tcp, 80, 8080)]), Ct);
        ContainerPlan plan = await ServeAsync(sandbox, server);
        try
        {
            Assert.Equal("172.31.240.1", await AskAsync(IPAddress.Loopback, 8080));
            Assert.Equal("192.0.2.1", await AskAsync(IPAddress.Parse("192.0.2.1"), 8080));
            Assert.Equal("192.0.2.2", await outside.RunAsync(() => AskAsync(IPAddress.Parse("192.0.2.1"), 8080))); // the client's own address

            NetworkSandbox other = await driver.AttachAsync(new NetworkRequest(client, NetworkMode.Bridge, []), Ct);
            string table = await RunAsync(other, client, "nc 192.0.2.1 8080 </dev/null");
            Assert.Contains("172.31.240.1", ConnectionTable.RemoteAddresses(table));

            await driver.DetachAsync(server, Ct);
            await Assert.ThrowsAnyAsync<SocketException>(() => AskAsync(IPAddress.Loopback, 8080));
        }
        finally
        {
            await fixture.RemoveAsync(plan.TaskId);
        }
    });

    [Fact]
    public Task Keeps_addresses_and_ports_over_a_restart_and_removes_what_is_not_wanted() => InNodeAsync(async driver =>
    {
        NetworkRequest kept = new(EngineFixture.NewTaskId(), NetworkMode.Bridge, [new HostPort(PortProtocol.Udp, 53, 5353)]);
        NetworkRequest left = new(EngineFixture.NewTaskId(), NetworkMode.Bridge, [new HostPort(PortProtocol.Tcp, 80, 8081)]);
        NetworkSandbox before = await driver.AttachAsync(kept, Ct);
        Assert.NotEqual(before.Addresses, (await driver.AttachAsync(left, Ct)).Addresses);

        using NetworkDriver restarted = new(Options, NullLogger<NetworkDriver>.Instance);
        Assert.Equal(before, await restarted.AttachAsync(kept, Ct));
        await restarted.ReconcileAsync([kept], Ct);
        Assert.Equal(before, await restarted.AttachAsync(kept, Ct));
        PortForward forward = Assert.Single(NftState.Parse(Nftables.ReadTable(BridgeRuleset.Table)!));
        Assert.Equal(new PortForward(PortProtocol.Udp, 5353, IPAddress.Parse(before.Addresses[0]), 53), forward);
        Assert.Single(new RouteSocket().Links(), link => link.Name.StartsWith("cl", StringComparison.Ordinal) && link.Name.Length == 15);
        Assert.Equal([kept.TaskId.ToString()], new NamespaceStore(fixture.Options.RunDirectory + "/netns").List());

        using NetworkDriver moved = new(Options with { BridgeSubnet = "10.9.0.0/24" }, NullLogger<NetworkDriver>.Instance);
        await moved.ReconcileAsync([kept], Ct);
        Assert.Equal("172.31.240.0/20", moved.BridgeSubnet.ToString()); // while a container is there
        await moved.ReconcileAsync([], Ct);
        Assert.Equal("10.9.0.0/24", moved.BridgeSubnet.ToString());
        Assert.StartsWith("10.9.0.", (await moved.AttachAsync(left, Ct)).Addresses[0], StringComparison.Ordinal);
        Assert.Contains("10.9.0.0", Nftables.ReadTable(BridgeRuleset.Table)!, StringComparison.Ordinal);
    });

    /// <summary>The library of nft would end the process.</summary>
    [Fact]
    public Task Has_more_files_open_than_select_can_wait_for() => InNodeAsync(async driver =>
    {
        List<SafeFileHandle> open = [];
        try
        {
            while (open.Count < 1_200) open.Add(File.OpenHandle("/dev/null"));
            NetworkRequest request = new(EngineFixture.NewTaskId(), NetworkMode.Bridge, [new HostPort(PortProtocol.Tcp, 80, 8084)]);
            await driver.AttachAsync(request, Ct);
            Assert.Single(NftState.Parse(Nftables.ReadTable(BridgeRuleset.Table)!));
            await driver.DetachAsync(request.TaskId, Ct);
        }
        finally
        {
            open.ForEach(static file => file.Dispose());
        }
    });

    [Fact]
    public Task Repairs_what_was_taken_away() => InNodeAsync(async driver =>
    {
        NetworkRequest request = new(EngineFixture.NewTaskId(), NetworkMode.Bridge, [new HostPort(PortProtocol.Tcp, 80, 8082)]);
        NetworkSandbox before = await driver.AttachAsync(request, Ct);
        using RouteSocket routes = new();
        routes.Delete(routes.FindLink("cluster0")!);
        Nftables.Apply(BridgeRuleset.Removal);
        await driver.ReconcileAsync([request], Ct);
        Assert.Equal(before, await driver.AttachAsync(request, Ct));
        Assert.Single(NftState.Parse(Nftables.ReadTable(BridgeRuleset.Table)!));
        Assert.NotNull(routes.FindLink("cluster0"));
    });

    [Fact]
    public Task Removes_rules_whose_cable_went_another_way() => InNodeAsync(async driver =>
    {
        NetworkRequest kept = new(EngineFixture.NewTaskId(), NetworkMode.Bridge, []), lost = kept with { TaskId = EngineFixture.NewTaskId() };
        await driver.AttachAsync(kept, Ct);
        await driver.AttachAsync(lost, Ct);
        using RouteSocket routes = new();
        routes.Delete(routes.GetLink(TaskDevice.NameOf(lost.TaskId)));
        await driver.DetachAsync(lost.TaskId, Ct);
        await driver.MaintainAsync(Ct);
        Assert.Equal([TaskDevice.NameOf(kept.TaskId)], EndpointRules.Endpoints(Nftables.Chains("netdev")));
    });

    [Fact]
    public Task Attach_and_detach_can_be_repeated_and_leave_nothing() => InNodeAsync(async driver =>
    {
        NetworkRequest request = new(EngineFixture.NewTaskId(), NetworkMode.Bridge, [new HostPort(PortProtocol.Tcp, 80, 8083)]);
        NetworkSandbox first = await driver.AttachAsync(request, Ct);
        Assert.Equal(first, await driver.AttachAsync(request, Ct));
        await driver.DetachAsync(request.TaskId, Ct);
        await driver.DetachAsync(request.TaskId, Ct);
        Assert.Empty(NftState.Parse(Nftables.ReadTable(BridgeRuleset.Table)!));
        Assert.Empty(new NamespaceStore(fixture.Options.RunDirectory + "/netns").List());
        await driver.DestroyAsync(Ct);
        await driver.DestroyAsync(Ct);
        Assert.Null(Nftables.ReadTable(BridgeRuleset.Table));
        using RouteSocket routes = new();
        Assert.Equal(["lo"], routes.Links().Select(link => link.Name).Where(name => !name.StartsWith("tunl", StringComparison.Ordinal)
            && !name.StartsWith("sit", StringComparison.Ordinal) && !name.StartsWith("ip6", StringComparison.Ordinal)));
    });

    private Task InNodeAsync(Func<NetworkDriver, Task> body) => InNodeAsync((driver, _) => body(driver));

    /// <summary>A node that is a network namespace of its own.</summary>
    private async Task InNodeAsync(Func<NetworkDriver, NamespaceThread, Task> body)
    {
        using NamespaceThread node = await TestHost.StartThreadAsync("node");
        await node.RunAsync(async () =>
        {
            using NetworkDriver driver = new(Options, NullLogger<NetworkDriver>.Instance);
            try
            {
                await body(driver, node);
            }
            finally
            {
                await driver.DestroyAsync(Ct);
            }
        });
    }

    private async Task<string> RunAsync(NetworkSandbox network, TaskId taskId, string script)
    {
        ContainerPlan plan = EngineFixture.Plan("sh", "-c", script) with { TaskId = taskId, Network = network };
        (ContainerExit exit, string stdout, string stderr) = await fixture.RunAsync(plan);
        return exit.ExitCode == 0 ? stdout : throw new InvalidOperationException($"exit {exit.ExitCode}: {stderr}");
    }

    /// <summary>A server that answers with its established connections, in the kernel's form.</summary>
    private async Task<ContainerPlan> ServeAsync(NetworkSandbox network, TaskId taskId)
    {
        ContainerPlan plan = EngineFixture.Plan("nc", "-ll", "-p", "80", "-e", "grep", "-hE", " (01|08) ", "/proc/net/tcp", "/proc/net/tcp6") with
        {
            TaskId = taskId,
            Network = network,
        };
        await fixture.Runtime.PrepareAsync(plan, Ct);
        int pid = await fixture.Runtime.StartAsync(plan.TaskId, Ct);
        await Eventually.HoldsAsync("the server listens", Limit, async _ =>
            (await File.ReadAllTextAsync($"/proc/{pid}/net/tcp", Ct) + await File.ReadAllTextAsync($"/proc/{pid}/net/tcp6", Ct))
                .Contains(":0050 ", StringComparison.Ordinal) ? null : "not yet", Ct);
        return plan;
    }

    /// <summary>The address of this side as the server sees it, out of its table of connections.</summary>
    private static async Task<string> AskAsync(IPAddress address, int port)
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(20), TimeProvider.System);
        await socket.ConnectAsync(address, port, timeout.Token);
        int own = ((IPEndPoint)socket.LocalEndPoint!).Port;
        using NetworkStream stream = new(socket);
        using StreamReader reader = new(stream, Encoding.UTF8);
        string text = await reader.ReadToEndAsync(timeout.Token);
        return ConnectionTable.RemoteAddresses(text).FirstOrDefault() ?? $"nothing for port {own} in {text}";
    }
}
