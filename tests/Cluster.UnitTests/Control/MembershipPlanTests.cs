using Cluster.Control.Api;
using Cluster.Control.Membership;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Raft.Members;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class MembershipPlanTests
{
    private readonly ControlScene _scene = new(featureLevel: FeatureLevels.First);

    [Fact]
    public void Does_nothing_when_the_group_is_what_the_rows_say()
    {
        Manager("m1", 1);
        Manager("m2", 2);
        Assert.Null(Next(Voter(1), Voter(2)));
    }

    [Fact]
    public void Is_settled_only_while_the_voters_are_the_managers()
    {
        Manager("m1", 1);
        NodeId second = Manager("m2", 2);
        Assert.True(IsSettled(1, 2));
        Assert.DoesNotContain([IsSettled(1), IsSettled(1, 3), IsSettled(1, 2, 3)], static isSettled => isSettled);
        Demote(second);
        Assert.DoesNotContain([IsSettled(1, 2), IsSettled(1)], static isSettled => isSettled);

        bool IsSettled(params ulong[] voters) =>
            MembershipPlan.IsSettled(_scene.State, Membership.OfVoters([.. voters.Select(static id => new global::Cluster.Raft.MemberId(id))]));
    }

    [Fact]
    public void Takes_a_new_manager_in_as_a_learner_and_lets_it_vote_when_it_has_caught_up()
    {
        Manager("m1", 1);
        Manager("m2", 2);
        Assert.Equal(new MembershipStep.Change(MembershipChange.AddLearner(new(2))), Next(Voter(1)));
        Assert.Null(Next(Voter(1), Voter(2) with { IsVoter = false, IsCaughtUp = false }));
        Assert.Null(Next(Voter(1), Voter(2) with { IsVoter = false, IsActive = false }));
        Assert.Equal(new MembershipStep.Change(MembershipChange.AddVoter(new(2))), Next(Voter(1), Voter(2) with { IsVoter = false }));
    }

    [Fact]
    public void Removes_who_is_to_be_a_worker_and_then_releases_its_row()
    {
        Manager("m1", 1);
        NodeId second = Manager("m2", 2);
        Manager("m3", 3);
        Demote(second);
        Assert.Equal(new MembershipStep.Change(MembershipChange.Remove(new(2))), Next(Voter(1), Voter(2), Voter(3)));
        Assert.Equal(new MembershipStep.Release(second, 2), Next(Voter(1), Voter(3)));
    }

    [Fact]
    public void Releases_the_row_of_a_removed_member_though_its_node_is_to_be_a_manager_again()
    {
        Manager("m1", 1);
        NodeId second = Manager("m2", 2);
        Assert.Equal(new MembershipStep.Release(second, 2), MembershipPlan.Next(_scene.State, self: 1, [Voter(1)], isRemoved: member => member == 2));
        _scene.Change(t => ManagerCommands.Release(t, second, 2));
        Assert.Null(_scene.State.GetNode(second)!.Manager);
        Assert.Null(Next(Voter(1)));
    }

    [Fact]
    public void Is_logged_in_words()
    {
        Assert.Equal("manager 0000000000000002 becomes a voter", $"{new MembershipStep.Change(MembershipChange.AddVoter(new(2)))}");
        Assert.Equal("manager 0000000000000003 becomes the leader", $"{new MembershipStep.TransferLeadership(new(3))}");
        NodeId node = Manager("m2", 2);
        Assert.Equal($"node {node} is no longer manager 0000000000000002", $"{new MembershipStep.Release(node, 2)}");
    }

    [Fact]
    public void Removes_a_member_that_no_row_names()
    {
        Manager("m1", 1);
        Assert.Equal(new MembershipStep.Change(MembershipChange.Remove(new(9))), Next(Voter(1), Voter(9) with { IsVoter = false }));
    }

    [Fact]
    public void Lets_another_one_lead_before_the_leader_goes()
    {
        NodeId first = Manager("m1", 1);
        Manager("m2", 2);
        Manager("m3", 3);
        Demote(first);
        Assert.Equal(new MembershipStep.TransferLeadership(new(3)), Next(Voter(1), Voter(2) with { IsCaughtUp = false }, Voter(3)));
    }

    [Fact]
    public void Keeps_a_member_without_which_there_would_be_no_quorum()
    {
        Manager("m1", 1);
        NodeId second = Manager("m2", 2);
        Manager("m3", 3);
        Demote(second);
        Assert.Null(Next(Voter(1), Voter(2), Voter(3) with { IsActive = false }));
    }

    [Fact]
    public void Exchanges_a_manager_by_taking_in_the_new_one_first()
    {
        Manager("m1", 1);
        NodeId second = Manager("m2", 2);
        _scene.Do(t => ManagerCommands.Announce(t, second, t.Incarnation, new ManagerInfo(22, "10.0.0.2:2377")));
        Assert.Equal(new MembershipStep.Change(MembershipChange.AddLearner(new(22))), Next(Voter(1), Voter(2)));
        Assert.Equal(new MembershipStep.Change(MembershipChange.Remove(new(2))), Next(Voter(1), Voter(2), Voter(22)));
    }

    [Fact]
    public void A_drained_leader_hands_over_only_if_it_would_build_and_another_can_lead()
    {
        _scene.Drain(Manager("m1", 1));
        Manager("m2", 2);
        _scene.RaiseTo(FeatureLevels.Fourth);
        Assert.Null(Next(Voter(1), Voter(2)));

        Cluster.Model.Git.GitSource source = new() { Url = "https://git.example.org/shop.git", Files = ["compose.yml"] };
        _scene.Change(t => t.Put(new StackRecord { Id = new(1), Name = "shop", Git = new() { Source = source } }));
        Assert.IsType<MembershipStep.TransferLeadership>(Next(Voter(1), Voter(2)));
        Assert.Null(Next(Voter(1), Voter(2) with { IsCaughtUp = false }));
    }

    private MembershipStep? Next(params MembershipEntry[] members) => MembershipPlan.Next(_scene.State, self: 1, members, isRemoved: _ => false);

    private NodeId Manager(string name, ulong member)
    {
        NodeId id = _scene.AddNode(name, role: NodeRole.Manager);
        _scene.Do(t => ManagerCommands.Announce(t, id, t.Incarnation, new ManagerInfo(member, $"10.0.0.{member}:2377")));
        return id;
    }

    private void Demote(NodeId id)
    {
        NodeRecord node = _scene.State.GetNode(id)!;
        _scene.Do(t => NodeCommands.Update(t, id, node.Meta.Version, node.Spec with { Role = NodeRole.Worker }));
    }

    private static MembershipEntry Voter(ulong id) => new(id, IsVoter: true, IsCaughtUp: true, IsActive: true);
}
