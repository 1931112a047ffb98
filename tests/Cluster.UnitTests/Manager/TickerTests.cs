using Cluster.Manager.EventLoop;
using Xunit;

namespace Cluster.UnitTests.Manager;

public sealed class TickerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Paused_ticker_ticks_again_when_the_pause_ends()
    {
        TaskCompletionSource<Ticker> made = new();
        using SemaphoreSlim ticks = new(0);
        await using Ticker ticker = new(TimeProvider.System, TimeSpan.FromMilliseconds(1), () =>
        {
            if (!made.Task.IsCompleted) return;
            made.Task.Result.IsPaused = true;
            ticks.Release();
        });
        made.SetResult(ticker);

        for (int i = 0; i < 20; i++)
        {
            Assert.True(await ticks.WaitAsync(Patience));
            await Task.Delay(5);
            Assert.Equal(0, ticks.CurrentCount);
            ticker.IsPaused = false;
        }

        Assert.True(await ticks.WaitAsync(Patience)); // it is disposed during a pause
    }
}
