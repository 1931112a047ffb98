using Cluster.Control.EventLoop;

namespace Cluster.Manager.Metrics;

/// <summary>Counts and times the passes of the control loops, which have no clock. Written on the event loop.</summary>
internal sealed class ControlLoopMeter
{
    private readonly TimeProvider _timeProvider;
    private long _passes;
    private long _ticks;
    private long _rows;
    private long _startedAt;

    public ControlLoopMeter(EventLoopCore core, TimeProvider timeProvider)
    {
        _timeProvider = timeProvider;
        core.PassStarting += () => _startedAt = timeProvider.GetTimestamp();
        core.PassEnded += Ended;
    }

    /// <summary>The number of passes since this manager started; the other counters cover the same period.</summary>
    public long Passes => Interlocked.Read(ref _passes);

    public TimeSpan Time => new(Interlocked.Read(ref _ticks));

    /// <summary>The number of records that the passes have put or deleted.</summary>
    public long Rows => Interlocked.Read(ref _rows);

    private void Ended(int rows)
    {
        Interlocked.Increment(ref _passes);
        Interlocked.Add(ref _ticks, _timeProvider.GetElapsedTime(_startedAt).Ticks);
        Interlocked.Add(ref _rows, rows);
    }
}
