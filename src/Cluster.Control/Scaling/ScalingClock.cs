using Cluster.Control.Orchestrator;
using Cluster.Model.Scaling;

namespace Cluster.Control.Scaling;

/// <summary>The state of a service's schedule at one time.</summary>
/// <param name="Entry">The entry whose time came last, or the highest of several. Null without a schedule.</param>
/// <param name="NextAt">The next time of any entry, if there is one.</param>
internal readonly record struct ScalingClock(ScheduledReplicas? Entry, ClusterTime Since, ClusterTime NextAt)
{
    public static ClusterError? Validate(WorkingTransaction view, ServiceSpec spec) => spec.Scaling?.Schedule
        .Select(entry => CronTimes.Validate(view, AsJob(spec, entry)))
            .FirstOrDefault(static error => error is not null);

    public static ScalingClock Of(StoreView view, ServiceSpec spec, ClusterTime now)
    {
        ScalingClock clock = default;
        foreach (ScheduledReplicas entry in spec.Scaling!.Schedule.OrderBy(static entry => entry.Replicas))
        {
            (ClusterTime last, ClusterTime next) = CronTimes.Around(view, AsJob(spec, entry), now);
            if (!last.IsNone && last >= clock.Since) clock = clock with { Entry = entry, Since = last };
            if (!next.IsNone && (clock.NextAt.IsNone || next < clock.NextAt)) clock = clock with { NextAt = next };
        }

        return clock;
    }

    private static ServiceSpec AsJob(ServiceSpec spec, ScheduledReplicas entry) =>
        spec with { Schedule = new() { Cron = entry.Cron, TimeZone = spec.Scaling!.TimeZone } };
}
