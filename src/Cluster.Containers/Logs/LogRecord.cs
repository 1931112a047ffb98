using System.Buffers.Binary;
using Cluster.Model.Hashing;

namespace Cluster.Containers.Logs;

/// <summary>
/// The stored form of one line, or of a part of a long one: data length (4 bytes), checksum of everything after it (4),
/// time in ticks (8), position in the container's output after this line (8), stream (1; the highest bit is set if the
/// line continues in the next record), data. Little-endian. Storing the position in the record makes line and position
/// one write, so a line is neither lost nor duplicated if the agent crashes. An empty record that continues marks the
/// next one as output without a line feed; a release that does not know the mark reads the two as one line.
/// </summary>
internal static class LogRecord
{
    public const int HeaderBytes = 25;
    public const int MaxLineBytes = 16 * 1024;

    private const byte GoesOn = 0x80;
    private const int ChecksumAt = 4, TimeAt = 8, PositionAt = 16, StreamAt = 24;

    public static int SizeOf(int dataLength) => HeaderBytes + dataLength;

    public static void Write(
        Span<byte> target, DateTimeOffset at, ContainerStream stream, long position, ReadOnlySpan<byte> data, bool goesOn = false)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target, data.Length);
        BinaryPrimitives.WriteInt64LittleEndian(target[TimeAt..], at.UtcTicks);
        BinaryPrimitives.WriteInt64LittleEndian(target[PositionAt..], position);
        target[StreamAt] = (byte)((byte)stream | (goesOn ? GoesOn : 0));
        data.CopyTo(target[HeaderBytes..]);
        BinaryPrimitives.WriteUInt32LittleEndian(target[ChecksumAt..], Crc32C.Of(target[TimeAt..(HeaderBytes + data.Length)]));
    }

    /// <summary>These read a header without verifying the checksum, for a search that skips most records.</summary>
    public static int PeekDataLength(ReadOnlySpan<byte> header) => BinaryPrimitives.ReadInt32LittleEndian(header);

    public static long PeekTicks(ReadOnlySpan<byte> header) => BinaryPrimitives.ReadInt64LittleEndian(header[TimeAt..]);

    public static bool PeekGoesOn(ReadOnlySpan<byte> header) => (header[StreamAt] & GoesOn) != 0;

    /// <summary>Returns false if the source does not begin with a complete, intact record.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out LogRecordHeader entry)
    {
        entry = default;
        if (source.Length < HeaderBytes) return false;
        int length = BinaryPrimitives.ReadInt32LittleEndian(source);
        if (length is < 0 or > MaxLineBytes || source.Length < HeaderBytes + length) return false;
        if (BinaryPrimitives.ReadUInt32LittleEndian(source[ChecksumAt..]) != Crc32C.Of(source[TimeAt..(HeaderBytes + length)])) return false;
        long ticks = BinaryPrimitives.ReadInt64LittleEndian(source[TimeAt..]);
        byte stream = (byte)(source[StreamAt] & ~GoesOn);
        if (ticks < 0 || ticks > DateTimeOffset.MaxValue.Ticks || stream > (byte)ContainerStream.Stderr) return false;
        entry = new LogRecordHeader(
            new DateTimeOffset(ticks, TimeSpan.Zero),
            (ContainerStream)stream,
            BinaryPrimitives.ReadInt64LittleEndian(source[PositionAt..]),
            length,
            stream != source[StreamAt]);
        return true;
    }
}

/// <summary>The fields of a log record other than its data.</summary>
internal readonly record struct LogRecordHeader(DateTimeOffset At, ContainerStream Stream, long Position, int DataLength, bool GoesOn)
{
    public int RecordBytes => LogRecord.SizeOf(DataLength);

    /// <summary>The record only says that the next one of its stream has no line feed.</summary>
    public bool IsMark => GoesOn && DataLength == 0;
}
