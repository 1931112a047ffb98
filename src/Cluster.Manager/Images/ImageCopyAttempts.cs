using Cluster.Control.Images;

namespace Cluster.Manager.Images;

/// <summary>
/// Remembers how the leader's attempts to copy images ended, and when each may be repeated. It is only in memory: a
/// new leader tries at once. Not thread-safe.
/// </summary>
internal sealed class ImageCopyAttempts
{
    /// <summary>After this time a node is asked again, since a user may have removed the image.</summary>
    public static readonly TimeSpan CheckPeriod = TimeSpan.FromMinutes(10);

    public static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(5);

    private readonly Dictionary<ImageCopy, Outcome> _outcomes = [];

    public bool IsDue(ImageCopy copy, DateTimeOffset now) =>
        !_outcomes.TryGetValue(copy, out Outcome last) || last.DueAt <= now;

    public bool HasJustFailed(ImageCopy copy, DateTimeOffset now) =>
        _outcomes.TryGetValue(copy, out Outcome last) && last.Pause > TimeSpan.Zero && last.DueAt > now;

    public void Record(ImageCopy copy, bool hasSucceeded, DateTimeOffset now)
    {
        if (hasSucceeded)
        {
            _outcomes[copy] = new Outcome(now + CheckPeriod, Pause: TimeSpan.Zero);
            return;
        }

        TimeSpan doubled = 2 * _outcomes.GetValueOrDefault(copy).Pause;
        TimeSpan pause = TimeSpan.FromTicks(Math.Clamp(doubled.Ticks, FirstPause.Ticks, MaxPause.Ticks));
        _outcomes[copy] = new Outcome(now + pause, pause);
    }

    /// <summary>Forgets the copies that were due long ago and not repeated, because nothing needs them.</summary>
    public void ForgetOld(DateTimeOffset now)
    {
        foreach ((ImageCopy copy, Outcome last) in _outcomes)
        {
            if (now - last.DueAt > CheckPeriod)
            {
                _outcomes.Remove(copy);
            }
        }
    }

    /// <summary>Returns the time until the next attempt becomes due, which may be infinite.</summary>
    public TimeSpan TimeUntilNext(DateTimeOffset now) =>
        _outcomes
            .Values.Where(last => last.DueAt > now)
            .Select(last => last.DueAt - now)
            .DefaultIfEmpty(Timeout.InfiniteTimeSpan)
            .Min();

    /// <param name="DueAt">The earliest time of the next attempt.</param>
    /// <param name="Pause">The pause after a failure; zero after a success.</param>
    private readonly record struct Outcome(DateTimeOffset DueAt, TimeSpan Pause);
}
