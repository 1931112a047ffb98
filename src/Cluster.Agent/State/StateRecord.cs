using System.Buffers.Binary;
using Cluster.Model.Hashing;

namespace Cluster.Agent.State;

/// <summary>Kinds of records in the agent's state file. Numbers are never reused.</summary>
internal enum StateRecordKind : byte
{
    Header = 1,
    Position = 2,

    /// <summary>
    /// Used only in <see cref="FormerStateFormat"/>, like <see cref="FormerTask"/> and <see cref="FormerRemoval"/>.
    /// </summary>
    FormerTemplate = 3,
    FormerTask = 4,
    Status = 5,
    FormerRemoval = 6,
    Item = 7,
    Removal = 8,

    /// <summary>Written only from feature level 4 on, because nodes make no promises before.</summary>
    Promise = 9,
}

/// <summary>
/// The frame of a record: length of kind and payload (4 bytes), CRC-32C of these without its last inversion (4 bytes), kind (1 byte), payload;
/// little-endian.
/// </summary>
internal static class StateRecord
{
    public const int FrameBytes = 8;

    /// <summary>
    /// The maximum size of kind plus payload: far more than the largest item, far less than a corrupt length could
    /// claim.
    /// </summary>
    public const int LongestBody = 16 << 20;

    public static void Write(Stream to, StateRecordKind kind, ReadOnlySpan<byte> payload)
    {
        Span<byte> head = stackalloc byte[FrameBytes + 1];
        head[FrameBytes] = (byte)kind;
        BinaryPrimitives.WriteInt32LittleEndian(head, payload.Length + 1);
        BinaryPrimitives.WriteUInt32LittleEndian(head[4..], Crc32C.Append(Crc32C.Append(uint.MaxValue, head[FrameBytes..]), payload));
        to.Write(head);
        to.Write(payload);
    }

    /// <summary>
    /// Reads the first record. Returns false if there is no complete record; <paramref name="claimed"/> is then the
    /// length that it claims.
    /// </summary>
    public static bool TryRead(ReadOnlyMemory<byte> from, out StateRecordKind kind, out ReadOnlyMemory<byte> payload, out long claimed)
    {
        (kind, payload, claimed) = (default, default, FrameBytes);
        if (from.Length < FrameBytes) return false;
        int length = BinaryPrimitives.ReadInt32LittleEndian(from.Span);
        claimed = (long)FrameBytes + length;
        if (length is < 1 or > LongestBody || claimed > from.Length) return false;
        ReadOnlyMemory<byte> body = from.Slice(FrameBytes, length);
        if (BinaryPrimitives.ReadUInt32LittleEndian(from.Span[4..]) != Crc32C.Append(uint.MaxValue, body.Span)) return false;
        (kind, payload) = ((StateRecordKind)body.Span[0], body[1..]);
        return true;
    }
}
