using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Cluster.Model.Paths;
using Cluster.Network.Rules;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Nodes avoid what their probes do not reach. No table arrives after the fault.</summary>
internal static class PathContract
{
    private static readonly IPAddress VirtualIp = IPAddress.Parse("10.0.1.50");

    public static async Task Traffic_avoids_broken_paths_and_failed_tasks(TestCluster cluster)
    {
        TestNode entry = cluster.Nodes[0];
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        TaskEndpoint shop = await cluster.StartTaskAsync(cluster.AddService("shop", 51), entry, 20);
        SafeFileHandle caller = entry.PlaceOf(shop);
        await cluster.StartProbingAsync();
        await ExpectAsync(entry, cluster.Nodes[1], PathState.Healthy);
        string table = await HandleOfMeshAsync(entry);

        await DropAsync(cluster, "oifname host2 meta length > 1400");
        await ExpectAsync(entry, cluster.Nodes[1], PathState.DropsLargePackets);
        await ExpectOnlyAsync("node3", "10.0.1.12");
        await DropAsync(cluster, "oifname host2 udp dport 4789-4793");
        await ExpectAsync(entry, cluster.Nodes[1], PathState.Unreachable);
        await ExpectOnlyAsync("node3", "10.0.1.12");
        Assert.Equal(table, await HandleOfMeshAsync(entry));
        Assert.Empty(entry.Plane.Paths.CutOffServices);

        // The next process begins with this verdict.
        await entry.RestartAsync();
        await cluster.TellAsync();
        Assert.Equal(
            PathState.Unreachable,
            entry.Plane.Paths.Peers.Single(path => path.Peer == cluster.Nodes[1].Id).State
        );
        await entry.Thread.RunAsync(() => entry.Plane.AttachAsync(TestNode.Request(shop), CancellationToken.None));
        await ExpectOnlyAsync("node3", "10.0.1.12");
        await entry.StartProbingAsync([shop.Id]);

        // The kernel answers for a daemon that does nothing.
        await cluster.Nodes[1].RestartAsync();
        await RepairAsync(cluster);
        await ExpectAsync(entry, cluster.Nodes[1], PathState.Healthy);
        cluster.Nodes[2].Plane.UseReadyTasks([], []);
        await ExpectOnlyAsync("node2", "10.0.1.11");

        async Task ExpectOnlyAsync(string server, string address)
        {
            await ExpectNamesAsync(caller, address);

            // Waits for the driver's lock, under which the rules follow the names.
            await entry.Thread.RunAsync(() =>
                entry.Plane.UseTunnelPortAsync(entry.Options.TunnelPort, CancellationToken.None)
            );
            for (int i = 0; i < 12; i++)
            {
                string inside = await Sockets.AskAsync(caller, SocketType.Stream, VirtualIp, TestCluster.TargetPort);
                string outside = await Sockets.AskAsync(
                    cluster.Client.Thread.Namespace,
                    SocketType.Stream,
                    entry.Address,
                    TestCluster.PublishedPort
                );
                Assert.All([inside, outside], answer => Assert.StartsWith(server, answer, StringComparison.Ordinal));
            }
        }
    }

    /// <summary>Nothing probes here, as on a node whose daemon is down.</summary>
    public static async Task Connections_to_a_virtual_ip_pass_over_a_silent_task(TestCluster cluster)
    {
        const int Connections = 40;
        TestNode entry = cluster.Nodes[0];
        ServiceEndpoint web = cluster.AddService("web", 50);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 13);
        SafeFileHandle caller = entry.PlaceOf(await cluster.StartTaskAsync(cluster.AddService("shop", 51), entry, 20));

        await DropAsync(cluster, "oifname host2 udp dport 4789");
        for (int i = 0; i < Connections; i++)
            Assert.StartsWith("node3", await AskAsync(), StringComparison.Ordinal);

        await RepairAsync(cluster);
        await Eventually.HoldsAsync(
            "the task gets connections again",
            Eventually.Patience,
            async _ =>
            {
                string answer = await AskAsync();
                return answer.StartsWith("node2", StringComparison.Ordinal) ? null : answer;
            },
            CancellationToken.None
        );

        Task<string> AskAsync() => Sockets.AskAsync(caller, SocketType.Stream, VirtualIp, TestCluster.TargetPort);
    }

    public static async Task Connections_to_a_virtual_ip_pass_over_a_task_that_does_not_listen(TestCluster cluster)
    {
        const int Connections = 40;
        TestNode entry = cluster.Nodes[0];
        ServiceEndpoint web = cluster.AddService("web", 50);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 12);
        await cluster.StartTaskAsync(web, cluster.Nodes[2], 13);
        await cluster.StartTaskAsync(web, cluster.Nodes[1], 11);
        SafeFileHandle caller = entry.PlaceOf(await cluster.StartTaskAsync(cluster.AddService("shop", 51), entry, 20));
        await AskAsync(TestCluster.TargetPort);

        cluster.Nodes[1].StopPrograms();
        for (int i = 0; i < Connections; i++)
            Assert.StartsWith("node3", await AskAsync(TestCluster.TargetPort), StringComparison.Ordinal);

        // No task has accepted a connection to this port.
        SocketException failure = await Assert.ThrowsAsync<SocketException>(() => AskAsync(TestCluster.TargetPort + 1));
        Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);

        Task<string> AskAsync(int port) => Sockets.AskAsync(caller, SocketType.Stream, VirtualIp, port);
    }

    public static Task DropAsync(TestCluster cluster, string packets) =>
        cluster.Switch.RunAsync(() =>
        {
            foreach (string device in cluster.Nodes.Select(static node => "host" + node.Name[^1]))
            {
                string hook = $"type filter hook egress device {device} priority 0";
                Nftables.Apply($"table netdev fault {{ chain {device} {{ {hook}; {packets} drop; }}; }}");
            }
        });

    public static Task RepairAsync(TestCluster cluster) =>
        cluster.Switch.RunAsync(static () => Nftables.Apply("delete table netdev fault"));

    public static Task ExpectAsync(TestNode node, TestNode peer, PathState state, bool isEncrypted = false) =>
        Eventually.HoldsAsync(
            $"the path from {node.Name} to {peer.Name} is {state}",
            Eventually.Patience,
            _ =>
            {
                PeerPath path = node.Plane.Paths.Peers.Single(one =>
                    one.Peer == peer.Id && one.IsOfEncryptedNetworks == isEncrypted
                );
                return Task.FromResult(path.State == state ? null : path.ToString());
            },
            CancellationToken.None
        );

    public static Task ExpectNamesAsync(SafeFileHandle caller, params string[] addresses) =>
        Eventually.HoldsAsync(
            $"tasks.web is {string.Join(' ', addresses)}",
            Eventually.Patience,
            async _ =>
            {
                string[] found = await NameQuery.AskAsync(caller, "tasks.web");
                return found.SequenceEqual(addresses) ? null : string.Join(' ', found);
            },
            CancellationToken.None
        );

    /// <summary>A table gets a new handle when it is replaced.</summary>
    private static Task<string> HandleOfMeshAsync(TestNode node) =>
        node.Thread.RunAsync(static () =>
        {
            JsonArray objects = JsonNode.Parse(Nftables.ReadTable("cluster_mesh")!)!["nftables"]!.AsArray();
            return Task.FromResult(
                objects.Select(static one => one!["table"]).OfType<JsonNode>().Single()["handle"]!.ToString()
            );
        });
}
