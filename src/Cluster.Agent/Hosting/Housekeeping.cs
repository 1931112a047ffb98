namespace Cluster.Agent.Hosting;

/// <summary>
/// Lets the periodic checks of a node happen at the same moments. An idle daemon spends more on waking its threads
/// than on the checks themselves.
/// </summary>
public static class Housekeeping
{
    /// <summary>Waits for the next round of a check, about one period after its last.</summary>
    public static Task WaitAsync(TimeSpan period, TimeProvider time, CancellationToken ct) => Task.Delay(UntilNext(period, time), time, ct);

    /// <summary>Rounds are at multiples of the period on the monotonic clock. A timer that fires early causes no second one.</summary>
    public static TimeSpan UntilNext(TimeSpan period, TimeProvider time)
    {
        TimeSpan left = period - TimeSpan.FromTicks(time.GetElapsedTime(0).Ticks % period.Ticks);
        return left < period / 10 ? left + period : left;
    }
}
