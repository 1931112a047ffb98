using System.Net;
using Cluster.Manager.Routes;
using Cluster.Manager.Routes.Acme;
using Xunit;

namespace Cluster.UnitTests.Routes.Certificates;

/// <summary>A host whose orders all fail, and whose back-off would last for hours.</summary>
public sealed class AddressWatchTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task A_change_brings_a_retry_at_once_and_a_few_more() =>
        Assert.Equal([61, 66, 71, 76, 81, 86], await RetriesAsync(static minute => minute < 60 ? [1] : [2]));

    [Fact]
    public async Task The_removal_of_a_stale_address_is_a_change() =>
        Assert.Contains(61, await RetriesAsync(static minute => minute < 60 ? [1, 2] : [2]));

    [Fact]
    public async Task Another_order_of_the_addresses_is_no_change() =>
        Assert.Empty(await RetriesAsync(static minute => minute % 2 == 0 ? [1, 2] : [2, 1]));

    [Fact]
    public async Task A_new_leader_sees_a_change_from_before_its_time()
    {
        Assert.Contains(1, await RetriesAsync(static _ => [2], stored: "1.0.0.0"));
        Assert.Empty(await RetriesAsync(static _ => [1], stored: "1.0.0.0"));
    }

    [Fact]
    public async Task The_wait_of_the_server_is_obeyed() =>
        Assert.Empty(await RetriesAsync(static minute => [minute], isServerWaiting: true));

    [Fact]
    public async Task Addresses_that_keep_changing_stay_within_the_rate_limit_and_stop_mattering()
    {
        List<int> retries = await RetriesAsync(static minute => [minute / 3]);

        Assert.NotEmpty(retries);
        Assert.All(retries.Index(), static retry => Assert.True(retry.Index + 2 <= 5 + (retry.Item / 12)));
        Assert.InRange(retries[^1], 0, 60);
    }

    /// <summary>Returns the minutes of the early retries in a day.</summary>
    private static async Task<List<int>> RetriesAsync(
        Func<int, int[]> addressesAt,
        bool isServerWaiting = false,
        string? stored = null
    )
    {
        int minute = 0;
        AddressWatch watch = new(
            (_, _) =>
                Task.FromResult<IPAddress[]>([.. addressesAt(minute).Select(static number => new IPAddress(number))])
        );
        SitePlan site = new("a.test", default, null)
        {
            FailedAt = Start,
            IsServerWaiting = isServerWaiting,
            Addresses = stored,
        };
        List<int> retries = [];
        for (; minute < 24 * 60; minute++)
        {
            DateTimeOffset now = Start.AddMinutes(minute);
            await watch.UpdateAsync([site], now, CancellationToken.None);
            if (watch.AllowsRetry(site, now))
            {
                retries.Add(minute);
                site = site with { FailedAt = now };
            }
        }

        return retries;
    }
}
