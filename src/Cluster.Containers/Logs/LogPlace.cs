using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs;

/// <summary>
/// A position between two stored lines: a segment and an offset in it. The forwarding position is kept in a file.
/// </summary>
internal readonly record struct LogPlace(long Segment, long Offset)
{
    private const int Bytes = 16;

    public static LogPlace Read(LogDirectory directory)
    {
        byte[] stored = File.Exists(directory.Sent) ? File.ReadAllBytes(directory.Sent) : [];
        return stored.Length < Bytes ? default
            : new LogPlace(BinaryPrimitives.ReadInt64LittleEndian(stored), BinaryPrimitives.ReadInt64LittleEndian(stored.AsSpan(8)));
    }

    /// <summary>
    /// Overwrites the same number of bytes in place: a truncated file would briefly indicate that nothing was sent.
    /// </summary>
    public void Write(LogDirectory directory)
    {
        byte[] stored = new byte[Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(stored, Segment);
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(8), Offset);
        using SafeFileHandle file = File.OpenHandle(directory.Sent, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, stored, 0);
    }
}
