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

    private readonly AutoResetEvent _news = new(false);
    private readonly Task _ticking = Task.CompletedTask;
    private readonly ITimer? _timer;
    private volatile bool _isPaused, _isStopping;

    /// <summary>Ticks until it is disposed. The action must not throw.</summary>
    public Ticker(TimeProvider timeProvider, TimeSpan period, Action tick)
    {
        if (timeProvider == TimeProvider.System)
            _ticking = Task.Factory.StartNew(() => Run(period, tick), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        else _timer = timeProvider.CreateTimer(_ => TickUnlessPaused(), null, period, period);

        void TickUnlessPaused()
        {
            if (!_isPaused) tick();
        }
    }

    /// <summary>The ticks of a pause are dropped. One thread at a time may set this.</summary>
    public bool IsPaused
    {
        get => _isPaused;
        set
        {
            if (value == _isPaused) return;
            _isPaused = value;
            if (!value) _news.Set();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_timer is not null) await _timer.DisposeAsync();
        _isStopping = true;
        _news.Set();
        await _ticking;
        _news.Dispose();
    }

    private void Run(TimeSpan period, Action tick)
    {
        long begin = TimeProvider.System.GetTimestamp();
        for (TimeSpan due = period; !_isStopping;)
        {
            TimeSpan left = due - TimeProvider.System.GetElapsedTime(begin);
            if (_news.WaitOne(_isPaused ? Timeout.InfiniteTimeSpan : left > TimeSpan.Zero ? left : TimeSpan.Zero))
            {
                due = TimeProvider.System.GetElapsedTime(begin) + period;
                continue;
            }

            tick();
            TimeSpan earliest = TimeProvider.System.GetElapsedTime(begin) - (MostAtOnce - 1) * period;
            due = due + period > earliest ? due + period : earliest;
        }
    }
}
