namespace Cluster.Api.Codec;

/// <summary>Encodes stacks.</summary>
public static class StackCodec
{
    public static V1.Stack ToProto(this StackRecord model) => new()
    {
        Id = model.Id.ToString(),
        Meta = model.Meta.ToProto(),
        Name = model.Name,
        Removing = model.Removing,
        Revision = model.Revision == RevisionStamp.None ? null : model.Revision.ToProto(),
        LeavingNetworkIds = { model.Leaving.Select(static id => id.ToString()) },
        CloneInfo = model.CloneInfo?.ToProto(),
        Snapshots = { model.Snapshots.Select(StackSnapshotCodec.ToProto) },
        DataRollback = model.DataRollback?.ToProto(),
        Release = model.Release?.ToProto(),
        Git = model.Git?.ToProto(),
        Lock = model.Lock?.ToProto(),
        OperationFailure = model.OperationFailure,
        Declared = model.Declared?.ToProto(),
    };

    public static StackRecord ToModel(this V1.Stack proto) => new()
    {
        Id = FieldReader.RequiredId<StackId>(proto.Id, "id"),
        Meta = FieldReader.OrDefault(proto.Meta, "meta", MetaCodec.ToModel, default),
        Name = proto.Name,
        Removing = proto.Removing,
        Revision = FieldReader.OrDefault(proto.Revision, "revision", RevisionCodec.ToModel, RevisionStamp.None),
        Leaving = proto.LeavingNetworkIds.Select(static id => FieldReader.RequiredId<NetworkId>(id, "leaving_network_ids")).ToValueList(),
        CloneInfo = proto.CloneInfo?.ToModel(),
        Snapshots = FieldReader.List(proto.Snapshots, "snapshots", StackSnapshotCodec.ToModel),
        DataRollback = proto.DataRollback?.ToModel(),
        Release = proto.Release?.ToModel(),
        Git = proto.Git?.ToModel(),
        Lock = proto.Lock?.ToModel(),
        OperationFailure = proto.OperationFailure,
        Declared = proto.Declared?.ToModel(),
    };

    private static V1.StackLock ToProto(this StackLock model) => new()
    {
        Operation = (V1.StackOperation)model.Operation,
        Owner = model.Owner,
        RequestId = model.Request.ToString(),
        SourceRevision = model.SourceRevision,
    };

    private static StackLock ToModel(this V1.StackLock proto) =>
        new((StackOperation)proto.Operation, proto.Owner, FieldReader.OptionalId<RequestId>(proto.RequestId, "request_id"))
        {
            SourceRevision = proto.SourceRevision,
        };

    internal static V1.DeclaredObjects ToProto(this DeclaredObjects model) =>
        new() { Networks = { model.Networks }, Secrets = { model.Secrets }, Configs = { model.Configs } };

    internal static DeclaredObjects ToModel(this V1.DeclaredObjects proto) =>
        new([.. proto.Networks], [.. proto.Secrets], [.. proto.Configs]);
}

/// <summary>Encodes stack specs and the secrets and configs in them.</summary>
public static class StackSpecCodec
{
    public static V1.StackSpec ToProto(this StackSpec model) => new()
    {
        Name = model.Name,
        Networks = { model.Networks.Select(NetworkCodec.ToProto) },
        Files = { model.Secrets.Select(ToProto) },
        Services = { model.Services.Select(SpecCodec.ToProto) },
        CsiVolumes = { model.CsiVolumes.Select(CsiCodec.ToProto) },
    };

    public static StackSpec ToModel(this V1.StackSpec proto) => new()
    {
        Name = proto.Name,
        Networks = FieldReader.List(proto.Networks, "networks", NetworkCodec.ToModel),
        Secrets = FieldReader.List(proto.Files, "files", ToModel),
        Services = FieldReader.List(proto.Services, "services", SpecCodec.ToModel),
        CsiVolumes = FieldReader.List(proto.CsiVolumes, "csi_volumes", CsiCodec.ToModel),
    };

    public static V1.FileSpec ToProto(this SecretSpec model) => new()
    {
        Kind = model.Kind.ToProto(),
        Name = model.Name,
        Labels = { model.Labels.Items },
        Content = model.IsEncrypted ? Google.Protobuf.ByteString.Empty : model.Content.ToProto(),
        EncryptedContent = model.IsEncrypted ? model.Content.ToProto() : Google.Protobuf.ByteString.Empty,
        Template = model.IsTemplate,
    };

    public static SecretSpec ToModel(this V1.FileSpec proto) => new()
    {
        Kind = proto.Kind.ToModel("kind"),
        Name = proto.Name,
        Labels = FieldReader.Map(proto.Labels),
        Content = SecretCodec.ContentOf(proto.Content, proto.EncryptedContent),
        IsEncrypted = !proto.EncryptedContent.IsEmpty,
        IsTemplate = proto.Template,
    };
}
