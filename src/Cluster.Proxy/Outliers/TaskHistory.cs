using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Outliers;

/// <summary>
/// How one task has responded recently, and whether it is ejected. Only its pool's <see cref="OutlierDetector"/> changes
/// it. Times are measured from the creation of that detector.
/// </summary>
internal sealed class TaskHistory
{
    private static readonly TimeSpan LongAgo = TimeSpan.FromDays(-1);
    private static readonly TimeSpan FirstEjection = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestEjection = TimeSpan.FromMinutes(1);

    /// <summary>After this time in use, the next ejection is a first one again.</summary>
    private static readonly TimeSpan Probation = TimeSpan.FromMinutes(5);

    private TimeSpan _ejectionTime;

    /// <summary>The last response to a visitor that was no gateway error.</summary>
    public TimeSpan ServedAt { get; set; } = LongAgo;

    public TimeSpan FailedAt { get; private set; } = LongAgo;

    /// <summary>The latest failures that no success has interrupted.</summary>
    public FailureStreak Streak { get; private set; }

    /// <summary>The latest comparison with a sibling, which may still run.</summary>
    public Task Comparison { get; set; } = Task.CompletedTask;

    public TimeSpan ComparedAt { get; set; } = LongAgo;

    /// <summary>The route on which the task has failed. Null unless it is ejected.</summary>
    public LiveRoute? EjectedFor { get; private set; }

    public TimeSpan EjectedUntil { get; private set; } = LongAgo;

    public bool IsEjected => EjectedFor is not null;

    public bool IsEjectedAgain => IsEjected && _ejectionTime > FirstEjection;

    public void AddFailure(UInt128 client, TimeSpan now)
    {
        bool isFirst = Streak.Length == 0 || ServedAt > FailedAt;
        FailureStreak streak = isFirst ? new(now, client) : Streak;
        Streak = streak with
        {
            Length = streak.Length + 1,
            HasSeveralClients = streak.HasSeveralClients || client != streak.FirstClient,
        };
        FailedAt = now;
    }

    public void Eject(LiveRoute route, TimeSpan now)
    {
        TimeSpan next = now - EjectedUntil < Probation ? 2 * _ejectionTime : FirstEjection;
        _ejectionTime = next < LongestEjection ? next : LongestEjection;
        EjectedUntil = now + _ejectionTime;
        EjectedFor = route;
    }

    public void Readmit()
    {
        EjectedFor = null;
        Streak = default;
    }
}

internal readonly record struct FailureStreak(TimeSpan Began, UInt128 FirstClient)
{
    public int Length { get; init; }

    public bool HasSeveralClients { get; init; }
}
