using Cluster.Control.Membership;
using Cluster.Raft;
using Cluster.Raft.Messages;
using Xunit;

namespace Cluster.UnitTests.Raft;

/// <summary>Three members that have had no work for a while. The first one leads.</summary>
public sealed class RaftRestTests
{
    private static readonly RaftOptions Options = new();
    private static readonly int LongestElection = 2 * Options.ElectionTicks, LongestRest = 2 * Options.RestHeartbeatTicks;
    private static readonly ulong[] All = [1, 2, 3];

    private readonly RaftGroup _group = new(3);

    public RaftRestTests()
    {
        _group.Elect(1);
        Rest();
    }

    private bool HasSuccessor => _group[2].Role == RaftRole.Leader || _group[3].Role == RaftRole.Leader;

    [Fact]
    public void Sends_few_heartbeats_and_keeps_its_leader()
    {
        (int delivered, ulong term) = (_group.Delivered, _group[1].Term);
        _group.TickAll(10 * Options.RestHeartbeatTicks);

        Assert.Equal(10 * 4, _group.Delivered - delivered);
        Assert.All(All, id => Assert.Equal((term, RaftGroup.Id(1)), (_group[id].Term, _group[id].Leader)));
        Assert.All(_group[1].DescribeStatus().Members, static member => Assert.True(member.IsActive));
    }

    [Fact]
    public void Goes_on_when_hosts_deliver_the_ticks_in_bunches()
    {
        for (int now = 1; now <= 10 * Options.RestHeartbeatTicks; now++)
        {
            foreach (ulong id in All.Where(id => now % _group[id].TicksAtOnce == 0)) _group.Tick(id, _group[id].TicksAtOnce);
            _group.Deliver();
            Assert.All(All, id => Assert.True(_group[id].IsResting));
        }
    }

    [Fact]
    public void Commits_without_waiting_for_a_tick_and_rests_again()
    {
        _group.Propose(1, "a");
        _group.Deliver();

        Assert.All(All, id => Assert.Equal(["a"], _group.DataAppliedBy(id)));
        Assert.All(All, id => Assert.False(_group[id].IsResting));
        Rest();
    }

    [Theory]
    [InlineData("read")]
    [InlineData("slow call")]
    [InlineData("broken stream")]
    public void Replaces_a_lost_leader_within_one_timeout_after_one_follower_has_a(string cause)
    {
        _group.Crash(1);
        if (cause == "read") _group[2].ReadIndex(7);
        else if (cause == "slow call") _group[2].Wake();
        else _group[2].ReportUnreachable(RaftGroup.Id(1));
        _group.TickAll(LongestElection);

        Assert.True(HasSuccessor);
    }

    [Fact]
    public void Replaces_a_cut_off_leader_that_nobody_asks_for()
    {
        _group.Isolate(1);
        _group.TickAll(LongestRest + LongestElection);

        Assert.True(HasSuccessor);
        Assert.NotEqual(RaftRole.Leader, _group[1].Role);
    }

    [Fact]
    public void Cut_off_leader_confirms_no_read()
    {
        _group.Isolate(1);
        _group[1].ReadIndex(7);
        _group.TickAll(LongestElection);

        Assert.False(Assert.Single(_group.ReadsOf(1)).Confirmed);
    }

    [Fact]
    public void Misses_a_follower_and_keeps_its_leader_when_that_returns()
    {
        ulong term = _group[1].Term;
        _group.Isolate(3);
        _group.TickAll(LongestRest + LongestElection);
        Assert.Equal([true, false], _group[1].DescribeStatus().Members.Select(static member => member.IsActive));
        for (int i = 0; i < 2 * Options.TicksBeforeRest; i++)
        {
            _group.TickAll(1);
            Assert.False(_group[1].IsResting);
        }

        _group.Heal();
        _group.TickAll(LongestElection);
        Rest();
        Assert.Equal((RaftRole.Leader, term), (_group[1].Role, _group[1].Term));
    }

    [Fact]
    public void Does_not_count_on_a_member_for_a_removal_before_it_has_answered_again()
    {
        _group.Crash(3);
        _group[1].Wake();
        _group.TickAll(1);

        IReadOnlyList<MembershipEntry> members = MembershipLoop.MembersOf(_group[1].DescribeStatus());
        Assert.False(MembershipPlan.MayRemove(2, members));
        Assert.True(MembershipPlan.MayRemove(3, members));
    }

    [Fact]
    public void Leader_keeps_its_pace_for_a_member_of_an_earlier_version()
    {
        const byte lastKindOfRelease = 11;
        _group.Propose(1, "a");
        for (int i = 0; i < 3 * Options.TicksBeforeRest; i++)
        {
            foreach (ulong id in All) _group.Tick(id);
            _group.Deliver(message =>
            {
                if (message.To != RaftGroup.Id(3)) return true;
                if (RaftMessageCodec.WithoutRest(message) is not { } known) return false;
                Assert.InRange(RaftMessageCodec.Encode(known)[1], 1, lastKindOfRelease);
                _group.Step(known);
                return false;
            });
            Assert.False(_group[1].IsResting);
            Assert.Equal(RaftGroup.Id(1), _group[3].Leader);
        }
    }

    private void Rest()
    {
        _group.TickAll(Options.TicksBeforeRest + Options.HeartbeatTicks);
        Assert.All(All, id => Assert.True(_group[id].IsResting));
    }
}
