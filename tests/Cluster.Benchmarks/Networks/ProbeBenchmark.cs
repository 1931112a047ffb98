using Cluster.Agent.Networking;
using Cluster.Benchmarks.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Paths;

namespace Cluster.Benchmarks.Networks;

/// <summary>
/// The CPU time of a node's path probes to 100 peers, on real VXLAN devices. The peers' kernels answer on the sending
/// thread, which stands in for the answers that the node would give them. Needs root.
/// </summary>
public static class ProbeBenchmark
{
    private const int Peers = 100;

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using TestLan lan = await TestLan.StartAsync();
        List<TestNode> nodes = [];
        try
        {
            for (byte number = 1; number <= Peers + 1; number++)
                nodes.Add(await TestNode.StartAsync(lan, number, usesIpvs: false, isRouter: false));
            double cpu = await MeasureAsync(nodes[0], nodes[1..], ct);
            await output.WriteLineAsync(
                FormattableString.Invariant($"| path probes alone, {Peers} peers | {cpu:P2} of a core | |")
            );
        }
        finally
        {
            foreach (TestNode node in nodes)
                await node.DisposeAsync();
        }
    }

    private static async Task<double> MeasureAsync(TestNode measured, List<TestNode> peers, CancellationToken ct)
    {
        foreach (TestNode peer in peers)
        {
            await peer.ApplyAsync(TableOf([measured, peer]));
            await peer.StartProbingAsync([new TaskId(peer.Id.Value)]);
        }

        await measured.ApplyAsync(TableOf([measured, .. peers]));
        await measured.StartProbingAsync([]);

        // Once they have reported their tasks, the peers' daemons stop, so that their time does not count.
        await Task.Delay(IdleBenchmark.IdleTime / 2, TimeProvider.System, ct);
        foreach (TestNode peer in peers)
            await peer.RestartAsync();
        await Task.Delay(IdleBenchmark.IdleTime / 2, TimeProvider.System, ct);

        TimeSpan before = ProcessorTime.OfThis;
        await Task.Delay(IdleBenchmark.IdleTime, TimeProvider.System, ct);
        TimeSpan used = ProcessorTime.OfThis - before;
        int healthy = measured.Plane.Paths.Peers.Count(static path => path.State == PathState.Healthy);
        if (healthy != Peers)
            throw new InvalidOperationException($"only {healthy} of {Peers} paths are healthy");
        return used / IdleBenchmark.IdleTime;
    }

    private static NetworkTable TableOf(TestNode[] nodes) =>
        new([TestCluster.App], [], [.. nodes.Select(TaskOn)])
        {
            Nodes =
            [
                .. nodes.Select(static node => new NodeEndpoint(node.Id, node.NodeAddress) { AnswersProbes = true }),
            ],
        };

    private static TaskEndpoint TaskOn(TestNode node) =>
        new()
        {
            Id = new TaskId(node.Id.Value),
            ServiceId = new ServiceId(1),
            NodeId = node.Id,
            NodeAddress = node.NodeAddress,
            Addresses =
            [
                new(TestCluster.App.Id, new NetworkAddress(TestCluster.App.Subnet.First.Value + node.Id.Value)),
            ],
            TakesConnections = true,
        };
}
