namespace Cluster.Manager.EventLoop;

/// <summary>
/// Calls an action periodically, on a dedicated thread when using real time. The runtime's timers wake their own thread
/// two or three times per tick and then a pool thread; at twenty ticks a second, that was a third of an idle manager's
/// load.
/// </summary>
internal sealed class Ticker : IAsyncDisposable
{
    /// <summary>A delayed ticker catches up at most this many ticks and drops the rest.</summary>
    private const int MostAtOnce = 5;

    private readonly ManualResetEvent _stopping = new(false);
    private readonly Task _ticking;

    private Ticker(TimeSpan period, Action tick) => _ticking = Task.Factory.StartNew(
        () => Run(period, tick), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Ticks until the result is disposed. The action must not throw.</summary>
    public static IAsyncDisposable Start(TimeProvider timeProvider, TimeSpan period, Action tick) =>
        timeProvider == TimeProvider.System ? new Ticker(period, tick) : timeProvider.CreateTimer(_ => tick(), null, period, period);

    public async ValueTask DisposeAsync()
    {
        _stopping.Set();
        await _ticking;
        _stopping.Dispose();
    }

    private void Run(TimeSpan period, Action tick)
    {
        long begin = TimeProvider.System.GetTimestamp();
        TimeSpan due = period;
        while (true)
        {
            TimeSpan left = due - TimeProvider.System.GetElapsedTime(begin);
            if (_stopping.WaitOne(left > TimeSpan.Zero ? left : TimeSpan.Zero)) return;
            tick();
            TimeSpan earliest = TimeProvider.System.GetElapsedTime(begin) - (MostAtOnce - 1) * period;
            due = due + period > earliest ? due + period : earliest;
        }
    }
}
