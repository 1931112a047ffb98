namespace Cluster.UnitTests.Containers;

/// <summary>Time that jumps to the end of each delay: nobody waits, and the clock goes on as if they had.</summary>
internal sealed class FastTime : TimeProvider
{
    private long _skipped;

    public override long GetTimestamp() => System.GetTimestamp() + Interlocked.Read(ref _skipped);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new Timer(System.CreateTimer(callback, state, Skip(dueTime), period), Skip);

    private TimeSpan Skip(TimeSpan dueTime)
    {
        if (dueTime == Timeout.InfiniteTimeSpan) return dueTime;
        Interlocked.Add(ref _skipped, (long)(dueTime.TotalSeconds * TimestampFrequency));
        return TimeSpan.Zero;
    }

    private sealed class Timer(ITimer timer, Func<TimeSpan, TimeSpan> skip) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(skip(dueTime), period);

        public void Dispose() => timer.Dispose();

        public ValueTask DisposeAsync() => timer.DisposeAsync();
    }
}
