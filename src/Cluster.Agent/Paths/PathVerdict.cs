using Cluster.Model.Paths;

namespace Cluster.Agent.Paths;

/// <summary>Judges one path by its probes, and damps flapping. Times are in ticks.</summary>
internal sealed class PathVerdict(long began)
{
    private const int Second = PathMonitor.TicksPerSecond;

    /// <summary>A new peer may not have applied the table that makes it answer.</summary>
    private const int FirstAnswerGrace = 5 * Second;

    /// <summary>A path that has been healthy for this long is no longer flapping.</summary>
    private const int StableTime = 60 * Second;

    /// <summary>About a tenth of the recent probes.</summary>
    private const int EpisodesToBecomeLossy = 6;
    private const int EpisodesToStayLossy = 3;

    /// <summary>How long a path must work before it is used again, after its first failure and after further ones.</summary>
    private static readonly int[] Holds = [2 * Second, 10 * Second, 30 * Second];

    private PathState _observed = PathState.Unknown;
    private long _observedSince;
    private int _relapses;
    private bool _hasFailed;

    public ProbeSeries Small { get; } = new();

    public ProbeSeries Full { get; } = new();

    public PathState State { get; private set; } = PathState.Unknown;

    public bool IsBroken => State > PathState.Unknown;

    /// <summary>Whether the path works again, but not for long enough.</summary>
    public bool IsRecovering => IsBroken && _observed == PathState.Healthy;

    /// <summary>Whether the path keeps failing and recovering. It only explains the verdict.</summary>
    public bool IsFlapping { get; private set; }

    /// <summary>Begins as broken. Small probes alone do not disprove loss or a small MTU, so these get a longer hold.</summary>
    public void Inherit(PathState broken)
    {
        State = broken;
        _observed = broken;
        _relapses = broken == PathState.Unreachable ? 0 : 1;
    }

    /// <summary>Whether more probes would settle a doubt sooner.</summary>
    public bool IsInDoubt(long now)
    {
        if (_observed > PathState.Lossy)
            return false;
        return Small.IsOverdue(now) || Full.IsOverdue(now) || Small.HasFreshLoss;
    }

    /// <summary>Returns whether the verdict has changed.</summary>
    public bool Update(long now)
    {
        PathState observed = Observe(now);
        IsFlapping = IsBroken && _relapses == Holds.Length - 1 && now - _observedSince < StableTime;
        if (observed != _observed)
        {
            Enter(observed, now);
            return true;
        }

        if (!IsRecovering || now - _observedSince < Holds[_relapses])
            return false;
        State = PathState.Healthy;
        return true;
    }

    private void Enter(PathState observed, long now)
    {
        if (_observed == PathState.Healthy)
        {
            bool isRelapse = _hasFailed && now - _observedSince < StableTime;
            _relapses = isRelapse ? Math.Min(_relapses + 1, Holds.Length - 1) : 0;
            _hasFailed = true;
        }

        _observed = observed;
        _observedSince = now;
        if (!IsRecovering)
            State = observed;
    }

    private PathState Observe(long now)
    {
        if (Small.IsSilent(now) && (Small.HasAnswered || now - began >= FirstAnswerGrace))
            return PathState.Unreachable;
        if (!Small.HasAnswered)
            return _observed;

        // While small probes are missing too, the size may not be the cause.
        if (Full.IsSilent(now))
            return Small.IsOverdue(now) ? _observed : PathState.DropsLargePackets;

        int limit = _observed == PathState.Lossy ? EpisodesToStayLossy : EpisodesToBecomeLossy;
        return Small.LossEpisodes >= limit ? PathState.Lossy : PathState.Healthy;
    }
}
