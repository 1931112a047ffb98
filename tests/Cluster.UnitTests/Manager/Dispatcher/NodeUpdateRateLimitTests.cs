using Cluster.Manager.Dispatcher;
using Cluster.UnitTests.Manager.EventLoop;
using Xunit;

namespace Cluster.UnitTests.Manager.Dispatcher;

public sealed class NodeUpdateRateLimitTests
{
    /// <summary>One bad worker would else keep all managers busy.</summary>
    [Fact]
    public void Who_has_news_all_the_time_is_heard_more_slowly()
    {
        NodeUpdateRateLimit pace = new(new StoppedTime());
        for (int i = 0; i < 20; i++) Assert.True(pace.KeepAsync(CancellationToken.None).IsCompleted);
        Assert.False(pace.KeepAsync(CancellationToken.None).IsCompleted);
    }

    [Fact]
    public void A_flood_of_load_reports_is_dropped()
    {
        LoadRateLimit pace = new(new StoppedTime());
        Assert.Equal(20, Enumerable.Range(0, 1000).Count(_ => pace.TryPass()));
    }
}
