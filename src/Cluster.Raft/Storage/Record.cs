using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Model.Hashing;

namespace Cluster.Raft.Storage;

/// <summary>Encodes and decodes one record; see the README beside this file. Pure.</summary>
internal static class Record
{
    public const int HeaderBytes = 40;
    public const int TagBytes = 16;
    public const int Alignment = 8;
    public const uint Magic = 0x4b52_4c43;
    public const int NonceBytes = 12;

    private const int BodyCrcAt = 12;
    private const int HeaderCrcAt = 32;
    private const uint HeaderEnd = 0x5a5a_5a5a;
    private const byte EndMarker = 0xa5;

    /// <summary>Returns the size in the file of a record with this payload.</summary>
    public static int SizeOf(int payloadBytes) => (ExtentOf(payloadBytes) + Alignment - 1) / Alignment * Alignment;

    /// <summary>Returns a record's size without padding.</summary>
    public static int ExtentOf(int payloadBytes) => HeaderBytes + payloadBytes + TagBytes + 1;

    /// <summary>
    /// Seals <paramref name="payload"/> into <paramref name="target"/>, which must have the record's size and be all
    /// zeros.
    /// </summary>
    public static void Write(Span<byte> target, RecordType type, ReadOnlySpan<byte> payload, RecordHeader header, AesGcm key)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(target, Magic);
        BinaryPrimitives.WriteInt32LittleEndian(target[4..], payload.Length);
        target[8] = (byte)type;
        BinaryPrimitives.WriteInt64LittleEndian(target[16..], header.KnownDurable);
        BinaryPrimitives.WriteUInt64LittleEndian(target[24..], header.Number);

        Span<byte> nonce = stackalloc byte[NonceBytes];
        WriteNonce(nonce, header.Number);
        var body = target.Slice(HeaderBytes, payload.Length + TagBytes + 1);
        var sealedPayload = body[..payload.Length];
        var tag = body.Slice(payload.Length, TagBytes);
        var associated = Associated(target, stackalloc byte[HeaderCrcAt + DataKey.SaltBytes], type, payload);
        if (type == RecordType.Epoch)
        {
            key.Encrypt(nonce, [], [], tag, associated);
            payload.CopyTo(sealedPayload);
        }
        else
        {
            key.Encrypt(nonce, payload, sealedPayload, tag, associated);
        }

        body[^1] = EndMarker;
        BinaryPrimitives.WriteUInt32LittleEndian(target[BodyCrcAt..], Crc32C.Of(body));
        BinaryPrimitives.WriteUInt32LittleEndian(target[HeaderCrcAt..], Crc32C.Of(target[..HeaderCrcAt]));
        BinaryPrimitives.WriteUInt32LittleEndian(target[36..], HeaderEnd);
    }

    /// <summary>Returns whether <paramref name="bytes"/> begins with an intact header.</summary>
    public static bool TryReadHeader(ReadOnlySpan<byte> bytes, out RecordHeader header)
    {
        header = default;
        if (bytes.Length < HeaderBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[36..]) != HeaderEnd
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[HeaderCrcAt..]) != Crc32C.Of(bytes[..HeaderCrcAt]))
            return false;
        header = new RecordHeader(
            (RecordType)bytes[8],
            BinaryPrimitives.ReadInt32LittleEndian(bytes[4..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..]));
        return header.PayloadBytes >= 0;
    }

    /// <summary>Returns whether the body after an intact header is complete and passes its checksum.</summary>
    public static bool HasIntactBody(ReadOnlySpan<byte> bytes, RecordHeader header)
    {
        if (bytes.Length - ExtentOf(0) < header.PayloadBytes) return false;
        var body = bytes[HeaderBytes..ExtentOf(header.PayloadBytes)];
        return body[^1] == EndMarker && BinaryPrimitives.ReadUInt32LittleEndian(bytes[BodyCrcAt..]) == Crc32C.Of(body);
    }

    /// <exception cref="AuthenticationTagMismatchException">The record was modified, or is sealed under another
    /// key.</exception>
    public static byte[] Open(ReadOnlySpan<byte> bytes, RecordHeader header, AesGcm key)
    {
        Span<byte> nonce = stackalloc byte[NonceBytes];
        WriteNonce(nonce, header.Number);
        var sealedPayload = bytes.Slice(HeaderBytes, header.PayloadBytes);
        var tag = bytes.Slice(HeaderBytes + header.PayloadBytes, TagBytes);
        var associated = Associated(bytes, stackalloc byte[HeaderCrcAt + DataKey.SaltBytes], header.Type, sealedPayload);
        if (header.Type == RecordType.Epoch)
        {
            key.Decrypt(nonce, [], tag, [], associated);
            return sealedPayload.ToArray();
        }

        var payload = GC.AllocateUninitializedArray<byte>(header.PayloadBytes);
        key.Decrypt(nonce, sealedPayload, tag, payload, associated);
        return payload;
    }

    /// <summary>
    /// Returns whether a bad record looks like a torn write. A power failure leaves whole sectors unwritten, and a
    /// dying process leaves the end unwritten, so some part is still zero that is never zero in a complete record.
    /// </summary>
    /// <param name="segment">The whole segment.</param>
    /// <param name="at">The offset of the bad record.</param>
    public static bool LooksTorn(ReadOnlySpan<byte> segment, int at)
    {
        const int Sector = 512;
        var extent = HeaderBytes;
        if (TryReadHeader(segment[at..], out var header) && ExtentOf(0) + (long)header.PayloadBytes <= segment.Length - at)
            extent = ExtentOf(header.PayloadBytes);
        var end = Math.Min(at + extent, segment.Length);
        if (segment[end - 1] == 0) return true;
        for (var from = at; from < end;)
        {
            var to = Math.Min(end, ((from / Sector) + 1) * Sector);
            if (!segment[from..to].ContainsAnyExcept((byte)0)) return true;
            from = to;
        }

        return false;
    }

    /// <summary>
    /// Returns the associated data that the tag authenticates: the header and, in an epoch record, the salt.
    /// </summary>
    private static ReadOnlySpan<byte> Associated(ReadOnlySpan<byte> record, Span<byte> target, RecordType type, ReadOnlySpan<byte> payload)
    {
        record[..HeaderCrcAt].CopyTo(target);
        target.Slice(BodyCrcAt, 4).Clear();
        if (type != RecordType.Epoch) return target[..HeaderCrcAt];
        payload.CopyTo(target[HeaderCrcAt..]);
        return target[..(HeaderCrcAt + payload.Length)];
    }

    private static void WriteNonce(Span<byte> nonce, ulong number)
    {
        nonce.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(nonce, number);
    }
}

/// <param name="PayloadBytes">The payload's size, without tag and padding.</param>
/// <param name="KnownDurable">How far the segment was synced when the record was written.</param>
/// <param name="Number">Counts from 1 in each segment, across all its openings.</param>
internal readonly record struct RecordHeader(RecordType Type, int PayloadBytes, long KnownDurable, ulong Number);

/// <summary>The kinds of records in a segment. The numbers are stored on disk.</summary>
internal enum RecordType : byte
{
    Unspecified = 0,

    /// <summary>A salt: the records after it are sealed under the key derived from it.</summary>
    Epoch = 1,

    Batch = 2,

    /// <summary>The segment is complete.</summary>
    Seal = 3,
}
