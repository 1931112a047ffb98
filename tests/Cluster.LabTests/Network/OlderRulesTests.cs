using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Releases up to d3ed8b64 had no prefix in the names of chains and sets, and no source in routes.</summary>
[Trait("Suite", "hosts")]
public sealed class OlderRulesTests
{
    /// <summary>Newer versions of nft cannot create a chain with the name "tunnel".</summary>
    private const string RemovePrefixes = """
        rules=$(nft list ruleset | sed 's/cl_tunnel /old_tunnel /; s/\bcl_//g')
        printf 'flush ruleset\n%s\n' "$rules" | nft -f -
        """;

    private const string RequirePrefixes = """
        names=$(nft list ruleset | grep -E '^.(chain|set|map) ')
        ! echo "$names" | grep -vE ' (cl_|cl[0-9a-z]{13})' >&2
        """;

    [Fact]
    public async Task A_new_process_replaces_the_rules_of_an_older_release_and_keeps_connections()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        cluster.Network = TestCluster.App with { IsInternal = true };
        TestNode node = cluster.Nodes[0];
        TaskEndpoint task = await cluster.StartTaskAsync(cluster.AddService("web", 50, isPublished: true), node, 11);
        (_, Socket open) = await Sockets.VisitAsync(
            cluster.Client.Thread.Namespace,
            SocketType.Stream,
            node.Address,
            TestCluster.PublishedPort
        );
        using Socket connection = open;
        using NamespaceThread inside = await NamespaceThread.StartAsync("task", node.PlaceOf(task).Path());
        await node.Thread.RunScriptAsync(RemovePrefixes);
        await inside.RunScriptAsync(RemovePrefixes);

        await node.RestartAsync();
        await cluster.TellAsync();
        await node.Thread.RunAsync(() => node.Plane.ReconcileAsync([TestNode.Request(task)], CancellationToken.None));

        await node.Thread.RunScriptAsync(RequirePrefixes);
        await inside.RunScriptAsync(RequirePrefixes);
        await node.Thread.RunScriptAsync("nft list chain inet cluster_internal cl_leave | grep -q reject");
        await connection.SendAsync("?"u8.ToArray());
        connection.Shutdown(SocketShutdown.Send);
        Assert.NotEmpty(await Sockets.ReceiveAsync(connection));
        Assert.Equal(["10.0.1.50"], await NameQuery.AskAsync(node.PlaceOf(task), "web"));
    }

    /// <summary>The proxy connects like this. VirtualBox gives the first device of all machines one address.</summary>
    [Fact]
    public async Task A_node_reaches_a_remote_task_when_both_nodes_have_the_same_first_address()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode entry = cluster.Nodes[0];
        await cluster.StartTaskAsync(cluster.AddService("web", 50, isPublished: true), cluster.Nodes[1], 11);
        foreach (TestNode node in cluster.Nodes)
            await node.Thread.RunScriptAsync("ip address add 10.0.2.15/32 dev lo");
        await entry.Thread.RunScriptAsync("ip route replace 10.255.1.11 via 169.254.77.1 dev cluster-mesh onlink");

        await cluster.TellAsync();

        IPAddress task = IPAddress.Parse("10.255.1.11");
        string answer = await Sockets.AskAsync(entry.Thread.Namespace, SocketType.Stream, task, TestCluster.TargetPort);
        Assert.Equal($"node2 {entry.Address}", answer);
    }
}
