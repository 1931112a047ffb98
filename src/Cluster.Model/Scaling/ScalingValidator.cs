using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Validation;

namespace Cluster.Model.Scaling;

/// <summary>Validates a service's scaling policy. The managers check its cron expressions and time zone.</summary>
internal static class ScalingValidator
{
    private const int MaxEntries = 16, MaxCron = 200, MaxTimeZone = 64;

    /// <summary>A shorter delay would act on figures from before the last step.</summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(10), Longest = TimeSpan.FromDays(7);

    public static ClusterError? Validate(ServiceSpec spec) =>
        spec.Scaling is { } policy && (Range(spec, policy) ?? Targets(spec, policy) ?? Times(policy)) is { } problem
            ? ClusterError.Invalid(problem)
            : null;

    private static string? Range(ServiceSpec spec, ScalingPolicy policy)
    {
        string range = ScalingSyntax.FormatRange(policy);
        if (spec.Mode != ServiceMode.Replicated)
            return $"a range of replicas is for mode replicated, not for {PolicyNames.Of(spec.Mode)}";
        if (policy.Min < 0 || policy.Min > policy.Max || policy.Max is < 1 or > SpecLimits.MaxReplicas)
            return $"replicas {range} are not allowed: the smaller number comes first, and the larger one is 1 to "
                + $"{SpecLimits.MaxReplicas}";
        return spec.Replicas < policy.Min || spec.Replicas > policy.Max
            ? $"service {spec.Name} autoscales within {range} replicas, so it cannot have {spec.Replicas}: "
                + "'cluster service update --replicas' sets another range, or a fixed number"
            : null;
    }

    private static string? Targets(ServiceSpec spec, ScalingPolicy policy)
    {
        (ScalingTargets targets, ResourceRequirements resources) = (policy.Targets, spec.Resources);
        bool isRouted = RouteTable.MayHaveRoutes(spec, readsLabels: true);
        return targets switch
        {
            { CpuPercent: < 0 } or { MemoryPercent: < 0 } or { Requests: < 0 } => "a scaling target is negative",
            { CpuPercent: > 90 } when resources.Limits.NanoCpus > 0 => Unreachable("cpu", targets.CpuPercent),
            { MemoryPercent: > 90 } when resources.Limits.MemoryBytes > 0 =>
                Unreachable("memory", targets.MemoryPercent),
            { MemoryPercent: > 0 } when ScalingTargets.BaseOf(resources).MemoryBytes == 0 =>
                $"memory={targets.MemoryPercent}% is a share of a task's memory limit or reservation: set one of them",
            { Requests: > 0 } when !isRouted => "scaling on requests needs a route, because the proxies count them",
            _ when policy.Min == 0 && !isRouted && (targets != default || policy.Schedule.IsEmpty) =>
                "a service that scales to 0 replicas needs a route, whose first request wakes it: add a route, or "
                    + "begin the range with 1",
            _ when !ScalingPolicy.FollowsLoad(spec) && policy.Schedule.IsEmpty =>
                $"replicas {ScalingSyntax.FormatRange(policy)} need a target or a schedule to scale by, such as "
                    + "--scale-on cpu=60%",
            _ => null,
        };

        static string Unreachable(string figure, int percent) =>
            $"{figure}={percent}% is too close to the task's limit to be exceeded: give at most 90%";
    }

    private static string? Times(ScalingPolicy policy)
    {
        if (policy.DownDelay < Shortest || policy.DownDelay > Longest || policy.IdleTime < Shortest
            || policy.IdleTime > Longest)
            return $"the delay before scaling down and the idle time must be {GoDuration.Format(Shortest)} to "
                + GoDuration.Format(Longest);
        if (policy.Schedule.Count > MaxEntries || policy.TimeZone.Length > MaxTimeZone
            || policy.Schedule.Any(static entry => entry.Cron.Length is 0 or > MaxCron))
            return $"a scaling schedule has at most {MaxEntries} entries of 1 to {MaxCron} characters, and its "
                + $"time zone at most {MaxTimeZone} characters";
        if (policy.Schedule.IsEmpty && policy.TimeZone.Length > 0) return "a time zone for scaling needs a schedule";
        return policy.Schedule.FirstOrDefault(entry => entry.Replicas < policy.Min || entry.Replicas > policy.Max)
            is { } outside
            ? $"schedule '{ScalingSyntax.Format(outside)}' is outside of replicas {ScalingSyntax.FormatRange(policy)}"
            : null;
    }
}
