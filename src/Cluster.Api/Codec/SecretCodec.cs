using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Google.Protobuf;

namespace Cluster.Api.Codec;

/// <summary>Secrets and configs, and references to them.</summary>
public static class FileCodec
{
    /// <summary>With its content: for the log, and for nodes that need it.</summary>
    public static V1.StoredFile ToProto(this FileRecord model) => new()
    {
        Id = model.Id.ToString(),
        Meta = model.Meta.ToProto(),
        Kind = model.Kind.ToProto(),
        Name = model.Name,
        Labels = { model.Labels.Items },
        Content = UnsafeByteOperations.UnsafeWrap(model.Content.AsMemory()),
        Earlier = model.Revision - 1,
        Replaced = model.IsReplaced,
        Refresh = model.Refresh?.ToProto(),
        Template = model.IsTemplate,
    };

    /// <summary>What nodes need of it.</summary>
    public static V1.FileContent ToContentProto(this FileRecord model) => new()
    {
        Content = UnsafeByteOperations.UnsafeWrap(model.Content.AsMemory()),
        Refresh = model.Refresh?.ToProto(),
        Template = model.IsTemplate,
    };

    /// <param name="proto">As it came.</param>
    /// <param name="opened">What was sealed in it; default: nothing was.</param>
    public static FileContent ToModel(this V1.FileContent proto, ImmutableArray<byte> opened) =>
        new(opened.IsDefault ? BytesOf(proto.Content) : opened, proto.Refresh?.ToModel(), proto.Template);

    public static V1.LiveRefresh ToProto(this LiveRefresh model) => new() { Signal = model.Signal };

    public static LiveRefresh ToModel(this V1.LiveRefresh proto) => new(proto.Signal);

    /// <summary>For people: never with the content of a secret, and with a config's only where somebody asks for it.</summary>
    public static V1.StoredFile ToPublicProto(this FileRecord model, bool withContent = false) =>
        (withContent && model.Kind == FileKind.Config ? model : model with { Content = [] }).ToProto();

    public static FileRecord ToModel(this V1.StoredFile proto) => new()
    {
        Id = FieldReader.RequiredId<FileId>(proto.Id, "id"),
        Meta = FieldReader.OrDefault(proto.Meta, "meta", MetaCodec.ToModel, default),
        Kind = proto.Kind.ToModel("kind"),
        Name = proto.Name,
        Labels = FieldReader.Map(proto.Labels),
        Content = BytesOf(proto.Content),
        Revision = proto.Earlier + 1,
        IsReplaced = proto.Replaced,
        Refresh = proto.Refresh?.ToModel(),
        IsTemplate = proto.Template,
    };

    public static ImmutableArray<byte> BytesOf(ByteString content) => ImmutableCollectionsMarshal.AsImmutableArray(content.ToByteArray());

    public static V1.FileReference ToProto(this FileReference model) => new()
    {
        Kind = model.Kind.ToProto(),
        Name = model.Name,
        Id = model.Id.ToString(),
        Target = model.Target,
        Uid = model.Uid,
        Gid = model.Gid,
        Mode = model.Mode,
    };

    public static FileReference ToModel(this V1.FileReference proto) =>
        new(proto.Kind.ToModel("kind"), proto.Name, FieldReader.OptionalId<FileId>(proto.Id, "id"), proto.Target, proto.Uid, proto.Gid, proto.Mode);
}
