using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes.Promises;

/// <summary>The numbers are sent.</summary>
internal enum PromiseMessageKind : byte
{
    Request = 1,
    Promise = 2,
}

/// <summary>
/// A primary's request, or the promise that echoes it. The datagram has these fields in order, big-endian, and then
/// their HMAC-SHA256. The key tells who has sent it.
/// </summary>
/// <param name="Round">The primary counts its reports and its rounds of requests in one sequence.</param>
/// <param name="AskedAt">By the primary's clock.</param>
internal readonly record struct PromiseMessage(
    PromiseMessageKind Kind,
    VolumeId Volume,
    long Round,
    ClusterTime AskedAt
)
{
    private const int VolumeOffset = 1;
    private const int RoundOffset = VolumeOffset + 16;
    private const int TimeOffset = RoundOffset + sizeof(long);
    private const int MacOffset = TimeOffset + sizeof(long);
    private const int Bytes = MacOffset + HMACSHA256.HashSizeInBytes;

    /// <summary>Returns null if the length is wrong. The result counts only after <see cref="IsFrom"/>.</summary>
    public static PromiseMessage? Read(ReadOnlySpan<byte> datagram)
    {
        if (datagram.Length != Bytes)
        {
            return null;
        }

        return new PromiseMessage(
            (PromiseMessageKind)datagram[0],
            new VolumeId(BinaryPrimitives.ReadUInt128BigEndian(datagram[VolumeOffset..])),
            BinaryPrimitives.ReadInt64BigEndian(datagram[RoundOffset..]),
            new ClusterTime(BinaryPrimitives.ReadInt64BigEndian(datagram[TimeOffset..]))
        );
    }

    public bool IsFrom(VolumePeer peer, ReadOnlySpan<byte> datagram) =>
        CryptographicOperations.FixedTimeEquals(Sign(peer), datagram);

    public byte[] Sign(VolumePeer peer)
    {
        byte[] datagram = new byte[Bytes];
        datagram[0] = (byte)Kind;
        BinaryPrimitives.WriteUInt128BigEndian(datagram.AsSpan(VolumeOffset), Volume.Value);
        BinaryPrimitives.WriteInt64BigEndian(datagram.AsSpan(RoundOffset), Round);
        BinaryPrimitives.WriteInt64BigEndian(datagram.AsSpan(TimeOffset), AskedAt.Ticks);
        Span<byte> key = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(key, peer.Key);
        HMACSHA256.HashData(key, datagram.AsSpan(0, MacOffset), datagram.AsSpan(MacOffset));
        return datagram;
    }
}
