using Cluster.Agent.Hosting;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class HousekeepingTests
{
    [Theory]
    [InlineData(20_000, 1000, 1000)]
    [InlineData(21_300, 1000, 700)]
    [InlineData(21_300, 5000, 3700)]
    [InlineData(21_998, 1000, 1002)]
    public void Rounds_are_at_multiples_of_their_period(long now, int period, int wait) => Assert.Equal(
        TimeSpan.FromMilliseconds(wait), Housekeeping.UntilNext(TimeSpan.FromMilliseconds(period), new StoppedClock(now)));

    private sealed class StoppedClock(long milliseconds) : TimeProvider
    {
        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => milliseconds;
    }
}
