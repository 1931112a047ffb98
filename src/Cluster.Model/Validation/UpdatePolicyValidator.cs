using Cluster.Model.Parsing;
using Cluster.Model.Volumes;

namespace Cluster.Model.Validation;

/// <summary>Validates a service's update and rollback policies.</summary>
internal static class UpdatePolicyValidator
{
    private static readonly TimeSpan LongestSpan = TimeSpan.FromDays(7);

    private const int MaxSteps = 20;

    public static ClusterError? Validate(ServiceSpec spec) =>
        Validate("update", spec.Update)
        ?? Validate("rollback", spec.Rollback)
        ?? Strategy(spec)
        ?? (spec.Rollback.FailureAction == UpdateFailureAction.Rollback
            ? ClusterError.Invalid("rollback failure action rollback is not allowed: a failed rollback can only pause or continue")
            : null);

    private static ClusterError? Strategy(ServiceSpec spec)
    {
        UpdatePolicy policy = spec.Update;
        if (spec.Rollback is not { Strategy: UpdateStrategy.Rolling, Steps.IsEmpty: true, Pause: null })
            return ClusterError.Invalid("a rollback has no strategy, steps or pause: set them for updates");
        if (!Enum.IsDefined(policy.Strategy))
            return ClusterError.Invalid($"unknown update strategy {policy.Strategy}");
        if (!policy.Steps.IsEmpty && policy.Strategy != UpdateStrategy.Canary)
            return ClusterError.Invalid("update steps need the update strategy canary");
        if (policy.Strategy == UpdateStrategy.Rolling)
        {
            return policy.Pause is null ? null : ClusterError.Invalid(
                "an update pause needs the update strategy canary or blue-green; a rolling update has a delay");
        }

        if (policy.Steps is { Count: > MaxSteps } or [< 1 or >= 100, ..] or [.., > 100]
            || policy.Steps.Zip(policy.Steps.Skip(1)).Any(static pair => pair.First >= pair.Second))
        {
            return ClusterError.Invalid(
                $"update steps {PolicyNames.OfSteps(policy.Steps)} are not allowed: at most {MaxSteps} rising "
                    + "percentages from 1% to 100%, the first one below 100%");
        }

        return FindObstacle(spec) is { } obstacle
            ? ClusterError.Invalid($"update strategy {PolicyNames.Of(policy.Strategy)} is not possible: {obstacle}")
            : TextRules.Span("update pause", policy.PauseOrDefault(), LongestSpan);
    }

    /// <summary>Says why old and new tasks cannot run side by side while the cluster divides their traffic.</summary>
    private static string? FindObstacle(ServiceSpec spec)
    {
        if (spec.Mode != ServiceMode.Replicated) return $"it needs mode replicated, not {PolicyNames.Of(spec.Mode)}";
        if (spec.Update.FailureAction == UpdateFailureAction.Continue)
            return "it rolls back when new tasks fail, so the failure action cannot be continue";
        if (spec.Network == NetworkMode.Host) return "clients reach tasks on the host's network directly";
        if (spec.Ports.FirstOrDefault(static port => port.Mode == PublishMode.Host) is { } direct)
            return $"clients reach port {direct.TargetPort} directly in mode host; publish it in mode ingress";
        Mount? written = spec.Container.Mounts.FirstOrDefault(static mount =>
            mount is { Type: MountType.Volume, Source.Length: > 0, ReadOnly: false, Data: not (DataUse.Shared or DataUse.Scratch) }
            && !VolumeStorage.IsRemote(mount.Storage?.FileSystem ?? ""));
        return written is null ? null
            : $"an old and a new task would both write to volume {written.Source}; mount it read-only, or use rolling";
    }

    private static ClusterError? Validate(string what, UpdatePolicy policy)
    {
        if (policy.Parallelism < 0) return ClusterError.Invalid($"{what} parallelism {policy.Parallelism} is negative: 0 is all tasks at once");
        if (!(policy.MaxFailureRatio is >= 0 and <= 1))
            return ClusterError.Invalid($"{what} max failure ratio {policy.MaxFailureRatio} is not allowed: 0 to 1");
        if (!Enum.IsDefined(policy.Order))
            return ClusterError.Invalid($"unknown {what} order {policy.Order}: you can use stop-first and start-first");
        if (!Enum.IsDefined(policy.FailureAction))
            return ClusterError.Invalid($"unknown {what} failure action {policy.FailureAction}: you can use pause, continue and rollback");
        if (policy.ProgressDeadline is { } deadline && (deadline <= TimeSpan.Zero || deadline > LongestSpan))
            return ClusterError.Invalid(
                $"{what} progress deadline {GoDuration.Format(deadline)} is not allowed: more than 0s, and at most {GoDuration.Format(LongestSpan)}");
        return TextRules.Span($"{what} delay", policy.Delay, LongestSpan) ?? TextRules.Span($"{what} monitor", policy.Monitor, LongestSpan);
    }
}
