using Cluster.Agent.Session;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Tracks the session with a manager: when the next heartbeat is due, and whether the manager still responds.
/// </summary>
internal sealed class SessionTracker
{
    private static readonly TimeSpan DefaultPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ShortestPeriod = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPeriod = TimeSpan.FromMinutes(1);

    private TimeSpan _period;
    private ClusterTime _nextHeartbeat;
    private ClusterTime _lastHeard;
    private long _newest;

    /// <summary>The session's number; 0 if there is no session, or it was closed.</summary>
    public long Current { get; private set; }

    public bool IsOpen => Current != 0;

    /// <summary>The number of consecutive changes that did not match the manager's digest.</summary>
    public int Mismatches { get; set; }

    public ClusterTime? NextWake => !IsOpen ? null : _nextHeartbeat < GiveUpAt ? _nextHeartbeat : GiveUpAt;

    private ClusterTime GiveUpAt => _lastHeard + Heartbeats.TimeoutFor(_period);

    /// <summary>Returns false for a stale session.</summary>
    public bool Open(long session, SessionWelcome welcome, ClusterTime now)
    {
        if (session <= _newest) return false;
        _newest = Current = session;
        _period = Sound(welcome.HeartbeatPeriod);
        _nextHeartbeat = now + _period;
        _lastHeard = now;
        return true;
    }

    public void ChangePeriod(TimeSpan period, ClusterTime now)
    {
        _period = Sound(period);
        if (now + _period < _nextHeartbeat) _nextHeartbeat = now + _period;
    }

    public void Close() => Current = 0;

    public void Heard(ClusterTime now) => _lastHeard = now;

    public bool IsSilent(ClusterTime now) => IsOpen && now >= GiveUpAt;

    public bool TakeHeartbeat(ClusterTime now)
    {
        if (!IsOpen || now < _nextHeartbeat) return false;
        _nextHeartbeat = now + _period;
        return true;
    }

    private static TimeSpan Sound(TimeSpan period) =>
        period <= TimeSpan.Zero ? DefaultPeriod : TimeSpan.FromTicks(Math.Clamp(period.Ticks, ShortestPeriod.Ticks, LongestPeriod.Ticks));
}
