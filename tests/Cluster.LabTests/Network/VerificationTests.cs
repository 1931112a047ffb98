using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Runtime;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>What somebody has changed in the kernel is found, told and mended.</summary>
[Trait("Suite", "hosts")]
public sealed class VerificationTests
{
    [Fact]
    public async Task Finds_nothing_where_nothing_was_changed_and_mends_what_was()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        TestNode node = cluster.Nodes[0];
        TaskEndpoint task = await cluster.StartTaskAsync(web, node, 11);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 12);
        Assert.Empty(await VerifyAsync(node, task));

        // A container with NET_ADMIN can do the first; the others are an administrator's slips.
        await RunAsync(node.PlaceOf(task), "nft flush ruleset");
        for (int i = 0; i < 8; i++)
        {
            string answer = await Sockets.AskAsync(
                cluster.Client.Thread.Namespace, SocketType.Stream, cluster.Nodes[i % 3].Address, TestCluster.PublishedPort);
            Assert.EndsWith(" 192.0.2.100", answer, StringComparison.Ordinal); // published ports need nothing there
        }

        using SafeFileHandle network =
            Cluster.Network.Interop.Open(Path.Combine(node.Options.RunDirectory, "networks", TestCluster.App.Id.ToString()));
        await RunAsync(
            network, "ip neighbour flush nud permanent all; ip neighbour add 10.0.1.99 lladdr 02:42:0a:00:01:63 dev tunnel nud permanent");
        await RunAsync(
            node.Thread.Namespace, "nft delete table ip cluster_mesh; ip route flush dev cluster-mesh; ip link add cl0123456789abc type bridge");

        IReadOnlyList<string> found = await VerifyAsync(node, task);

        string[] expected =
        [
            $"was missing: task {task.Id}: table ip cluster", $"was missing: network {TestCluster.App.Id}: 10.0.1.12 dev tunnel",
            "was missing: node: table ip cluster_mesh", "was missing: node: 10.255.1.12 via", "should not be there: node: cl0123456789abc",
            $"should not be there: network {TestCluster.App.Id}: 10.0.1.99 dev tunnel",
        ];
        Assert.All(expected, line => Assert.Contains(found, difference => difference.StartsWith(line, StringComparison.Ordinal)));
        Assert.Empty(await VerifyAsync(node, task));
        Assert.Equal(["10.0.1.50"], await NameQuery.AskAsync(node.PlaceOf(task), "web"));

        // Nobody has to ask: a firewall that is loaded anew begins like this.
        await RunAsync(node.Thread.Namespace, "nft flush ruleset");
        await RunAsync(node.PlaceOf(task), "nft flush ruleset");
        await node.MaintainAsync();
        Assert.Empty(await VerifyAsync(node, task));

        await RunAsync(node.Thread.Namespace, "nft 'table inet other { chain closed { type filter hook forward priority 0; policy drop; }; }'");
        Assert.StartsWith("in the way: table inet other: chain closed ", Assert.Single(await VerifyAsync(node, task)), StringComparison.Ordinal);
        await RunAsync(node.Thread.Namespace, "nft delete table inet other");

        await Forwarding_that_is_switched_off_comes_back(cluster, task);
        await Hurts_only_itself_when_it_keeps_our_rules_out(cluster, task);

        // Many images do so; what has no place for IPv6 any more is not to hold up the rest.
        await RunAsync(node.PlaceOf(task), "echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6");
        Assert.Empty(await VerifyAsync(node, task));
    }

    /// <summary>Each task has rules for all services on its networks: to write them anew with each change takes a busy node most of a core.</summary>
    [Fact]
    public async Task Services_come_change_and_go_without_new_rules_in_the_namespaces_of_other_tasks()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("shop", 51), node, 20);
        string tables = await ListTablesAsync(node.PlaceOf(task));
        ServiceEndpoint web = cluster.AddService("web", 50);
        TaskEndpoint first = await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        await cluster.RemoveTaskAsync(first);
        Assert.StartsWith(
            "node3 ", await Sockets.AskAsync(node.PlaceOf(task), SocketType.Stream, IPAddress.Parse("10.0.1.50"), TestCluster.TargetPort),
            StringComparison.Ordinal);
        Assert.Equal(tables, await ListTablesAsync(node.PlaceOf(task)));
        Assert.Empty(await VerifyAsync(node, task)); // which compares with what new rules would be
    }

    [Fact]
    public async Task Rules_that_a_task_needed_while_it_was_internal_are_not_missed_afterwards()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode node = cluster.Nodes[0];
        cluster.Network = TestCluster.App with { IsInternal = true };
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("web", 50), node, 11);
        cluster.Network = TestCluster.App;
        await cluster.TellAsync();
        await node.Thread.RunAsync(() => node.Plane.AttachAsync(TestNode.Request(task), CancellationToken.None));
        await RunAsync(node.Thread.Namespace, "nft flush ruleset");
        await node.MaintainAsync();
        string tables = await ListTablesAsync(node.Thread.Namespace);
        await node.MaintainAsync();
        Assert.Equal(tables, await ListTablesAsync(node.Thread.Namespace));
    }

    private static async Task Forwarding_that_is_switched_off_comes_back(TestCluster cluster, TaskEndpoint task)
    {
        const string switchOff = "echo 0 >/proc/sys/net/ipv4/ip_forward";
        TestNode node = cluster.Nodes[0];
        await RunAsync(node.Thread.Namespace, switchOff);
        Assert.Equal(["was missing: node: net.ipv4.ip_forward = 1"], await VerifyAsync(node, task));

        await RunAsync(node.Thread.Namespace, switchOff);
        await node.MaintainAsync();
        string answer = await Sockets.AskAsync(cluster.Client.Thread.Namespace, SocketType.Stream, node.Address, TestCluster.PublishedPort);
        Assert.EndsWith(" 192.0.2.100", answer, StringComparison.Ordinal);
    }

    /// <summary>A table can belong to a program, until that ends. The neighbour comes after this task in each list.</summary>
    private static async Task Hurts_only_itself_when_it_keeps_our_rules_out(TestCluster cluster, TaskEndpoint task)
    {
        TestNode node = cluster.Nodes[0];
        ServiceEndpoint shop = cluster.AddService("shop", 51);
        TaskEndpoint neighbour = await cluster.StartTaskAsync(shop, node, 20);
        ProcessStartInfo interactive = new("nft", ["-i"]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        using Process owner = await Sockets.InPlaceAsync(node.PlaceOf(task), () => Process.Start(interactive)!);
        await owner.StandardInput.WriteLineAsync("delete table ip cluster\nadd table ip cluster { flags owner; }");
        await owner.StandardInput.FlushAsync();
        await RunAsync(node.PlaceOf(task), "until nft list table ip cluster | grep -q owner; do :; done");
        cluster.AddService("late", 52);
        await Assert.ThrowsAsync<RuntimeException>(cluster.TellAsync);
        SocketException refused = await Assert.ThrowsAsync<SocketException>(
            () => Sockets.AskAsync(node.PlaceOf(neighbour), SocketType.Stream, IPAddress.Parse("10.0.1.52"), TestCluster.TargetPort));
        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode); // by its rules: they know the service, which has no task

        owner.StandardInput.Close();
        await owner.WaitForExitAsync();
        await node.MaintainAsync();
        Assert.Equal(["10.0.1.52"], await NameQuery.AskAsync(node.PlaceOf(task), "late"));
        await cluster.RemoveTaskAsync(neighbour);
    }

    private static Task<IReadOnlyList<string>> VerifyAsync(TestNode node, TaskEndpoint task) =>
        node.Thread.RunAsync(() => node.Plane.VerifyAsync([TestNode.Request(task)], CancellationToken.None));

    /// <summary>With their numbers, which are others when they were made anew.</summary>
    private static async Task<string> ListTablesAsync(SafeFileHandle place)
    {
        ProcessStartInfo list = new("nft", ["--json", "list", "tables"]) { RedirectStandardOutput = true };
        using Process nft = await Sockets.InPlaceAsync(place, () => Process.Start(list)!);
        return await nft.StandardOutput.ReadToEndAsync();
    }

    private static async Task RunAsync(SafeFileHandle place, string script)
    {
        using Process shell = await Sockets.InPlaceAsync(place, () => Process.Start("sh", ["-ec", script]));
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
    }
}
