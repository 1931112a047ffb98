using Cluster.Manager.Sessions;
using Cluster.UnitTests.Manager.Hosting;
using Xunit;

namespace Cluster.UnitTests.Manager.Sessions;

public sealed class NewsPaceTests
{
    /// <summary>One bad worker would else keep all managers busy.</summary>
    [Fact]
    public void Who_has_news_all_the_time_is_heard_more_slowly()
    {
        NewsPace pace = new(new StoppedTime());
        for (int i = 0; i < 20; i++) Assert.True(pace.KeepAsync(CancellationToken.None).IsCompleted);
        Assert.False(pace.KeepAsync(CancellationToken.None).IsCompleted);
    }
}
