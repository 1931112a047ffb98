namespace Cluster.Store.Sequencing;

/// <summary>
/// Computes cluster time: the last committed time plus elapsed monotonic time, slewed towards the wall clock and never
/// going backwards. The sequencer's thread owns it. It reads no clock; the monotonic time (with any origin) and the
/// wall clock are passed in.
/// </summary>
public sealed class ClusterClock
{
    /// <summary>The clock may run faster or slower by one part in this many to approach the wall clock.</summary>
    public const int SlewDivisor = 10;

    /// <summary>
    /// A lag behind the wall clock greater than this counts as lost time, and the clock steps forward when a leadership
    /// begins.
    /// </summary>
    public static readonly TimeSpan StepThreshold = TimeSpan.FromMinutes(1);

    /// <summary>
    /// A wall clock further ahead than this is not trusted, since no cluster is off for so long and no backup is so
    /// old.
    /// </summary>
    public static readonly TimeSpan MaxStep = TimeSpan.FromDays(1000);

    /// <summary>As for cron, a difference of more than this is a correction of the clock, and not drift.</summary>
    public static readonly TimeSpan CorrectionThreshold = TimeSpan.FromHours(3);

    private ClusterTime _time;
    private TimeSpan _at;

    /// <summary>
    /// Records a committed time. Every member does so, so that a new leader knows how much time has passed since.
    /// </summary>
    public void Observe(ClusterTime committed, TimeSpan monotonic)
    {
        Elapse(monotonic);
        if (committed > _time) _time = committed;
    }

    /// <summary>
    /// Sets the time at the start of a leadership. A new cluster starts at the wall clock. So does a cluster that was
    /// entirely down, and anything that was due meanwhile is due now.
    /// </summary>
    public ClusterTime BeginLeadership(ClusterTime committed, TimeSpan monotonic, DateTimeOffset wall)
    {
        Observe(committed, monotonic);
        if (_time.IsNone || (Behind(monotonic, wall) is var behind && behind > StepThreshold && behind <= MaxStep)) _time = ClusterTime.FromUtc(wall);
        return _time;
    }

    /// <summary>
    /// Returns the time that schedules follow: cluster time, unless a leader with a wrong clock has moved that far
    /// ahead. It then needs ten times as long to return, and meanwhile only the wall clock knows the time of day.
    /// </summary>
    public static ClusterTime ForSchedules(ClusterTime now, ClusterTime wall)
    {
        TimeSpan lead = now - wall;
        return !wall.IsNone && lead > CorrectionThreshold && lead <= MaxStep ? wall : now;
    }

    /// <summary>Returns how far cluster time is behind the wall clock.</summary>
    public TimeSpan Behind(TimeSpan monotonic, DateTimeOffset wall) =>
        _time.IsNone ? TimeSpan.Zero : ClusterTime.FromUtc(wall) - (_time + ElapsedAt(monotonic));

    /// <summary>Returns the cluster time, or none before the first committed time or leadership.</summary>
    public ClusterTime Now(TimeSpan monotonic, DateTimeOffset wall)
    {
        TimeSpan elapsed = Elapse(monotonic);
        if (_time.IsNone) return _time; // nothing to slew: the first leadership decides where time begins
        TimeSpan limit = elapsed / SlewDivisor, behind = ClusterTime.FromUtc(wall) - _time;
        _time += behind > limit ? limit : behind < -limit ? -limit : behind;
        return _time;
    }

    private TimeSpan ElapsedAt(TimeSpan monotonic) => monotonic > _at ? monotonic - _at : TimeSpan.Zero;

    private TimeSpan Elapse(TimeSpan monotonic)
    {
        TimeSpan elapsed = ElapsedAt(monotonic);
        _at += elapsed;
        if (!_time.IsNone) _time += elapsed;
        return elapsed;
    }
}
