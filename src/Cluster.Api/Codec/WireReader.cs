using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace Cluster.Api.Codec;

/// <summary>
/// Reads the fields of a protobuf message in the order in which they are asked for, without making objects. A field that
/// is not next, or is malformed, gives its default and stays unread, so the caller must check <see cref="Rest"/>.
/// </summary>
internal ref struct WireReader(ReadOnlySpan<byte> message)
{
    public ReadOnlySpan<byte> Rest { get; private set; } = message;

    public long Number(int field) => OptionalNumber(field) ?? 0;

    public long? OptionalNumber(int field)
    {
        if (!TryPeek(field, WireFormat.WireType.Varint, out ulong value, out int end)) return null;
        Rest = Rest[end..];
        return (long)value;
    }

    public ReadOnlySpan<byte> Bytes(int field) => TryBytes(field, out ReadOnlySpan<byte> bytes) ? bytes : [];

    public bool TryBytes(int field, out ReadOnlySpan<byte> bytes)
    {
        bytes = [];
        if (!TryPeek(field, WireFormat.WireType.LengthDelimited, out ulong length, out int end) || length > (ulong)(Rest.Length - end)) return false;
        bytes = Rest.Slice(end, (int)length);
        Rest = Rest[(end + bytes.Length)..];
        return true;
    }

    public UInt128 Id(int field)
    {
        ReadOnlySpan<byte> before = Rest;
        if (Base36.TryParse(Bytes(field), out UInt128 id)) return id;
        Rest = before;
        return UInt128.Zero;
    }

    public ValueList<TModel> List<TProto, TModel>(int field, MessageParser<TProto> parser, Func<TProto, TModel> toModel)
        where TProto : IMessage<TProto>
    {
        List<TModel>? items = null;
        while (TryBytes(field, out ReadOnlySpan<byte> item)) (items ??= []).Add(toModel(parser.ParseFrom(item)));
        return items?.ToValueList() ?? [];
    }

    /// <summary>Reads the tag and the number after it.</summary>
    private readonly bool TryPeek(int field, WireFormat.WireType type, out ulong value, out int end)
    {
        (value, end) = (0, 0);
        (ulong tag, int afterTag) = Varint(Rest, 0);
        if (tag != WireFormat.MakeTag(field, type)) return false;
        (value, end) = Varint(Rest, afterTag);
        return end > 0;
    }

    /// <summary>Returns two zeros if there is no number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static (ulong Value, int End) Varint(ReadOnlySpan<byte> bytes, int at)
    {
        ulong value = 0;
        for (int shift = 0; shift < 64 && at < bytes.Length; shift += 7)
        {
            byte next = bytes[at++];
            value |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80) return (value, at);
        }

        return default;
    }
}
