using System.Text;
using Google.Protobuf;

namespace Cluster.Api.Codec;

/// <summary>Writes the fields of a protobuf message as generated code does, which leaves out defaults, without making objects.</summary>
public sealed class WireWriter(int capacity)
{
    private byte[] _bytes = GC.AllocateUninitializedArray<byte>(capacity);
    private int _length;

    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _length);

    public void Clear() => _length = 0;

    public void Fields(IMessage message) => message.WriteTo(Next(message.CalculateSize()));

    internal void Number(int field, long value) => OptionalNumber(field, value == 0 ? null : value);

    internal void OptionalNumber(int field, long? value)
    {
        if (value is not { } number) return;
        Varint(WireFormat.MakeTag(field, WireFormat.WireType.Varint));
        Varint((ulong)number);
    }

    internal void Text(int field, string text)
    {
        if (text.Length > 0) Encoding.UTF8.GetBytes(text, Content(field, Encoding.UTF8.GetByteCount(text)));
    }

    internal void Id(int field, UInt128 id)
    {
        if (id != UInt128.Zero) Base36.Format(id, Content(field, Base36.Digits128));
    }

    internal void Message(int field, IMessage message) => message.WriteTo(Content(field, message.CalculateSize()));

    /// <summary>Begins an inner message. The result is for <see cref="End"/>.</summary>
    internal int Begin(int field)
    {
        Varint(WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited));
        return _length;
    }

    /// <summary>Puts the length in front of the inner message.</summary>
    internal void End(int begin)
    {
        int length = _length - begin, prefix = Next(CodedOutputStream.ComputeLengthSize(length)).Length;
        _bytes.AsSpan(begin, length).CopyTo(_bytes.AsSpan(begin + prefix));
        _length = begin;
        Varint((ulong)length);
        _length += length;
    }

    private Span<byte> Content(int field, int length)
    {
        Begin(field);
        Varint((ulong)length);
        return Next(length);
    }

    private void Varint(ulong value)
    {
        Span<byte> bytes = Next(CodedOutputStream.ComputeRawVarint64Size(value));
        for (int i = 0; i < bytes.Length - 1; i++, value >>= 7) bytes[i] = (byte)(value | 0x80);
        bytes[^1] = (byte)value;
    }

    private Span<byte> Next(int count)
    {
        if (_bytes.Length - _length < count) Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, _length + count));
        _length += count;
        return _bytes.AsSpan(_length - count, count);
    }
}
