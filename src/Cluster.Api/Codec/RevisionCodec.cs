namespace Cluster.Api.Codec;

/// <summary>Earlier revisions of services and stacks.</summary>
public static class RevisionCodec
{
    public static V1.Revision ToProto(this Revision model) => new()
    {
        OwnerId = Base36.Format(model.Key.Owner),
        Number = model.Key.Number,
        AtTicks = model.At.Ticks,
        By = model.By,
        NodeName = model.NodeName,
        Services = { model.Services.Select(SpecCodec.ToProto) },
        Networks = { model.Networks.Select(NetworkCodec.ToProto) },
        FileIds = { model.Secrets.Select(static id => id.ToString()) },
        Outcome = model.Outcome,
        Release = model.Release?.ToProto(),
        Declared = model.Declared?.ToProto(),
    };

    public static Revision ToModel(this V1.Revision proto) => new()
    {
        Key = KeyToModel(proto),
        At = FieldReader.Time(proto.AtTicks, "at_ticks"),
        By = proto.By,
        NodeName = proto.NodeName,
        Services = FieldReader.List(proto.Services, "services", SpecCodec.ToModel),
        Networks = FieldReader.List(proto.Networks, "networks", NetworkCodec.ToModel),
        Secrets = proto.FileIds.Select(static id => FieldReader.RequiredId<SecretId>(id, "file_ids")).ToValueList(),
        Outcome = proto.Outcome,
        Release = proto.Release?.ToModel(),
        Declared = proto.Declared?.ToModel(),
    };

    public static V1.RevisionStamp ToProto(this RevisionStamp model) =>
        new() { Number = model.Number, AtTicks = model.At.Ticks, By = model.By, NodeName = model.NodeName };

    public static RevisionStamp ToModel(this V1.RevisionStamp proto) =>
        new(proto.Number, FieldReader.Time(proto.AtTicks, "at_ticks"), proto.By) { NodeName = proto.NodeName };

    internal static V1.Revision KeyToProto(RevisionKey key) => new() { OwnerId = Base36.Format(key.Owner), Number = key.Number };

    /// <summary>All ids have the same encoding, whatever they identify.</summary>
    internal static RevisionKey KeyToModel(V1.Revision proto) =>
        new(FieldReader.RequiredId<ServiceId>(proto.OwnerId, "owner_id").Value, proto.Number);
}
