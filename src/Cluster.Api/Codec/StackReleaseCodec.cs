namespace Cluster.Api.Codec;

/// <summary>Encodes the outcomes of stack deployments.</summary>
public static class StackReleaseCodec
{
    public static V1.StackRelease ToProto(this StackRelease model) =>
        new()
        {
            State = ToProto(model.State),
            Reason = model.Reason,
            Commit = model.Commit,
            RestoredRevision = model.RestoredRevision,
            RestoresData = model.RestoresData,
            Images = { model.Images },
            Leftovers = { model.Leftovers },
            PrunesLeftovers = model.PrunesLeftovers,
            Origin = (V1.ReleaseOrigin)model.Origin,
            Targets = { model.Targets.Select(ToProto) },
            Warnings = { model.Warnings },
            RequestId = model.Request.ToString(),
            Changes =
            {
                model.Changes.Select(static one => new V1.ReleaseChange
                {
                    Action = one.Action,
                    Member = one.Member,
                    Name = one.Name,
                }),
            },
            OpenUntilTicks = model.OpenUntil.Ticks,
        };

    public static StackRelease ToModel(this V1.StackRelease proto) =>
        new()
        {
            State = ToModel(proto.State),
            Reason = proto.Reason,
            Commit = proto.Commit,
            RestoredRevision = proto.RestoredRevision,
            RestoresData = proto.RestoresData,
            Images = proto.Images.ToValueList(),
            Leftovers = proto.Leftovers.ToValueList(),
            PrunesLeftovers = proto.PrunesLeftovers,
            Origin = (ReleaseOrigin)proto.Origin,
            Targets = FieldReader.List(proto.Targets, "targets", ToModel),
            Warnings = proto.Warnings.ToValueList(),
            Request = FieldReader.OptionalId<RequestId>(proto.RequestId, "request_id"),
            Changes = [.. proto.Changes.Select(static one => new ReleaseChange(one.Action, one.Member, one.Name))],
            OpenUntil = FieldReader.Time(proto.OpenUntilTicks, "open_until_ticks"),
        };

    private static V1.ReleaseTarget ToProto(ReleaseTarget model) =>
        new()
        {
            ServiceId = model.ServiceId.ToString(),
            Name = model.Name,
            Revision = model.Revision,
            Replicas = model.Replicas,
        };

    private static ReleaseTarget ToModel(V1.ReleaseTarget proto) =>
        new(
            FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"),
            proto.Name,
            proto.Revision,
            proto.Replicas
        );

    private static V1.ReleaseState ToProto(ReleaseState state) =>
        state switch
        {
            ReleaseState.Deploying => V1.ReleaseState.Deploying,
            ReleaseState.Succeeded => V1.ReleaseState.Succeeded,
            ReleaseState.Failed => V1.ReleaseState.Failed,
            ReleaseState.Superseded => V1.ReleaseState.Superseded,
            _ => throw new ArgumentOutOfRangeException(nameof(state), state, "unknown value"),
        };

    private static ReleaseState ToModel(V1.ReleaseState state) =>
        state switch
        {
            V1.ReleaseState.Unspecified or V1.ReleaseState.Deploying => ReleaseState.Deploying,
            V1.ReleaseState.Succeeded => ReleaseState.Succeeded,
            V1.ReleaseState.Failed => ReleaseState.Failed,
            V1.ReleaseState.Superseded => ReleaseState.Superseded,
            _ => throw new CodecException("state", $"{state} is not known to this version"),
        };
}
