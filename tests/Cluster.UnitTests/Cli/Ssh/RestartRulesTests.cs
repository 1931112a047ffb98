using Cluster.Api.V1;
using Cluster.Setup.Maintenance;
using Xunit;
using ApiNode = Cluster.Api.V1.Node;

namespace Cluster.UnitTests.Cli.Ssh;

/// <summary>The decisions of <c>upgrade</c> and <c>node reboot</c>.</summary>
public sealed class RestartRulesTests
{
    [Fact]
    public void Workers_come_first_and_the_leader_last() =>
        Assert.Equal(["w1", "m2", "m3", "m1"], RestartRules.InOrder(StateWith(3).Nodes).Select(static node => node.Id));

    [Theory]
    [InlineData(1, "", "m1", true)]
    [InlineData(2, "", "m1", true)]
    [InlineData(2, "m2", "m1", false)]
    [InlineData(3, "", "m1", true)]
    [InlineData(3, "m3", "m2", false)]
    [InlineData(3, "m3", "m3", true)]
    [InlineData(3, "m3", "w1", true)]
    [InlineData(4, "m4", "m2", false)]
    [InlineData(5, "m5", "m2", true)]
    [InlineData(5, "m4 m5", "m2", false)]
    public void A_manager_restarts_only_if_the_others_keep_the_quorum(
        int managers,
        string silent,
        string node,
        bool isSafe
    )
    {
        ClusterState state = StateWith(managers, silent.Split(' '));

        Assert.Equal(isSafe, RestartRules.FindQuorumRisk(state, state.NodeWith(node)) is null);
    }

    [Fact]
    public void No_manager_restarts_without_a_leader()
    {
        ClusterState state = StateWith(3) with { Raft = null };

        Assert.Contains(
            "no leader",
            RestartRules.FindQuorumRisk(state, state.NodeWith("m2")),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(3, 3, 3, false)]
    [InlineData(3, 2, 3, true)]
    [InlineData(1, 1, 3, false)]
    [InlineData(3, 2, 2, false)]
    public void A_service_must_regain_the_tasks_that_it_had_and_still_wants(
        int before,
        int now,
        int desired,
        bool isWorse
    )
    {
        ServiceState web = new("1", "web", before, Desired: 3, IsUpdating: false);
        ServiceState added = new("2", "new", Running: 0, Desired: 1, IsUpdating: false);

        string? worse = RestartRules.FindWorseService([web], [web with { Running = now, Desired = desired }, added]);

        Assert.Equal(isWorse, worse is not null);
    }

    [Fact]
    public void An_update_in_progress_is_an_obstacle()
    {
        ClusterState state = StateWith(1) with { Services = [new ServiceState("1", "web", 1, 1, IsUpdating: true)] };

        Assert.StartsWith(
            "service web is being updated",
            Assert.Single(RestartRules.FindChangesInProgress(state)),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(NodeAvailability.Active)]
    [InlineData(NodeAvailability.Pause)]
    [InlineData(NodeAvailability.Drain)]
    public void A_reboot_restores_the_availability_also_after_draining_twice(NodeAvailability former)
    {
        NodeSpec spec = new() { Availability = former };
        new RebootMark("run", "boot").WriteTo(spec);

        RebootMark.Drain(spec);
        RebootMark.Drain(spec);
        Assert.Equal(NodeAvailability.Drain, spec.Availability);

        RebootMark.Remove(spec);
        Assert.Equal(new NodeSpec { Availability = former }, spec);
    }

    [Fact]
    public void A_reboot_keeps_an_availability_that_somebody_has_set_meanwhile()
    {
        NodeSpec spec = new() { Availability = NodeAvailability.Active };
        new RebootMark("run", "boot").WriteTo(spec);
        RebootMark.Drain(spec);
        spec.Availability = NodeAvailability.Pause;

        RebootMark.Remove(spec);

        Assert.Equal(NodeAvailability.Pause, spec.Availability);
    }

    [Fact]
    public void Only_a_reboot_of_the_same_nodes_resumes()
    {
        ApiNode[] all = [.. StateWith(3).Nodes];
        new RebootMark(RebootMark.RunOf(all[..2]), "boot").WriteTo(all[1].Spec);

        Assert.Equal([all[1]], RebootMark.FindUnfinished(all[..2]));
        Assert.Equal(all, RebootMark.FindUnfinished(all));
    }

    /// <summary>m1 leads. The silent managers are still Ready, as they are until their heartbeats time out.</summary>
    private static ClusterState StateWith(int managers, params string[] silent)
    {
        string[] names = [.. Enumerable.Range(1, managers).Select(static number => $"m{number}")];
        DescribeManagerResponse raft = new();
        foreach (string name in names)
        {
            raft.Members.Add(
                new RaftMember
                {
                    NodeId = name,
                    Voter = true,
                    Active = !silent.Contains(name),
                }
            );
        }

        return new ClusterState(
            new ClusterInfo { Spec = new ClusterSpec() },
            [.. names.Append("w1").Select(NodeOf)],
            [],
            raft
        );
    }

    private static ApiNode NodeOf(string name) =>
        new()
        {
            Id = name,
            Spec = new NodeSpec { Name = name },
            Status = new NodeStatus { State = NodeState.Ready },
            Manager = name.StartsWith('m') ? new ManagerInfo() : null,
            Leader = name == "m1",
        };
}
