using Cluster.Agent.Metrics;
using Xunit;

namespace Cluster.UnitTests.Metrics;

public sealed class DiskUsageTests
{
    /// <summary>A disk of 1,000 blocks, of which ext4 reserves 50.</summary>
    [Theory]
    [InlineData(855, 95, false)]
    [InlineData(856, 94, true)]
    public void Is_short_of_space_when_df_shows_more_than_90_percent(long used, long available, bool isShort)
    {
        const long Block = 100 << 10;

        Assert.Equal(isShort, new DiskUsage(used * Block, available * Block).HasLessFreeThan(10));
    }
}
