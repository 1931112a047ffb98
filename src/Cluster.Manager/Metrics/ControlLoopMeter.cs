using Cluster.Control.Turns;

namespace Cluster.Manager.Metrics;

/// <summary>Counts the kernel's passes and takes their time, of which the kernel itself knows nothing. Written on the control thread.</summary>
internal sealed class KernelMeter
{
    private readonly TimeProvider _timeProvider;
    private long _passes;
    private long _ticks;
    private long _rows;
    private long _startedAt;

    public KernelMeter(ControlCore core, TimeProvider timeProvider)
    {
        _timeProvider = timeProvider;
        core.KernelStarting += () => _startedAt = timeProvider.GetTimestamp();
        core.KernelEnded += Ended;
    }

    /// <summary>Since this manager runs, as all of these.</summary>
    public long Passes => Interlocked.Read(ref _passes);

    public TimeSpan Time => new(Interlocked.Read(ref _ticks));

    /// <summary>That the passes have put or deleted.</summary>
    public long Rows => Interlocked.Read(ref _rows);

    private void Ended(int rows)
    {
        Interlocked.Increment(ref _passes);
        Interlocked.Add(ref _ticks, _timeProvider.GetElapsedTime(_startedAt).Ticks);
        Interlocked.Add(ref _rows, rows);
    }
}
