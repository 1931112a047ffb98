using Cluster.Compose.Export;
using Cluster.Model.Scaling;

namespace Cluster.Compose.Scaling;

/// <summary>Reads and writes <c>deploy.x-cluster-scaling</c>, whose values are those of the flags.</summary>
internal static class ScalingSection
{
    public const string Key = "x-cluster-scaling";

    /// <param name="replicas">The count with which a new service begins.</param>
    public static ServiceSpec Read(Field field, Field replicas, ServiceSpec service)
    {
        if (!field.IsPresent) return service;
        FieldMap map = field.Map();
        if (field.IsMap && !map["replicas"].IsPresent) field.Error("replicas is required: give a range such as 2..20");
        (int min, int max) = map["replicas"].Parse(ScalingSyntax.ParseRange) ?? (service.Replicas, service.Replicas);
        ScalingPolicy policy = new()
        {
            Min = min,
            Max = max,
            Targets = map["targets"].UnlessEmpty().Parse(ScalingSyntax.ParseTargets) ?? default,
            Schedule = [.. map["schedule"].Items().Select(ReadEntry).OfType<ScheduledReplicas>()],
            TimeZone = map["timezone"].Text() ?? "",
            DownDelay = map["down_delay"].Duration() ?? ScalingPolicy.DefaultDownDelay,
            IdleTime = map["idle"].Duration() ?? ScalingPolicy.DefaultIdleTime,
        };
        map.Done();
        ServiceSpec scaled = ScalingPolicy.WithNearest(service with { Scaling = policy }, service.Replicas);
        if (replicas.IsPresent && scaled.Replicas != service.Replicas)
            replicas.Warn($"this is outside of the range of {Key}: a new service begins with {scaled.Replicas}");
        return scaled;
    }

    public static MapWriter Write(ScalingPolicy policy) => new MapWriter()
        .Text("replicas", ScalingSyntax.FormatRange(policy))
        .Text("targets", policy.Targets == default ? null : ScalingSyntax.Format(policy.Targets))
        .Texts("schedule", policy.Schedule.Select(ScalingSyntax.Format))
        .Text("timezone", policy.TimeZone.Length == 0 ? null : policy.TimeZone)
        .Span("down_delay", policy.DownDelay == ScalingPolicy.DefaultDownDelay ? null : policy.DownDelay)
        .Span("idle", policy.IdleTime == ScalingPolicy.DefaultIdleTime ? null : policy.IdleTime);

    private static ScheduledReplicas? ReadEntry(Field item)
    {
        if (item.Text() is not { } text) return null;
        Result<ScheduledReplicas> entry = ScalingSyntax.ParseScheduled(text);
        if (entry.IsOk) return entry.Value;
        item.Error(entry.Error!.Message);
        return null;
    }
}
