using Cluster.Daemon;
using Cluster.Manager.Raft;
using Cluster.Raft;
using Xunit;

namespace Cluster.UnitTests.Manager.Raft;

public sealed class ElectionTimeoutTests
{
    [Fact]
    public void A_longer_timeout_changes_elections_and_not_heartbeats()
    {
        Assert.Equal(new RaftOptions(), RaftHost.OptionsFor(TimeSpan.FromMilliseconds(500)));
        Assert.Equal(
            new RaftOptions { ElectionTicks = 60, StorageStallTicks = 240 }, RaftHost.OptionsFor(TimeSpan.FromSeconds(3)));
    }

    [Theory]
    [InlineData("500ms", 0)]
    [InlineData("5s", 0)]
    [InlineData("100ms", 1)]
    [InlineData("1m", 1)]
    [InlineData("soon", 1)]
    public void The_daemon_takes_only_timeouts_that_work(string timeout, int errors) =>
        Assert.Equal(errors, DaemonCommand.Create().Parse(["--election-timeout", timeout]).Errors.Count);
}
