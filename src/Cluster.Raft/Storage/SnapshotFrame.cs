using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Raft.Members;

namespace Cluster.Raft.Storage;

/// <summary>
/// A sealed frame of a snapshot: length, last-frame flag, bytes, tag. The frame's number is the nonce, which fixes its
/// position.
/// </summary>
internal static class SnapshotFrame
{
    public const int ContentBytes = 1 << 20;
    public const int HeaderBytes = 8;
    public const int OverheadBytes = HeaderBytes + Record.TagBytes;
    public const int FullBytes = ContentBytes + OverheadBytes;

    public static void Write(Span<byte> frame, ReadOnlySpan<byte> content, ulong number, bool isLast, AesGcm key)
    {
        WriteHeader(frame, content.Length, isLast);
        Span<byte> nonce = stackalloc byte[Record.NonceBytes];
        WriteNonce(nonce, number);
        var tag = frame.Slice(HeaderBytes + content.Length, Record.TagBytes);
        key.Encrypt(nonce, content, frame.Slice(HeaderBytes, content.Length), tag, frame[..HeaderBytes]);
    }

    /// <returns>Whether the frame is intact.</returns>
    public static bool TryRead(ReadOnlySpan<byte> frame, Span<byte> content, ulong number, bool isLast, AesGcm key)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        WriteHeader(header, content.Length, isLast);
        if (!header.SequenceEqual(frame[..HeaderBytes])) return false;
        Span<byte> nonce = stackalloc byte[Record.NonceBytes];
        WriteNonce(nonce, number);
        try
        {
            key.Decrypt(nonce, frame.Slice(HeaderBytes, content.Length), frame.Slice(HeaderBytes + content.Length, Record.TagBytes), content, header);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    private static void WriteHeader(Span<byte> header, int length, bool isLast)
    {
        header[..HeaderBytes].Clear();
        BinaryPrimitives.WriteInt32LittleEndian(header, length);
        header[4] = isLast ? (byte)1 : (byte)0;
    }

    private static void WriteNonce(Span<byte> nonce, ulong number)
    {
        nonce.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(nonce, number);
    }
}

/// <summary>Encodes the metadata in the first frame of a snapshot file.</summary>
internal static class SnapshotMetadataCodec
{
    public static byte[] Encode(SnapshotMetadata snapshot)
    {
        var buffer = new ArrayBufferWriter<byte>();
        buffer.WritePosition(snapshot.Position);
        MembershipCodec.Write(buffer, snapshot.Membership);
        return buffer.WrittenSpan.ToArray();
    }

    public static SnapshotMetadata Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var snapshot = new SnapshotMetadata(reader.ReadPosition(), MembershipCodec.Read(ref reader));
        reader.ExpectEnd();
        return snapshot;
    }
}
