namespace Cluster.Api.Codec;

/// <summary>Encodes the update policies and update status of services.</summary>
public static class UpdateCodec
{
    private static readonly UpdatePolicy Default = new();

    /// <summary>Most services have the defaults.</summary>
    public static V1.UpdatePolicy? ToProtoOrAbsent(UpdatePolicy model) => model == Default ? null : model.ToProto();

    public static V1.UpdatePolicy ToProto(this UpdatePolicy model)
    {
        V1.UpdatePolicy proto = new()
        {
            Parallelism = model.Parallelism,
            DelayTicks = model.Delay.Ticks,
            FailureAction = model.FailureAction.ToProto(),
            MonitorTicks = model.Monitor.Ticks,
            MaxFailureRatio = model.MaxFailureRatio,
            Order = model.Order.ToProto(),
            StopFirstStated = model.IsStopFirstStated,
            PauseStated = model.IsPauseStated,
            Strategy = model.Strategy.ToProto(),
            Steps = { model.Steps },
        };
        if (model.ProgressDeadline is { } deadline) proto.ProgressDeadlineTicks = deadline.Ticks;
        if (model.Pause is { } pause) proto.PauseTicks = pause.Ticks;
        return proto;
    }

    public static UpdatePolicy ToModel(this V1.UpdatePolicy proto) => new()
    {
        Parallelism = proto.HasParallelism ? proto.Parallelism : 1,
        Delay = TimeSpan.FromTicks(proto.DelayTicks),
        FailureAction = proto.FailureAction.ToModel("failure_action"),
        Monitor = proto.HasMonitorTicks ? TimeSpan.FromTicks(proto.MonitorTicks) : UpdatePolicy.DefaultMonitor,
        MaxFailureRatio = proto.MaxFailureRatio,
        Order = proto.Order.ToModel("order"),
        IsStopFirstStated = proto.StopFirstStated,
        IsPauseStated = proto.PauseStated,
        ProgressDeadline = proto.HasProgressDeadlineTicks ? TimeSpan.FromTicks(proto.ProgressDeadlineTicks) : null,
        Strategy = proto.Strategy.ToModel("strategy"),
        Steps = [.. proto.Steps],
        Pause = proto.HasPauseTicks ? TimeSpan.FromTicks(proto.PauseTicks) : null,
    };

    /// <summary>Returns the service for display, with the policies that are in effect. It must not be sent back.</summary>
    public static ServiceRecord ToModelInEffect(this V1.GetServiceResponse response)
    {
        ServiceRecord service = response.Service.ToModel();
        ServiceSpec spec = service.Spec with
        {
            Update = response.UpdateInEffect?.ToModel() ?? service.Spec.Update,
            Rollback = response.RollbackInEffect?.ToModel() ?? service.Spec.Rollback,
        };
        return service with { Spec = spec };
    }

    public static V1.UpdateStatus ToProto(this UpdateStatus model) => new()
    {
        State = model.State.ToProto(),
        StartedAtTicks = model.StartedAt.Ticks,
        CompletedAtTicks = model.CompletedAt.Ticks,
        Message = model.Message,
        Failures = model.Failures,
        FailedAtTicks = model.FailedAt.Ticks,
        Moves = { model.Moves.Select(static task => task.ToString()) },
        Trial = model.Trial is { } trial ? ToProto(trial) : null,
        WithdrawnTemplateId = model.Withdrawn.ToString(),
        BaselineStatus = model.BaselineStatus,
        Cause = (V1.UpdateCause)model.StatedCause,
        FailedDependency = model.StatedDependency,
        Warning = model.Warning,
    };

    public static UpdateStatus ToModel(this V1.UpdateStatus proto) => new()
    {
        State = proto.State.ToModel("state"),
        StartedAt = FieldReader.Time(proto.StartedAtTicks, "started_at_ticks"),
        CompletedAt = FieldReader.Time(proto.CompletedAtTicks, "completed_at_ticks"),
        Message = proto.Message,
        Failures = proto.Failures,
        FailedAt = FieldReader.Time(proto.FailedAtTicks, "failed_at_ticks"),
        Moves = FieldReader.List(proto.Moves, "moves", static task => FieldReader.RequiredId<TaskId>(task, "id")),
        Trial = FieldReader.OrDefault<V1.UpdateTrial, UpdateTrial?>(proto.Trial, "trial", ToModel, null),
        Withdrawn = FieldReader.OptionalId<TemplateId>(proto.WithdrawnTemplateId, "withdrawn_template_id"),
        BaselineStatus = proto.BaselineStatus,
        StatedCause = (Model.Health.UpdateCause)proto.Cause,
        StatedDependency = proto.FailedDependency,
        Warning = proto.Warning,
    };

    public static V1.DependencyGate ToProto(this DependencyGate model) => new()
    {
        SinceTicks = model.Since.Ticks,
        PreviousTemplateId = model.Previous.ToString(),
        Dependency = model.Dependency,
        Failure = model.Failure,
    };

    public static DependencyGate ToModel(this V1.DependencyGate proto) => new()
    {
        Since = FieldReader.Time(proto.SinceTicks, "since_ticks"),
        Previous = FieldReader.OptionalId<TemplateId>(proto.PreviousTemplateId, "previous_template_id"),
        Dependency = proto.Dependency,
        Failure = proto.Failure,
    };

    private static V1.UpdateTrial ToProto(UpdateTrial model) => new()
    {
        Strategy = model.Strategy.ToProto(),
        FromTemplateId = model.From.ToString(),
        Share = model.Share,
        Target = model.Target,
        ReachedAtTicks = model.ReachedAt.Ticks,
        RestingSlots = model.RestingSlots,
        BaselineRequests = model.Baseline.Total,
        BaselineFailed = model.Baseline.Failed,
        BaselineBuckets = { model.Baseline.Buckets },
    };

    private static UpdateTrial ToModel(V1.UpdateTrial proto) => new()
    {
        Strategy = proto.Strategy.ToModel("strategy"),
        From = FieldReader.RequiredId<TemplateId>(proto.FromTemplateId, "from_template_id"),
        Share = proto.Share,
        Target = proto.Target,
        ReachedAt = FieldReader.Time(proto.ReachedAtTicks, "reached_at_ticks"),
        RestingSlots = proto.RestingSlots,
        Baseline = new(proto.BaselineRequests, proto.BaselineFailed, [.. proto.BaselineBuckets]),
    };
}
