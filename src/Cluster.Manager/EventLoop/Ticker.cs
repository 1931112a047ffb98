namespace Cluster.Manager.Hosting;

/// <summary>
/// Calls something again and again. The runtime's timers wake their own thread two or three times for that, and then one of the pool's: with twenty
/// ticks a second this was a third of what a manager at rest took. So real time has a thread of its own.
/// </summary>
internal sealed class Ticker : IAsyncDisposable
{
    /// <summary>One that was held up catches up with so many, and forgets the others.</summary>
    private const int MostAtOnce = 5;

    private readonly ManualResetEvent _stopping = new(false);
    private readonly Task _ticking;

    private Ticker(TimeSpan period, Action tick) => _ticking = Task.Factory.StartNew(
        () => Run(period, tick), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Until the result is disposed. What is called must not fail.</summary>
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
