using Cluster.Agent.Paths;
using Cluster.Model.Addresses;

namespace Cluster.Network.Paths;

/// <summary>
/// A <see cref="PathMessage"/> as an ICMP packet (RFC 792). A probe is an echo request, which the peer's kernel sends
/// back. A report is an echo reply with another identifier. Numbers are big-endian. Pure.
/// </summary>
internal static class PathPacket
{
    public const int MaxLength = ushort.MaxValue;

    private const int IpHeaderLength = 20;
    private const int IpSourceAt = 12;
    private const byte EchoReply = 0;
    private const byte EchoRequest = 8;
    private const ushort ProbeIdentifier = 1;
    private const ushort ReportIdentifier = 2;

    private const int ChecksumAt = 2;
    private const int IdentifierAt = 4;
    private const int FullSizeAt = 6;
    private const int TokenAt = 8;
    private const int TickAt = 16;
    private const int DigestAt = 24;
    private const int TasksAt = 32;

    /// <summary>Returns the part of the buffer that holds the packet, without an IP header.</summary>
    public static ReadOnlySpan<byte> Write(PathMessage message, Span<byte> buffer)
    {
        bool isReport = message.Kind == PathMessageKind.Report;
        int length = isReport
            ? TasksAt + (sizeof(uint) * message.Tasks.Count)
            : Math.Max(TasksAt, message.FullSize - IpHeaderLength);
        Span<byte> packet = buffer[..length];
        packet.Clear();
        packet[0] = message.Kind == PathMessageKind.Probe ? EchoRequest : EchoReply;
        BinaryPrimitives.WriteUInt16BigEndian(packet[IdentifierAt..], isReport ? ReportIdentifier : ProbeIdentifier);
        BinaryPrimitives.WriteUInt16BigEndian(packet[FullSizeAt..], (ushort)message.FullSize);
        BinaryPrimitives.WriteUInt64BigEndian(packet[TokenAt..], message.Token);
        BinaryPrimitives.WriteInt64BigEndian(packet[TickAt..], message.Tick);
        BinaryPrimitives.WriteUInt64BigEndian(packet[DigestAt..], message.Digest);
        for (int i = 0; i < message.Tasks.Count; i++)
            BinaryPrimitives.WriteUInt32BigEndian(packet[(TasksAt + (sizeof(uint) * i))..], message.Tasks[i]);
        BinaryPrimitives.WriteUInt16BigEndian(packet[ChecksumAt..], InternetChecksum.Of(packet));
        return packet;
    }

    /// <summary>Reads a packet with its IP header. Returns null for any other packet, and for a damaged one.</summary>
    public static (NetworkAddress Sender, PathMessage Message)? Read(ReadOnlySpan<byte> ip)
    {
        if (ip.Length < IpHeaderLength + TasksAt)
            return null;
        ReadOnlySpan<byte> packet = ip[IpHeaderLength..];
        PathMessageKind? kind = (packet[0], BinaryPrimitives.ReadUInt16BigEndian(packet[IdentifierAt..])) switch
        {
            (EchoRequest, ProbeIdentifier) => PathMessageKind.Probe,
            (EchoReply, ProbeIdentifier) => PathMessageKind.Echo,
            (EchoReply, ReportIdentifier) => PathMessageKind.Report,
            _ => null,
        };
        if (kind is null || InternetChecksum.Of(packet) != 0)
            return null;

        PathMessage message = new(
            kind.Value,
            BinaryPrimitives.ReadUInt64BigEndian(packet[TokenAt..]),
            BinaryPrimitives.ReadInt64BigEndian(packet[TickAt..]),
            BinaryPrimitives.ReadUInt64BigEndian(packet[DigestAt..]),
            BinaryPrimitives.ReadUInt16BigEndian(packet[FullSizeAt..])
        );
        if (kind == PathMessageKind.Report)
            message = message with { Tasks = [.. ReadTags(packet[TasksAt..])] };
        return (NetworkAddress.FromV4(BinaryPrimitives.ReadUInt32BigEndian(ip[IpSourceAt..])), message);
    }

    private static uint[] ReadTags(ReadOnlySpan<byte> bytes)
    {
        uint[] tags = new uint[bytes.Length / sizeof(uint)];
        for (int i = 0; i < tags.Length; i++)
            tags[i] = BinaryPrimitives.ReadUInt32BigEndian(bytes[(sizeof(uint) * i)..]);
        return tags;
    }
}
