using Cluster.Model.StackSnapshots;

namespace Cluster.Api.Codec;

/// <summary>Encodes the snapshots of stacks, and rollbacks with data.</summary>
public static class StackSnapshotCodec
{
    public static V1.StackSnapshot ToProto(this StackSnapshot model) =>
        new()
        {
            Name = model.Name,
            Revision = model.Revision,
            Volumes = { model.Volumes.Select(ToProto) },
            Secrets = { model.Secrets.Select(ToProto) },
        };

    public static StackSnapshot ToModel(this V1.StackSnapshot proto) =>
        new(proto.Name, proto.Revision, proto.Volumes.Select(ToModel).ToValueList())
        {
            Secrets = proto.Secrets.Select(ToModel).ToValueList(),
        };

    public static V1.DataRollback ToProto(this DataRollback model) =>
        new()
        {
            Target = model.Target.ToProto(),
            KeepAs = model.KeepAs,
            Restoring = model.IsRestoring,
            Owner = model.Owner,
            SetAsideAs = model.SetAsideAs,
        };

    public static DataRollback ToModel(this V1.DataRollback proto)
    {
        StackSnapshot target = proto.Target?.ToModel() ?? throw new CodecException("target", "missing");
        return new DataRollback(target, proto.KeepAs, proto.Owner)
        {
            IsRestoring = proto.Restoring,
            SetAsideAs = proto.SetAsideAs,
        };
    }

    public static V1.SnapshotVolume ToProto(SnapshotVolume model) =>
        new()
        {
            Name = model.Name,
            Node = model.Node,
            DataId = model.DataId,
        };

    private static SnapshotVolume ToModel(V1.SnapshotVolume proto) => new(proto.Name, proto.Node, proto.DataId);

    private static V1.SnapshotSecret ToProto(SnapshotSecret model) =>
        new() { Id = model.Id.ToString(), Revision = model.Revision };

    private static SnapshotSecret ToModel(V1.SnapshotSecret proto) =>
        new(FieldReader.RequiredId<SecretId>(proto.Id, "id"), proto.Revision);
}
