using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Cluster.Model.Addresses;
using Google.Protobuf;
using Google.Protobuf.Collections;

namespace Cluster.Api.Codec;

/// <summary>Reads the fields that many messages share, each with an error that names the field.</summary>
internal static class FieldReader
{
    private const string IdFormat = "25 characters of 0-9 and a-z";

    /// <summary>Reads a required message. An error inside it gets this field's name as a prefix.</summary>
    public static TModel Required<TProto, TModel>(TProto? proto, string field, Func<TProto, TModel> read) where TProto : class
    {
        if (proto is null) throw new CodecException(field, "is missing and is required");
        return Nested(proto, field, read);
    }

    /// <summary>Reads an optional message, and returns the default if it is absent.</summary>
    public static TModel OrDefault<TProto, TModel>(TProto? proto, string field, Func<TProto, TModel> read, TModel absent) where TProto : class =>
        proto is null ? absent : Nested(proto, field, read);

    public static ValueList<TModel> List<TProto, TModel>(RepeatedField<TProto> protos, string field, Func<TProto, TModel> read)
    {
        if (protos.Count == 0) return [];
        TModel[] items = new TModel[protos.Count];
        for (int i = 0; i < items.Length; i++)
        {
            try
            {
                items[i] = read(protos[i]);
            }
            catch (CodecException e)
            {
                throw e.Within($"{field}[{i}]");
            }
        }

        return items.ToValueList();
    }

    public static ValueList<string> Texts(RepeatedField<string> texts) => texts.Count == 0 ? [] : texts.ToValueList();

    public static string? TextOrNull(string text) => text.Length == 0 ? null : text;

    public static Labels Map(MapField<string, string> map) => map.Count == 0 ? Labels.Empty : Labels.From(map);

    public static ClusterTime Time(long ticks, string field) =>
        ticks >= 0 && ticks <= ClusterTime.MaxValue.Ticks
            ? new ClusterTime(ticks)
            : throw new CodecException(field, $"{ticks} is not a time; you can use 100 ns ticks from 0 to {ClusterTime.MaxValue.Ticks}");

    /// <summary>An empty string means "none".</summary>
    public static TId OptionalId<TId>(string text, string field) where TId : struct, ITypedId<TId> =>
        TypedIdText.TryParse(text, out TId id) ? id : throw new CodecException(field, $"'{Shortened(text)}' is not an id; an id is {IdFormat}");

    public static TId RequiredId<TId>(string text, string field) where TId : struct, ITypedId<TId> =>
        OptionalId<TId>(text, field) is var id && !id.Equals(default)
            ? id
            : throw new CodecException(field, text.Length == 0 ? $"is missing; an id is {IdFormat}" : "is zero, which is not an id");

    /// <summary>An empty string means "none".</summary>
    public static NetworkAddress OptionalAddress(string text, string field) =>
        NetworkAddress.TryParse(text, out NetworkAddress address)
            ? address
            : throw new CodecException(field, $"'{Shortened(text)}' is not an IP address");

    /// <summary>An empty string means "none".</summary>
    public static Subnet OptionalSubnet(string text, string field) =>
        Subnet.TryParse(text, out Subnet subnet) ? subnet : throw new CodecException(
            field, $"'{Shortened(text)}' is not a subnet; you can use an address and the length of its prefix, such as 10.0.1.0/24");

    public static UInt128 Number128(ByteString bytes, string field) =>
        bytes.Length == 16
            ? BinaryPrimitives.ReadUInt128BigEndian(bytes.Span)
            : throw new CodecException(field, $"has {bytes.Length} bytes; it must have 16");

    public static ByteString ToBytes(UInt128 value)
    {
        byte[] bytes = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, value);
        return UnsafeByteOperations.UnsafeWrap(bytes);
    }

    private static TModel Nested<TProto, TModel>(TProto proto, string field, Func<TProto, TModel> read)
    {
        try
        {
            return read(proto);
        }
        catch (CodecException e)
        {
            throw e.Within(field);
        }
    }

    private static string Shortened(string text) => text.Length <= 64 ? text : string.Concat(text.AsSpan(0, 61), "...");
}

/// <summary>
/// Thrown for a malformed message. The text names the field, the problem and the allowed values, and can be shown to
/// the sender.
/// </summary>
public sealed class CodecException(string field, string problem) : Exception($"{field}: {problem}")
{
    /// <summary>The path of the field in the message, such as <c>spec.container.mounts[1].type</c>.</summary>
    public string Field { get; } = field;

    public string Problem { get; } = problem;

    /// <summary>Returns the same error with its field path prefixed for the enclosing message.</summary>
    internal CodecException Within(string parent) => new(Field.Length == 0 ? parent : $"{parent}.{Field}", Problem);
}

/// <summary>Converts plain byte arrays.</summary>
public static class BytesCodec
{
    /// <summary>Converts without copying, since both types are immutable.</summary>
    public static ByteString ToProto(this ImmutableArray<byte> model) =>
        model.IsDefaultOrEmpty ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(ImmutableCollectionsMarshal.AsArray(model));

    public static ImmutableArray<byte> ToModel(this ByteString proto) => [.. proto.Span];
}

/// <summary>Encodes versions and times.</summary>
internal static class MetaCodec
{
    public static V1.Meta ToProto(this ObjectMeta model) => new()
    {
        CreatedVersion = model.CreatedVersion,
        Version = model.Version,
        CreatedAtTicks = model.CreatedAt.Ticks,
        UpdatedAtTicks = model.UpdatedAt.Ticks,
    };

    public static ObjectMeta ToModel(this V1.Meta proto) => new(
        proto.CreatedVersion,
        proto.Version,
        FieldReader.Time(proto.CreatedAtTicks, "created_at_ticks"),
        FieldReader.Time(proto.UpdatedAtTicks, "updated_at_ticks"));
}
