using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Cluster.Model.Hashing;

/// <summary>
/// SHA-256 over a canonical encoding: numbers are 8 bytes big-endian, and strings and lists are length-prefixed, so
/// different values never have the same bytes. Stored ids and the agents' digests depend on the encoding, so it never
/// changes for existing fields. A new field is appended at the end, and only if it differs from its default.
/// </summary>
internal sealed class CanonicalHash : IDisposable
{
    // The input is buffered and hashed at once, because hashing many short pieces is many times slower.
    private byte[] _bytes = ArrayPool<byte>.Shared.Rent(512);
    private int _length;

    /// <param name="purpose">A domain separator, such as <c>cluster.template.1</c>.</param>
    public CanonicalHash(string purpose) => Add(purpose);

    public void Add(long value) => BinaryPrimitives.WriteInt64BigEndian(Next(8), value);

    public void Add(UInt128 value) => BinaryPrimitives.WriteUInt128BigEndian(Next(16), value);

    public void Add(bool value) => Add(value ? 1L : 0L);

    /// <summary>Null and empty are the same, as on the wire.</summary>
    public void Add(string? value)
    {
        string text = value ?? "";
        int length = Encoding.UTF8.GetByteCount(text);
        Add((long)length);
        Encoding.UTF8.GetBytes(text, Next(length));
    }

    /// <summary>Null hashes differently from every number.</summary>
    public void AddOptional(long? value)
    {
        Add(value.HasValue);
        if (value is { } number) Add(number);
    }

    public void Add(ValueList<string> values)
    {
        Add((long)values.Count);
        foreach (string value in values) Add(value);
    }

    public void Add(Labels labels)
    {
        Add((long)labels.Items.Count);
        foreach ((string key, string value) in labels.Items)
        {
            Add(key);
            Add(value);
        }
    }

    public void Add(ValueList<GenericResource> resources)
    {
        Add("generic");
        Add((long)resources.Count);
        foreach (GenericResource one in resources)
        {
            Add(one.Kind);
            Add(one.Amount);
            Add(one.Names);
        }
    }

    public byte[] Finish() => SHA256.HashData(_bytes.AsSpan(0, _length));

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = [];
    }

    private Span<byte> Next(int count)
    {
        if (_bytes.Length - _length < count)
        {
            byte[] longer = ArrayPool<byte>.Shared.Rent(Math.Max(_bytes.Length * 2, _length + count));
            _bytes.AsSpan(0, _length).CopyTo(longer);
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = longer;
        }

        _length += count;
        return _bytes.AsSpan(_length - count, count);
    }
}
