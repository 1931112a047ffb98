namespace Cluster.UnitTests;

/// <summary>Clocks that move only when a test says so. Timers are real.</summary>
internal sealed class ManualTime : TimeProvider
{
    private long _stamp;

    public DateTimeOffset Wall { get; set; } = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _stamp;

    public override DateTimeOffset GetUtcNow() => Wall;

    public void Advance(TimeSpan time)
    {
        _stamp += time.Ticks;
        Wall += time;
    }
}
