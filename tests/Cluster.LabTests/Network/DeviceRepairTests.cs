using System.Net.Sockets;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Objects;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>What a restart of the host's network manager, or a cleanup script, may do to the cluster's devices.</summary>
[Trait("Suite", "hosts")]
public sealed class DeviceRepairTests
{
    private static readonly string[] Faults =
    [
        "ip link delete cluster-mesh",
        "ip link set cluster-mesh down",
        "ip link set cluster-mesh down; ip link set cluster-mesh up",
        "ip address flush dev cluster-mesh",
        "ip route flush dev cluster-mesh",
        "ip rule delete priority 500 || true",
        "ip link set $bridge down",
        "ip address flush dev $bridge",
        "ip link delete $bridge",
        "for port in $(ip -br link show master $bridge | cut -d@ -f1); do ip link set $port nomaster; done",
        "for port in $(ip -br link show master $bridge | cut -d@ -f1); do ip link set $port down; done",
        "for port in $(ip -br link show master $bridge | cut -d@ -f1); do ip link delete $port; done",
    ];

    [Fact]
    public async Task A_published_port_responds_again_without_a_new_table()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        TestNode entry = cluster.Nodes[0];
        TestNode server = cluster.Nodes[1];
        ServiceEndpoint web = cluster.AddService("web", 50, isPublished: true);
        await cluster.StartTaskAsync(web, server, 11);
        await cluster.StartTaskAsync(cluster.AddService("shop", 51), entry, 20);
        foreach (string fault in Faults)
        {
            foreach (TestNode node in (TestNode[])[entry, server])
            {
                await node.Thread.RunScriptAsync($"bridge={node.Options.BridgeName}; {fault}");
                await node.MaintainAsync();
            }

            Exception? failure = await Record.ExceptionAsync(async () =>
            {
                string answer = await Sockets.AskAsync(
                    cluster.Client.Thread.Namespace,
                    SocketType.Stream,
                    entry.Address,
                    TestCluster.PublishedPort
                );
                Assert.StartsWith(server.Name, answer, StringComparison.Ordinal);
            });
            Assert.True(failure is null, $"after '{fault}': {failure?.Message}");
        }
    }
}
