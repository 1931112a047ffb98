using Cluster.Manager.Raft;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Replication;
using Xunit;

namespace Cluster.UnitTests.Manager.Raft;

public sealed class SnapshotPolicyTests
{
    [Theory]
    [InlineData(9_999, 15, 100, false)]
    [InlineData(10_000, 1, 100, true)]
    [InlineData(100, 16, 100, true)]
    [InlineData(50_000, 400, 1_000_000, false)]
    [InlineData(100, 480, 1_000_000, true)]
    public void A_larger_state_is_saved_more_seldom(ulong entries, long megabytes, int tasks, bool isDue) =>
        Assert.Equal(isDue, SnapshotPolicy.IsDue(entries, megabytes << 20, tasks));

    [Theory]
    [InlineData(500, 500, true)]
    [InlineData(10_000, 20_000, false)]
    public void The_cluster_may_set_the_interval(ulong entries, int interval, bool isDue) =>
        Assert.Equal(isDue, SnapshotPolicy.IsDue(entries, 1 << 20, 100, interval));

    [Theory]
    [InlineData(9, MemberState.Replicate, true, true)]
    [InlineData(9, MemberState.Snapshot, false, true)]
    [InlineData(9, MemberState.Probe, false, false)]
    [InlineData(10, MemberState.Replicate, true, false)]
    public void The_log_stays_for_a_member_that_lags_and_answers(ulong match, MemberState state, bool isActive, bool stays) =>
        Assert.Equal(stays, SnapshotPolicy.IsCatchingUp(new MemberStatus(new MemberId(2), match, match + 1, state, isActive, 0), 10));
}
