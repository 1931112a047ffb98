using Cluster.Control.Orchestrator;
using Cluster.Model.Scaling;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class RequestComparisonTests
{
    [Theory]
    [InlineData(5, 50, 0, 950, true)]
    [InlineData(4, 50, 0, 950, false)] // too few failures
    [InlineData(40, 40, 0, 950, false)] // too few requests
    [InlineData(500, 5000, 0, 40, false)] // too little to compare with
    [InlineData(6, 100, 0, 100, false)] // may be chance
    [InlineData(500, 100_000, 0, 100_000, false)] // certain, but only half a percent
    [InlineData(1200, 10_000, 10_000, 100_000, false)] // the old tasks fail nearly as often
    [InlineData(3000, 10_000, 10_000, 100_000, true)]
    public void Failures_must_be_many_and_beyond_chance(
        long failed, long all, long failedOld, long allOld, bool isWorse) =>
        Assert.Equal(
            isWorse, RequestComparison.OfFailures(new(all, failed, []), new(allOld, failedOld, [])) is not null);

    /// <summary>Each update is looked at 300 times, with 100 requests between two looks.</summary>
    [Theory]
    [InlineData(0.002)]
    [InlineData(0.02)]
    [InlineData(0.2)]
    public void Equally_good_tasks_are_not_taken_back(double rate)
    {
        Random random = new(1);
        for (int update = 0; update < 100; update++)
        {
            RequestCounts ofNew = default, ofOld = default;
            for (int look = 0; look < 300; look++)
            {
                (ofNew, ofOld) = (ofNew + Draw(5), ofOld + Draw(95));
                Assert.Null(RequestComparison.OfFailures(ofNew, ofOld));
            }
        }

        RequestCounts Draw(int count) =>
            new(count, Enumerable.Range(0, count).Count(_ => random.NextDouble() < rate), []);
    }

    [Theory]
    [InlineData(
        2, 6, "the new tasks took more than 50ms for 100 of 100 responses (100%), the old ones for 0 of 1000 (0%)")]
    [InlineData(0, 5, null)] // far slower, but still fast
    [InlineData(7, 8, null)] // one bucket may be a few milliseconds
    [InlineData(
        7, 9, "the new tasks took more than 500ms for 100 of 100 responses (100%), the old ones for 0 of 1000 (0%)")]
    [InlineData(13, 13, null)]
    public void Slow_means_twice_the_usual_time(int oldBucket, int newBucket, string? verdict)
    {
        Assert.Equal(verdict, RequestComparison.OfTimes(In(newBucket, 100), In(oldBucket, 1000)));
    }

    [Theory]
    [InlineData(11, 20, 0, 0, true)]
    [InlineData(11, 20, 2, 10, true)]
    [InlineData(19, 19, 0, 10, false)] // too few requests
    [InlineData(10, 20, 0, 10, false)] // not most
    [InlineData(20, 20, 3, 10, false)] // the old tasks failed too
    public void A_thin_baseline_needs_a_plain_case(long failed, long all, long failedOld, long allOld, bool isWorse) =>
        Assert.Equal(
            isWorse,
            RequestComparison.OfThinBaseline(new(all, failed, []), default, new(allOld, failedOld, [])) is not null);

    [Theory]
    [InlineData(8, 10, true)]
    [InlineData(9, 10, false)] // the old tasks were not much faster
    [InlineData(0, 9, false)] // the service may be one of long polls
    public void A_thin_baseline_shows_tasks_that_hang(int oldBucket, long allOld, bool isWorse) => Assert.Equal(
        isWorse, RequestComparison.OfThinBaseline(In(10, 20), In(10, 20), In(oldBucket, allOld)) is not null);

    /// <summary>A rolling update of 10 tasks, and a database that is dead while the eighth is replaced.</summary>
    [Theory]
    [InlineData(0, false)]
    [InlineData(30, true)]
    public void Periods_with_different_shares_are_compared_each_with_itself(int failing, bool isWorse)
    {
        RequestPeriods periods = new();
        for (int updated = 0; updated <= 8; updated++)
        {
            (int toNew, int toOld) = (updated * 100, (10 - updated) * 100);
            periods.Add(
                new(toNew, updated == 8 ? toNew : updated * failing, []), new(toOld, updated == 8 ? toOld : 0, []));
            periods.BeginNext();
        }

        (RequestCounts ofNew, RequestCounts ofOld) = periods.Weigh();
        Assert.Equal(isWorse, RequestComparison.OfFailures(ofNew, ofOld) is not null);
    }

    private static RequestCounts In(int bucket, long count) => new(count, 0, [.. new long[bucket], count]);
}
