using Cluster.Model.Encryption;

namespace Cluster.Api.Codec;

/// <summary>Encodes the state of traffic encryption.</summary>
public static class EncryptionCodec
{
    public static V1.EncryptionStage ToProto(this EncryptionStage value) =>
        value switch
        {
            EncryptionStage.Off => V1.EncryptionStage.Unspecified,
            EncryptionStage.Accepting => V1.EncryptionStage.Accepting,
            EncryptionStage.Sending => V1.EncryptionStage.Sending,
            EncryptionStage.Required => V1.EncryptionStage.Required,
            _ => throw new ArgumentOutOfRangeException(nameof(value), value, "unknown value"),
        };

    public static EncryptionStage ToModel(this V1.EncryptionStage value, string field) =>
        value switch
        {
            V1.EncryptionStage.Unspecified => EncryptionStage.Off,
            V1.EncryptionStage.Accepting => EncryptionStage.Accepting,
            V1.EncryptionStage.Sending => EncryptionStage.Sending,
            V1.EncryptionStage.Required => EncryptionStage.Required,
            _ => throw new CodecException(
                field,
                $"{(int)value} is not a known value; you can use accepting, sending, required"
            ),
        };

    public static V1.NodeEncryption ToProto(this NodeEncryption model) =>
        new()
        {
            Stage = model.Stage.ToProto(),
            Obstacle = model.Obstacle,
            Unreachable = { model.Unreachable.Select(static id => id.ToString()) },
            EncryptingIncarnation = model.EncryptingIncarnation,
        };

    public static NodeEncryption ToModel(this V1.NodeEncryption proto) =>
        new()
        {
            Stage = proto.Stage.ToModel("stage"),
            Obstacle = proto.Obstacle,
            Unreachable = [.. proto.Unreachable.Select(static id => FieldReader.RequiredId<NodeId>(id, "unreachable"))],
            EncryptingIncarnation = proto.EncryptingIncarnation,
        };
}
