namespace Cluster.Api.Codec;

/// <summary>Encodes health checks. Fields that are null in the model are absent on the wire.</summary>
public static class HealthCheckCodec
{
    public static V1.HealthCheck ToProto(this HealthCheck model)
    {
        V1.HealthCheck proto = new() { Test = { model.Test } };
        if (model.Interval is { } interval) proto.IntervalTicks = interval.Ticks;
        if (model.Timeout is { } timeout) proto.TimeoutTicks = timeout.Ticks;
        if (model.Retries is { } retries) proto.Retries = retries;
        if (model.StartPeriod is { } period) proto.StartPeriodTicks = period.Ticks;
        if (model.StartInterval is { } startInterval) proto.StartIntervalTicks = startInterval.Ticks;
        return proto;
    }

    public static HealthCheck ToModel(this V1.HealthCheck proto) => new()
    {
        Test = FieldReader.Texts(proto.Test),
        Interval = proto.HasIntervalTicks ? TimeSpan.FromTicks(proto.IntervalTicks) : null,
        Timeout = proto.HasTimeoutTicks ? TimeSpan.FromTicks(proto.TimeoutTicks) : null,
        Retries = proto.HasRetries ? proto.Retries : null,
        StartPeriod = proto.HasStartPeriodTicks ? TimeSpan.FromTicks(proto.StartPeriodTicks) : null,
        StartInterval = proto.HasStartIntervalTicks ? TimeSpan.FromTicks(proto.StartIntervalTicks) : null,
    };
}
