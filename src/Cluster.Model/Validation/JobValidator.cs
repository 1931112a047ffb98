using Cluster.Model.Parsing;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates the settings that only jobs may have, and those that they may not have. The code that runs a schedule
/// checks its cron expression.
/// </summary>
internal static class JobValidator
{
    /// <summary>A longer expression would cost more to parse than any schedule justifies.</summary>
    private const int MaxCron = 200, MaxTimeZone = 64;

    private static readonly UpdatePolicy NoPolicy = new();

    public static ClusterError? Validate(ServiceSpec spec)
    {
        if (spec.MaxConcurrent is < 0 or > SpecLimits.MaxReplicas)
            return ClusterError.Invalid($"max concurrent {spec.MaxConcurrent} is not allowed: 0 (all at once) to {SpecLimits.MaxReplicas}");
        if (spec.MaxConcurrent > 0 && spec.Mode != ServiceMode.ReplicatedJob)
            return ClusterError.Invalid($"max concurrent is for mode replicated-job, not for {PolicyNames.Of(spec.Mode)}");
        if (!spec.Mode.IsJob())
        {
            return spec.Schedule is null ? null
                : ClusterError.Invalid($"a schedule is only for jobs: use mode replicated-job or global-job, not {PolicyNames.Of(spec.Mode)}");
        }

        if (spec.Update != NoPolicy || spec.Rollback != NoPolicy)
            return ClusterError.Invalid("a job has no rolling updates: leave out the update and rollback policies");
        if (spec.Schedule is { } texts && (texts.Cron.Length is 0 or > MaxCron || texts.TimeZone.Length > MaxTimeZone))
            return ClusterError.Invalid($"a schedule has 1 to {MaxCron} characters, and its time zone at most {MaxTimeZone}");
        return spec.Schedule is { } schedule && !(Enum.IsDefined(schedule.Overlap) && Enum.IsDefined(schedule.Missed))
            ? ClusterError.Invalid("the schedule's policies for overlaps and missed runs are not known")
            : null;
    }
}
