using Cluster.Model.Members;
using Xunit;
using Node = Cluster.Simulation.Paths.ProbedCluster.Node;

namespace Cluster.Simulation.Paths;

/// <summary>Which member the nodes take for the primary. The first one is it at the start.</summary>
public sealed class PrimaryPathTests
{
    private readonly ProbedCluster _cluster = new(4, new Random(1));

    public PrimaryPathTests()
    {
        Nodes[0].SetPrimary(true);
        ListAsPrimary(Nodes[0]);
        _cluster.Run(5);
        AssertUse(Nodes, Nodes[0]);
    }

    private Node[] Nodes => _cluster.Nodes;

    [Fact]
    public void Switchovers_need_no_manager()
    {
        Nodes[0].SetPrimary(false);
        _cluster.Run(1);
        AssertUse(Nodes);

        Nodes[1].SetPrimary(true);
        _cluster.Run(1);
        AssertUse(Nodes, Nodes[1]);

        Nodes[1].SetPrimary(false);
        Nodes[0].SetPrimary(true);
        _cluster.Run(1);
        AssertUse(Nodes, Nodes[0]);
    }

    [Fact]
    public void A_failover_after_a_power_cut_needs_no_manager()
    {
        Nodes[0].Monitor = null;
        foreach (Node other in Nodes[1..])
            _cluster.Faults[(other, Nodes[0])] = LinkFault.Blocked;
        _cluster.Run(20);

        Nodes[1].SetPrimary(true);
        _cluster.Run(1);

        AssertUse(Nodes[1..], Nodes[1]);
    }

    [Fact]
    public void The_last_report_of_a_stopped_daemon_does_not_overrule_the_managers()
    {
        Nodes[1].SetPrimary(true);
        _cluster.Run(1);
        Nodes[0].Monitor = null;
        ListAsPrimary(Nodes[1]);

        _cluster.Run(30, () => AssertUse(Nodes[1..], Nodes[1]));
    }

    [Fact]
    public void News_of_the_managers_may_overtake_the_reports()
    {
        _cluster.Latency = 2;
        Nodes[0].SetPrimary(false);
        Nodes[1].SetPrimary(true);
        ListAsPrimary(Nodes[1]);

        _cluster.Run(5, () => AssertUse(Nodes, Nodes[1]));
    }

    private static void AssertUse(Node[] clients, params Node[] primaries) =>
        Assert.All(clients, client => Assert.Equal(primaries.Select(static node => node.Id), client.Uses));

    private void ListAsPrimary(Node primary)
    {
        foreach (Node node in Nodes)
            node.ListedRole = node == primary ? MemberRole.Primary : MemberRole.Standby;
        _cluster.TellAll();
    }
}
