using Cluster.Model.Scaling;

namespace Cluster.Api.Codec;

/// <summary>Encodes scaling policies, the scaler's steps, and the load that nodes report.</summary>
public static class ScalingCodec
{
    /// <summary>Reported figures are cut off here, so that sums of them cannot overflow.</summary>
    private const long MaxCount = 1L << 32, MaxAmount = 1L << 50;

    public static V1.Autoscaling ToProto(this ScalingPolicy model) => new()
    {
        MinReplicas = model.Min,
        MaxReplicas = model.Max,
        CpuPercent = model.Targets.CpuPercent,
        MemoryPercent = model.Targets.MemoryPercent,
        RequestsPerSecond = model.Targets.Requests,
        Schedule =
            { model.Schedule.Select(
                static one => new V1.AutoscalingTime { Cron = one.Cron, Replicas = one.Replicas }) },
        TimeZone = model.TimeZone,
        DownDelayTicks = model.DownDelay.Ticks,
        IdleTicks = model.IdleTime.Ticks,
    };

    public static ScalingPolicy ToModel(this V1.Autoscaling proto) => new()
    {
        Min = proto.MinReplicas,
        Max = proto.MaxReplicas,
        Targets = new(proto.CpuPercent, proto.MemoryPercent, proto.RequestsPerSecond),
        Schedule = [.. proto.Schedule.Select(static entry => new ScheduledReplicas(entry.Cron, entry.Replicas))],
        TimeZone = proto.TimeZone,
        DownDelay = proto.HasDownDelayTicks ? new(proto.DownDelayTicks) : ScalingPolicy.DefaultDownDelay,
        IdleTime = proto.HasIdleTicks ? new(proto.IdleTicks) : ScalingPolicy.DefaultIdleTime,
    };

    public static V1.AutoscalingStatus ToProto(this ScalingStatus model) => new()
    {
        Steps =
        {
            model.Steps.Select(static step => new V1.AutoscalingStep
            {
                AtTicks = step.At.Ticks, FromReplicas = step.From, ToReplicas = step.To, Reason = step.Reason,
            }),
        },
        ScheduledAtTicks = model.Scheduled.At.Ticks,
        ScheduledReplicas = model.Scheduled.Replicas,
    };

    public static ScalingStatus ToModel(this V1.AutoscalingStatus proto) => new()
    {
        Steps = FieldReader.List(proto.Steps, "steps", static step => new ScalingStep(
            FieldReader.Time(step.AtTicks, "at_ticks"), step.FromReplicas, step.ToReplicas, step.Reason)),
        Scheduled = (FieldReader.Time(proto.ScheduledAtTicks, "scheduled_at_ticks"), proto.ScheduledReplicas),
    };

    public static V1.LoadWatchEntry ToProto(this WatchedService model) =>
        new() { ServiceId = model.Id.ToString(), Name = model.Name, Usage = model.WantsUsage, Probes = model.WantsProbes };

    public static WatchedService ToModel(this V1.LoadWatchEntry proto) =>
        new(FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"), proto.Name, proto.Usage) { WantsProbes = proto.Probes };

    public static V1.LoadOfNode ToProto(this LoadReport model) => new()
    {
        Services =
        {
            model.Services.Select(static service => new V1.LoadOfService
            {
                ServiceId = service.Id.ToString(),
                IntervalTicks = service.Interval.Ticks,
                Waiting = service.Waiting,
                Tasks = { service.Tasks.Select(ToProto) },
            }),
        },
    };

    /// <summary>Only the first entry for a service, and for each of its tasks, is kept.</summary>
    public static LoadReport ToModel(this V1.LoadOfNode proto) =>
        new([.. FieldReader.List(proto.Services, "services", ToModel).DistinctBy(static service => service.Id)]);

    private static ServiceLoadReport ToModel(V1.LoadOfService proto) => new(
        FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"),
        new TimeSpan(Math.Clamp(proto.IntervalTicks, 0, TimeSpan.TicksPerDay)),
        Math.Max(proto.Waiting, 0),
        [.. FieldReader.List(proto.Tasks, "tasks", ToModel).DistinctBy(static task => task.Id)]);

    private static V1.LoadOfTask ToProto(TaskLoadReport model)
    {
        V1.LoadOfTask proto = new()
        {
            TaskId = model.Id.ToString(),
            Requests = model.Requests.Total,
            Failed = model.Requests.Failed,
            Buckets = { model.Requests.Buckets },
            InProgress = model.InProgress,
            Refused = model.Requests.Refused,
            ProbeStatus = model.Probe,
        };
        if (model.Usage is { } usage) (proto.NanoCpus, proto.MemoryBytes) = usage;
        return proto;
    }

    private static TaskLoadReport ToModel(V1.LoadOfTask proto) => new(
        FieldReader.RequiredId<TaskId>(proto.TaskId, "task_id"),
        proto.HasNanoCpus
            ? new Resources(Math.Clamp(proto.NanoCpus, 0, MaxAmount), Math.Clamp(proto.MemoryBytes, 0, MaxAmount))
            : null,
        new RequestCounts(
            Count(proto.Requests), Math.Min(Count(proto.Failed), Count(proto.Requests)),
            [.. proto.Buckets.Take(RequestCounts.Bounds.Count + 1).Select(Count)])
        {
            Refused = Math.Min(Count(proto.Refused), Count(proto.Requests)),
        },
        Math.Max(proto.InProgress, 0)) { Probe = ProbeStatus.Sanitize(proto.ProbeStatus) };

    private static long Count(long reported) => Math.Clamp(reported, 0, MaxCount);
}
