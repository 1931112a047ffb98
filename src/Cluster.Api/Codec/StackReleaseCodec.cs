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
        };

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
