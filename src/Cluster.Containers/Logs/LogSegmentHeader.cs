using System.Buffers.Binary;

namespace Cluster.Containers.Logs;

/// <summary>
/// The header of a segment file: magic with format version (8 bytes), and the positions in stdout (8) and stderr (8) at
/// which the segment begins. The positions are thus known even when all older segments are gone.
/// </summary>
internal static class LogSegmentHeader
{
    public const int Bytes = 24;

    private static ReadOnlySpan<byte> Magic => "CLLOG\0\0\x01"u8;

    public static byte[] Encode(long stdoutPosition, long stderrPosition)
    {
        byte[] header = new byte[Bytes];
        Magic.CopyTo(header);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(8), stdoutPosition);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(16), stderrPosition);
        return header;
    }

    public static bool TryDecode(ReadOnlySpan<byte> header, out long stdoutPosition, out long stderrPosition)
    {
        (stdoutPosition, stderrPosition) = (0, 0);
        if (header.Length < Bytes || !header.StartsWith(Magic)) return false;
        stdoutPosition = BinaryPrimitives.ReadInt64LittleEndian(header[8..]);
        stderrPosition = BinaryPrimitives.ReadInt64LittleEndian(header[16..]);
        return stdoutPosition >= 0 && stderrPosition >= 0;
    }
}
