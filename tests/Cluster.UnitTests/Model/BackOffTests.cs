using Cluster.Model.Time;
using Xunit;

namespace Cluster.UnitTests.Model;

public sealed class BackOffTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1), Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(6, 32)]
    [InlineData(7, 60)]
    [InlineData(int.MaxValue, 60)]
    public void Doubles_the_delay_up_to_the_limit(int failures, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), BackOff.After(failures, Second, Minute));

    [Fact]
    public void Jitter_shortens_the_delay_by_up_to_a_half()
    {
        Random jitter = new(1);
        TimeSpan[] delays = [.. Enumerable.Range(0, 100).Select(_ => BackOff.After(9, Second, Minute, jitter))];
        Assert.All(delays, delay => Assert.InRange(delay, Minute / 2, Minute));
        Assert.True(delays.Distinct().Count() > 1);
    }
}
