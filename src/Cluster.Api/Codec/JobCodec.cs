namespace Cluster.Api.Codec;

/// <summary>Encodes the schedules and runs of jobs.</summary>
public static class JobCodec
{
    public static V1.JobSchedule ToProto(this JobSchedule model) => new()
    {
        Cron = model.Cron,
        TimeZone = model.TimeZone,
        Replaces = model.Overlap == OverlapPolicy.Replace,
        SkipsMissed = model.Missed == MissedRunPolicy.Skip,
    };

    public static JobSchedule ToModel(this V1.JobSchedule proto) => new()
    {
        Cron = proto.Cron,
        TimeZone = proto.TimeZone,
        Overlap = proto.Replaces ? OverlapPolicy.Replace : OverlapPolicy.Skip,
        Missed = proto.SkipsMissed ? MissedRunPolicy.Skip : MissedRunPolicy.Run,
    };

    public static V1.JobStatus ToProto(this JobStatus model) => new()
    {
        Run = model.Run,
        StartedAtTicks = model.StartedAt.Ticks,
        NextAtTicks = model.NextAt.Ticks,
        Message = model.Message,
        Runs = { model.Runs.Select(ToProto) },
    };

    public static JobStatus ToModel(this V1.JobStatus proto) => new()
    {
        Run = proto.Run,
        StartedAt = FieldReader.Time(proto.StartedAtTicks, "started_at_ticks"),
        NextAt = FieldReader.Time(proto.NextAtTicks, "next_at_ticks"),
        Message = proto.Message,
        Runs = FieldReader.List(proto.Runs, "runs", ToModel),
    };

    public static V1.JobRun ToProto(this JobRun model) => new()
    {
        Run = model.Run,
        DueAtTicks = model.DueAt.Ticks,
        StartedAtTicks = model.StartedAt.Ticks,
        EndedAtTicks = model.EndedAt.Ticks,
        State = model.State.ToProto(),
        Succeeded = model.Succeeded,
        Failed = model.Failed,
        Message = model.Message,
    };

    public static JobRun ToModel(this V1.JobRun proto) => new()
    {
        Run = proto.Run,
        DueAt = FieldReader.Time(proto.DueAtTicks, "due_at_ticks"),
        StartedAt = FieldReader.Time(proto.StartedAtTicks, "started_at_ticks"),
        EndedAt = FieldReader.Time(proto.EndedAtTicks, "ended_at_ticks"),
        State = proto.State.ToModel("state"),
        Succeeded = proto.Succeeded,
        Failed = proto.Failed,
        Message = proto.Message,
    };
}
