using Cluster.Agent.Paths;
using Cluster.Model.Ids;
using Cluster.Model.Paths;
using Xunit;
using Node = Cluster.Simulation.Paths.ProbedCluster.Node;

namespace Cluster.Simulation.Paths;

/// <summary>Where nodes send traffic, by their probes alone. All times are virtual.</summary>
public sealed class PathTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 20)];

    [Theory, MemberData(nameof(Seeds))]
    public void Traffic_avoids_asymmetric_faults_within_three_seconds_and_returns(int seed)
    {
        Random random = new(seed);
        ProbedCluster cluster = new(random.Next(2, 10), random);
        for (int round = 0; round < 20; round++)
        {
            cluster.Run(32 + random.NextDouble(), () => AssertNoneIsEmpty(cluster));
            AssertAllUseAll(cluster);
            for (int faults = random.Next(3 * cluster.Nodes.Length); faults > 0; faults--)
                cluster.Faults[(Pick(), Pick())] = random.Next(3) == 0 ? LinkFault.DropsLarge : LinkFault.Blocked;
            for (int crashes = random.Next(3); crashes > 0; crashes--)
                Pick().SetReady(false);

            cluster.Run(2.5, () => AssertNoneIsEmpty(cluster));
            cluster.Run(10, () => Array.ForEach(cluster.Nodes, AssertUsesWhatWorks));
            cluster.Faults.Clear();
            Array.ForEach(cluster.Nodes, static node => node.SetReady(true));
        }

        Node Pick() => cluster.Nodes[random.Next(cluster.Nodes.Length)];

        bool Reaches(Node from, Node to) =>
            from == to || !(cluster.Faults.ContainsKey((from, to)) || cluster.Faults.ContainsKey((to, from)));

        void AssertUsesWhatWorks(Node node)
        {
            NodeId[] working =
            [
                .. cluster.Nodes.Where(to => to.IsReady && Reaches(node, to)).Select(static to => to.Id),
            ];
            Assert.NotEmpty(node.Uses);
            if (working.Length > 0)
                Assert.Equal(working, node.Uses);
        }
    }

    [Theory, MemberData(nameof(Seeds))]
    public void Busy_restarted_distant_and_released_nodes_are_not_ejected(int seed)
    {
        Random random = new(seed);
        ProbedCluster cluster = new(6, random, daemons: 5) { Latency = random.Next(3) };
        cluster.Nodes[5].IsReleased = true;
        cluster.Nodes[4].Mtu = 8950;
        cluster.TellAll();
        for (int round = 0; round < 100; round++)
        {
            Node node = cluster.Nodes[random.Next(5)];
            if (node.Monitor is null)
                cluster.StartDaemon(node);
            else if (random.Next(3) == 0)
                node.Monitor = null;
            else
                node.StalledTicks = random.Next(100);
            cluster.Run(random.Next(10), () => AssertAllUseAll(cluster));
        }
    }

    [Fact]
    public void An_old_report_says_nothing_of_a_new_task()
    {
        ProbedCluster cluster = Settled(3);
        Node node = cluster.Nodes[0];
        node.Monitor = null;
        node.Task = new TaskId(100);
        cluster.TellAll();
        cluster.Run(10, () => AssertAllUseAll(cluster));

        // The node reboots, and reports the same empty list before and after another task is announced.
        node.SetReady(false);
        cluster.StartDaemon(node);
        cluster.Run(2);
        Assert.DoesNotContain(node.Id, cluster.Nodes[1].Uses);
        node.Task = new TaskId(101);
        cluster.TellAll();
        cluster.Run(2);
        Assert.DoesNotContain(node.Id, cluster.Nodes[1].Uses);
    }

    [Fact]
    public void A_task_of_a_down_node_serves_only_the_nodes_that_reach_it()
    {
        ProbedCluster cluster = Settled(3);
        cluster.Nodes[0].IsDown = true;
        cluster.TellAll();
        cluster.Run(5, () => AssertAllUseAll(cluster));
        cluster.Faults[(cluster.Nodes[0], cluster.Nodes[1])] = LinkFault.Blocked;
        cluster.Run(2);
        Assert.DoesNotContain(cluster.Nodes[0].Id, cluster.Nodes[1].Uses);
        Assert.Contains(cluster.Nodes[0].Id, cluster.Nodes[2].Uses);

        cluster.Nodes[0].IsReleased = true;
        cluster.TellAll();
        Assert.DoesNotContain(cluster.Nodes[0].Id, cluster.Nodes[2].Uses);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    public void Tasks_of_nodes_that_stay_down_serve_only_if_they_are_the_majority(int down, int used)
    {
        ProbedCluster cluster = Settled(3);
        Array.ForEach(cluster.Nodes[..down], static node => node.IsDown = true);
        cluster.TellAll();
        cluster.Run(19, () => AssertAllUseAll(cluster));
        cluster.TellAll();
        cluster.Run(2);
        Assert.Equal(used, cluster.Nodes[2].Uses.Length);

        Array.ForEach(cluster.Nodes, static node => node.IsDown = false);
        cluster.TellAll();
        AssertAllUseAll(cluster);
    }

    [Fact]
    public void A_flapping_node_stays_out_after_its_second_failure()
    {
        ProbedCluster cluster = Settled(3);
        for (int round = 0; round < 6; round++)
        {
            cluster.Faults[(cluster.Nodes[0], cluster.Nodes[1])] = LinkFault.Blocked;
            cluster.Run(7);
            cluster.Faults.Clear();
            cluster.Run(8);
            Assert.Equal(round == 0, cluster.Nodes[0].Uses.Contains(cluster.Nodes[1].Id));
        }

        cluster.Run(30);
        AssertAllUseAll(cluster);
    }

    [Theory, MemberData(nameof(Seeds))]
    public void A_lossy_node_is_avoided_but_does_not_pile_its_traffic_on_one_task(int seed)
    {
        ProbedCluster cluster = Settled(4, seed);
        Node lossy = cluster.Nodes[0];
        foreach (Node other in cluster.Nodes)
        {
            cluster.Faults[(lossy, other)] = LinkFault.Lossy;
            cluster.Faults[(other, lossy)] = LinkFault.Lossy;
        }

        cluster.Run(60);
        Assert.All(cluster.Nodes[1..], node => Assert.DoesNotContain(lossy.Id, node.Uses));
        Assert.True(lossy.Uses.Length > 2);
        Assert.Contains(lossy.Monitor!.Peers, static path => path is { State: PathState.Lossy, LossPercent: > 5 });
        cluster.Faults.Clear();
        cluster.Run(70);
        AssertAllUseAll(cluster);
    }

    [Fact]
    public void A_network_with_a_small_mtu_keeps_using_a_path_that_drops_large_packets()
    {
        ProbedCluster cluster = Settled(2);
        cluster.NetworkMtu = 1000;
        cluster.TellAll();
        cluster.Faults[(cluster.Nodes[0], cluster.Nodes[1])] = LinkFault.DropsLarge;
        cluster.Run(5);
        Assert.Equal(PathState.DropsLargePackets, Assert.Single(cluster.Nodes[0].Monitor!.Peers).State);
        Assert.Equal(2, cluster.Nodes[0].Uses.Length);
    }

    [Fact]
    public void Forged_answers_change_nothing()
    {
        ProbedCluster cluster = Settled(3);
        PathMessage report = new(PathMessageKind.Report, Token: 1, long.MaxValue, Digest: 1, FullSize: 1450);
        cluster.Nodes[0].Inbox.Enqueue((new PathKey(cluster.Nodes[1].Address, IsEncrypted: false), report));
        cluster.Run(3, () => AssertAllUseAll(cluster));
    }

    [Fact]
    public void A_node_with_ten_thousand_dead_peers_sends_a_bounded_number_of_probes()
    {
        ProbedCluster cluster = new(10_000, new Random(1), daemons: 1);
        foreach (Node peer in cluster.Nodes)
            cluster.Faults[(cluster.Nodes[0], peer)] = LinkFault.Blocked;
        cluster.Run(20);
        Assert.InRange(cluster.Packets, 9_999, 20 * 630);
    }

    private static ProbedCluster Settled(int size, int seed = 1)
    {
        ProbedCluster cluster = new(size, new Random(seed));
        cluster.Run(5);
        return cluster;
    }

    private static void AssertNoneIsEmpty(ProbedCluster cluster) =>
        Assert.All(cluster.Nodes, static node => Assert.NotEmpty(node.Uses));

    private static void AssertAllUseAll(ProbedCluster cluster)
    {
        foreach (Node node in cluster.Nodes.Where(static node => node.Monitor is not null))
        {
            Assert.Equal(cluster.Nodes.Length, node.Uses.Length);
            Assert.DoesNotContain(node.Monitor!.Peers, static path => path.IsBroken);
        }
    }
}
