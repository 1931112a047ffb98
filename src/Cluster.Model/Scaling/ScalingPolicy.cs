using Cluster.Model.Routes;

namespace Cluster.Model.Scaling;

/// <summary>
/// Lets the leader choose a service's replica count. <see cref="ServiceSpec.Replicas"/> is the present count, and
/// always lies in the range.
/// </summary>
public sealed record ScalingPolicy
{
    public static readonly TimeSpan DefaultDownDelay = TimeSpan.FromSeconds(15),
        DefaultIdleTime = TimeSpan.FromMinutes(15);

    public required int Min { get; init; }

    public required int Max { get; init; }

    public ScalingTargets Targets { get; init; }

    public ValueList<ScheduledReplicas> Schedule { get; init; } = [];

    /// <summary>The schedule's time zone, such as <c>Europe/Berlin</c>. Empty means UTC.</summary>
    public string TimeZone { get; init; } = "";

    /// <summary>How long the load must stay lower before tasks are removed.</summary>
    public TimeSpan DownDelay { get; init; } = DefaultDownDelay;

    /// <summary>How long the routes must stay unused before the last task is removed.</summary>
    public TimeSpan IdleTime { get; init; } = DefaultIdleTime;

    /// <summary>Returns the spec with the replica count that is nearest to this one and in its range, if any.</summary>
    public static ServiceSpec WithNearest(ServiceSpec spec, int replicas) => spec.Scaling is { } policy
        ? spec with { Replicas = Math.Max(policy.Min, Math.Min(policy.Max, replicas)) }
        : spec;

    /// <summary>Whether the service goes down to zero when it is idle, and a request wakes it.</summary>
    public static bool Wakes(ServiceSpec spec) =>
        spec.Scaling is { Min: 0 } && RouteTable.MayHaveRoutes(spec, readsLabels: true);

    /// <summary>Whether the replica count depends on load, and not only on the clock.</summary>
    public static bool FollowsLoad(ServiceSpec spec) =>
        spec.Scaling is { } policy && (policy.Targets != default || Wakes(spec));
}

/// <summary>The mean load that each task should have. 0 means that a figure does not count.</summary>
/// <param name="CpuPercent">Of <see cref="BaseOf"/>.</param>
/// <param name="MemoryPercent">Of <see cref="BaseOf"/>.</param>
/// <param name="Requests">Requests and new TCP connections per second, through routes.</param>
public readonly record struct ScalingTargets(int CpuPercent, int MemoryPercent, int Requests)
{
    public bool NeedsUsage => CpuPercent > 0 || MemoryPercent > 0;

    /// <summary>
    /// Returns the amounts that are 100%: a task's limits, or else its reservations, or else one processor.
    /// </summary>
    public static Resources BaseOf(ResourceRequirements resources) => new(
        First(resources.Limits.NanoCpus, First(resources.Reservations.NanoCpus, Parsing.CpuCount.NanosPerCpu)),
        First(resources.Limits.MemoryBytes, resources.Reservations.MemoryBytes));

    private static long First(long preferred, long otherwise) => preferred > 0 ? preferred : otherwise;
}

/// <summary>From each time of the cron expression until the next entry's, a service has at least this count.</summary>
public sealed record ScheduledReplicas(string Cron, int Replicas);

/// <summary>The scaler's part of a service's record.</summary>
public sealed record ScalingStatus
{
    public const int KeptSteps = 20;

    public static readonly ScalingStatus None = new();

    /// <summary>The scaler's last changes, oldest first. They are no revisions.</summary>
    public ValueList<ScalingStep> Steps { get; init; } = [];

    /// <summary>
    /// The time and count of the schedule's entry that was last applied to a service that follows only the clock. A
    /// user's own count holds until the next one.
    /// </summary>
    public (ClusterTime At, int Replicas) Scheduled { get; init; }
}

public sealed record ScalingStep(ClusterTime At, int From, int To, string Reason)
{
    /// <summary>The author of a step in histories and events.</summary>
    public const string Actor = "scaler";
}
