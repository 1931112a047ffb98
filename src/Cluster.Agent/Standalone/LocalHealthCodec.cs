using Cluster.Api.Codec;

namespace Cluster.Agent.Standalone;

internal static class LocalHealthCodec
{
    public static Api.V1.LocalHealth ToProto(this LocalHealth model) => new()
    {
        State = model.State switch
        {
            LocalHealthState.Starting => Api.V1.LocalHealthState.Starting,
            LocalHealthState.Healthy => Api.V1.LocalHealthState.Healthy,
            _ => Api.V1.LocalHealthState.Unhealthy,
        },
        Failures = model.Failures,
        Checks =
        {
            model.Checks.Select(static check => new Api.V1.LocalCheck
            {
                BeganAtTicks = check.BeganAt.Ticks, EndedAtTicks = check.EndedAt.Ticks, ExitCode = check.ExitCode, Output = check.Output,
            }),
        },
    };

    public static LocalHealth ToModel(this Api.V1.LocalHealth proto) => new(
        proto.State switch
        {
            Api.V1.LocalHealthState.Starting => LocalHealthState.Starting,
            Api.V1.LocalHealthState.Healthy => LocalHealthState.Healthy,
            Api.V1.LocalHealthState.Unhealthy => LocalHealthState.Unhealthy,
            _ => throw new CodecException("health", $"{(int)proto.State} is not a known value"),
        },
        proto.Failures,
        proto.Checks.Select(static check => new LocalCheck(
            new ClusterTime(check.BeganAtTicks), new ClusterTime(check.EndedAtTicks), check.ExitCode, check.Output)).ToValueList());
}
