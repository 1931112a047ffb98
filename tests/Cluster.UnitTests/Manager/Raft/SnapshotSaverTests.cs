using Cluster.Manager.Raft;
using Xunit;

namespace Cluster.UnitTests.Manager.Raft;

public sealed class SnapshotSaverTests
{
    [Theory]
    [InlineData(9_999, 15, 100, false)]
    [InlineData(10_000, 1, 100, true)]
    [InlineData(100, 16, 100, true)]
    [InlineData(50_000, 100, 1_000_000, false)]
    [InlineData(100, 160, 1_000_000, true)]
    public void A_larger_state_is_saved_more_seldom(ulong entries, long megabytes, int tasks, bool isDue) =>
        Assert.Equal(isDue, SnapshotSaver.IsDue(entries, megabytes << 20, tasks));
}
