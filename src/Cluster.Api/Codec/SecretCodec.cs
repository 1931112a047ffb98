using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Google.Protobuf;

namespace Cluster.Api.Codec;

/// <summary>Encodes secrets, configs and references to them.</summary>
public static class SecretCodec
{
    /// <summary>Includes the content, for the log and for nodes that need it.</summary>
    public static V1.StoredFile ToProto(this SecretRecord model) => new()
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

    /// <summary>Encodes the part that nodes need.</summary>
    public static V1.FileContent ToContentProto(this SecretRecord model) => new()
    {
        Content = UnsafeByteOperations.UnsafeWrap(model.Content.AsMemory()),
        Refresh = model.Refresh?.ToProto(),
        Template = model.IsTemplate,
    };

    /// <param name="proto">The received message.</param>
    /// <param name="opened">The decrypted content, or default if nothing was encrypted.</param>
    public static SecretContent ToModel(this V1.FileContent proto, ImmutableArray<byte> opened) =>
        new(opened.IsDefault ? BytesOf(proto.Content) : opened, proto.Refresh?.ToModel(),
            proto.Template) { SiteName = proto.SiteName };

    public static V1.LiveRefresh ToProto(this HotReload model) => new() { Signal = model.Signal };

    public static HotReload ToModel(this V1.LiveRefresh proto) => new(proto.Signal);

    /// <summary>
    /// Encodes the record for users. It never includes a secret's content, and includes a config's only on request.
    /// </summary>
    public static V1.StoredFile ToPublicProto(this SecretRecord model, bool withContent = false) =>
        (withContent && model.Kind == SecretKind.Config ? model : model with { Content = [] }).ToProto();

    public static SecretRecord ToModel(this V1.StoredFile proto) => new()
    {
        Id = FieldReader.RequiredId<SecretId>(proto.Id, "id"),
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

    /// <summary>Returns the one of the two fields that a request has set.</summary>
    public static ImmutableArray<byte> ContentOf(ByteString content, ByteString encrypted) => content.IsEmpty || encrypted.IsEmpty
        ? BytesOf(encrypted.IsEmpty ? content : encrypted)
        : throw new CodecException("encrypted_content", "takes the place of content: give only one of them");

    public static V1.FileReference ToProto(this SecretReference model) => new()
    {
        Kind = model.Kind.ToProto(),
        Name = model.Name,
        Id = model.Id.ToString(),
        Target = model.Target,
        Uid = model.Uid,
        Gid = model.Gid,
        Mode = model.Mode,
    };

    public static SecretReference ToModel(this V1.FileReference proto) =>
        new(proto.Kind.ToModel("kind"), proto.Name, FieldReader.OptionalId<SecretId>(proto.Id, "id"), proto.Target, proto.Uid, proto.Gid, proto.Mode);
}
