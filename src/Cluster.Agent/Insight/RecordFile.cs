using System.Buffers.Binary;
using Cluster.Model.Hashing;
using Google.Protobuf;

namespace Cluster.Agent.Insight;

/// <summary>
/// A file of appended messages whose loss does no harm, so it is never synced. It begins with a magic number and a
/// version; each record has its length and a checksum before it. A reader stops at the first damaged record, and reads
/// nothing from a file of another version.
/// </summary>
internal static class RecordFile
{
    private const int FrameBytes = 8;

    private static ReadOnlySpan<byte> Header => "CLINSGHT\x01\0\0\0"u8;

    /// <summary>Drops the message if the file would grow beyond the limit.</summary>
    public static void Append(string path, IMessage message, int limit)
    {
        using FileStream file = new(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        int start = file.Length == 0 ? Header.Length : 0;
        byte[] bytes = new byte[start + FrameBytes + message.CalculateSize()];
        if (file.Length + bytes.Length > limit) return;
        Span<byte> body = bytes.AsSpan(start + FrameBytes);
        Header[..start].CopyTo(bytes);
        message.WriteTo(body);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(start), body.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(start + 4), Crc32C.Append(uint.MaxValue, body));
        file.Write(bytes);
    }

    /// <summary>A missing file has no records.</summary>
    public static IEnumerable<T> Read<T>(string path, MessageParser<T> parser) where T : IMessage<T>
    {
        using FileStream? file = Open(path);
        if (file is null || !HasHeader(file)) yield break;
        while (Next(file) is { } body) yield return parser.ParseFrom(body);
    }

    /// <summary>Cuts off what a crash or a full disk left incomplete, which would hide all later records.</summary>
    public static void Mend(string path)
    {
        long whole = 0;
        using (FileStream? file = Open(path))
        {
            if (file is null) return;
            if (HasHeader(file))
            {
                do whole = file.Position;
                while (Next(file) is not null);
            }

            if (whole == file.Length) return;
        }

        using FileStream damaged = new(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        damaged.SetLength(whole);
    }

    private static FileStream? Open(string path)
    {
        try
        {
            return File.Exists(path) ? new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite) : null;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private static bool HasHeader(FileStream file)
    {
        Span<byte> header = stackalloc byte[Header.Length];
        return file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) == header.Length
            && header.SequenceEqual(Header);
    }

    private static byte[]? Next(FileStream file)
    {
        Span<byte> frame = stackalloc byte[FrameBytes];
        if (file.ReadAtLeast(frame, FrameBytes, throwOnEndOfStream: false) < FrameBytes) return null;
        int length = BinaryPrimitives.ReadInt32LittleEndian(frame);
        if (length <= 0 || length > file.Length - file.Position) return null;
        byte[] body = new byte[length];
        file.ReadExactly(body);
        return BinaryPrimitives.ReadUInt32LittleEndian(frame[4..]) == Crc32C.Append(uint.MaxValue, body) ? body : null;
    }
}
