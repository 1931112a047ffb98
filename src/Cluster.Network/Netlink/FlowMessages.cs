namespace Cluster.Network.Netlink;

/// <summary>Builds conntrack requests (linux/netfilter/nfnetlink_conntrack.h). Pure.</summary>
internal static class FlowMessages
{
    /// <summary>CTA_IP_*: the source and destination attributes, and the length of an address.</summary>
    private static readonly (ushort Source, ushort Target, int Bytes) Ipv4Addresses = (1, 2, 4), Ipv6Addresses = (3, 4, 16);

    /// <summary>The message type of each listed flow.</summary>
    public const NetlinkType Listed = (NetlinkType)0x100;

    /// <summary>The message type of the flow count.</summary>
    public const NetlinkType Counted = (NetlinkType)0x105; // IPCTNL_MSG_CT_GET_STATS

    private const NetlinkType Set = (NetlinkType)0x100, Get = (NetlinkType)0x101, Remove = (NetlinkType)0x102;
    private const int HeaderBytes = 4; // struct nfgenmsg
    private const ushort OriginalTuple = 1, ReplyTuple = 2, Status = 3, ProtocolInfo = 4, Zone = 18, Filter = 25, StatusMask = 26; // CTA_*
    private const ushort ReplyFlags = 2; // CTA_FILTER_REPLY_FLAGS
    private const int BySource = 1; // CTA_FILTER_F_CTA_IP_SRC
    private const ushort Entries = 1; // CTA_STATS_GLOBAL_ENTRIES
    private const ushort TcpInfo = 1, TcpState = 1, ClientFlags = 4, ServerFlags = 5; // CTA_PROTOINFO_TCP, CTA_PROTOINFO_TCP_*
    private const byte Established = 3, FinWait = 4, CloseWait = 5, LastAck = 6, TimeWait = 7; // TCP_CONNTRACK_*
    private const byte ClosedFirst = 4; // IP_CT_TCP_FLAG_CLOSE_INIT
    private const int SeenReply = 2, Confirmed = 8; // IPS_*
    private const ushort TupleAddresses = 1, TupleProtocol = 2, ProtocolNumber = 1, SourcePort = 2, DestinationPort = 3, Nested = 0x8000;

    public static byte[] Count(uint sequence) =>
        new NetlinkWriter(Counted, NetlinkFlags.Request | NetlinkFlags.Acknowledge, sequence).NetfilterHeader(NetlinkFamily.Any).Build();

    public static uint ParseCount(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadUInt32BigEndian(NetlinkReader.Attribute(payload, HeaderBytes, Entries));

    public static byte[] List(uint sequence) => Start(sequence).Build();

    public static byte[] ListIpv6(uint sequence) => Start(sequence, NetlinkFamily.Ipv6).Build();

    /// <summary>Lists the flows whose replies come from an IPv4 address. Kernels older than 5.8 ignore the filter.</summary>
    public static byte[] ListAnsweredBy(uint sequence, IPAddress server) => Start(sequence, NetlinkFamily.Ipv4)
        .Nest(ReplyTuple | Nested, tuple => tuple.Nest(
            TupleAddresses | Nested, addresses => addresses.Bytes(Ipv4Addresses.Source, server.GetAddressBytes())))
        .Nest(Filter | Nested, static filter => filter.Number(ReplyFlags, BySource))
        .Build();

    /// <summary>Kernels older than 5.16 ignore the filter and list all flows.</summary>
    public static byte[] ListUnanswered(uint sequence) =>
        Start(sequence).Number(Status, 0).Number(StatusMask, BinaryPrimitives.ReverseEndianness(SeenReply)).Build();

    /// <summary>
    /// Sets a flow's status to unanswered, and then its TCP state to "none", in which a SYN-ACK is invalid. If the flow
    /// has been answered, the kernel refuses the first step and changes nothing.
    /// </summary>
    public static byte[] CancelHandshake(uint sequence, FlowKey key) => About(key, Set, sequence)
        .Number(Status, BinaryPrimitives.ReverseEndianness(Confirmed))
        .Nest(ProtocolInfo | Nested, static info => info.Nest(TcpInfo | Nested, static tcp => tcp.Bytes(TcpState, [0])))
        .Build();

    public static byte[] Delete(uint sequence, FlowKey key) => About(key, Remove, sequence).Build();

    /// <summary>Spares a newer flow from the same client port to another destination, which <see cref="Delete"/> would take.</summary>
    public static byte[] DeleteByReply(uint sequence, FlowKey key) => About(key, Remove, sequence, ReplyTuple).Build();

    /// <summary>Returns null if the flow is neither IPv4 nor IPv6.</summary>
    public static Flow? Parse(ReadOnlySpan<byte> payload)
    {
        if (payload.Length < HeaderBytes || payload[0] is not (NetlinkFamily.Ipv4 or NetlinkFamily.Ipv6)) return null;
        (ushort source, ushort target, int addressBytes) = payload[0] == NetlinkFamily.Ipv4 ? Ipv4Addresses : Ipv6Addresses;
        ReadOnlySpan<byte> original = NetlinkReader.Attribute(payload, HeaderBytes, OriginalTuple),
            reply = NetlinkReader.Attribute(payload, HeaderBytes, ReplyTuple);
        ReadOnlySpan<byte> destination = NetlinkReader.Attribute(NetlinkReader.Attribute(original, 0, TupleAddresses), 0, target);
        ReadOnlySpan<byte> client = NetlinkReader.Attribute(NetlinkReader.Attribute(original, 0, TupleAddresses), 0, source);
        ReadOnlySpan<byte> answersFrom = NetlinkReader.Attribute(NetlinkReader.Attribute(reply, 0, TupleAddresses), 0, source);
        ReadOnlySpan<byte> transport = NetlinkReader.Attribute(original, 0, TupleProtocol);
        ReadOnlySpan<byte> protocol = NetlinkReader.Attribute(transport, 0, ProtocolNumber);
        ReadOnlySpan<byte> status = NetlinkReader.Attribute(payload, HeaderBytes, Status);
        if (client.Length != addressBytes || destination.Length != addressBytes || answersFrom.Length != addressBytes || protocol.Length != 1)
            return null;
        bool isAnswered = status.Length == 4 && (BinaryPrimitives.ReadInt32BigEndian(status) & SeenReply) != 0;
        FlowKey key = new(payload[0], original.ToArray(), reply.ToArray(), NetlinkReader.Attribute(payload, HeaderBytes, Zone).ToArray());
        ReadOnlySpan<byte> tcp = NetlinkReader.Attribute(NetlinkReader.Attribute(payload, HeaderBytes, ProtocolInfo), 0, TcpInfo);
        return new Flow(
            ProtocolOf(protocol[0]), new IPAddress(destination), PortOf(transport, DestinationPort),
            new IPAddress(answersFrom), PortOf(NetlinkReader.Attribute(reply, 0, TupleProtocol), SourcePort), isAnswered, key)
        {
            HasEnded = NetlinkReader.Attribute(tcp, 0, TcpState) is [TimeWait],
            Client = new IPEndPoint(new IPAddress(client), PortOf(transport, SourcePort)),
            AwaitsServer = IsOpenAt(tcp, ServerFlags),
            AwaitsClient = IsOpenAt(tcp, ClientFlags),
        };
    }

    private static bool IsOpenAt(ReadOnlySpan<byte> tcp, ushort end) => NetlinkReader.Attribute(tcp, 0, TcpState) switch
    {
        [Established] => true,

        // Conntrack takes a repeated FIN for that of the other end. After a real one, LastAck lasts only a round trip.
        [FinWait or CloseWait or LastAck] => NetlinkReader.Attribute(tcp, 0, end) is [var flags, ..] && (flags & ClosedFirst) == 0,
        _ => false,
    };

    private static int PortOf(ReadOnlySpan<byte> transport, ushort which)
    {
        ReadOnlySpan<byte> port = NetlinkReader.Attribute(transport, 0, which);
        return port.Length == 2 ? BinaryPrimitives.ReadUInt16BigEndian(port) : 0;
    }

    private static PortProtocol? ProtocolOf(byte number) => number switch
    {
        6 => PortProtocol.Tcp,
        17 => PortProtocol.Udp,
        132 => PortProtocol.Sctp,
        _ => null,
    };

    private static NetlinkWriter About(FlowKey key, NetlinkType request, uint sequence, ushort direction = OriginalTuple)
    {
        NetlinkWriter writer = new NetlinkWriter(request, NetlinkFlags.Request | NetlinkFlags.Acknowledge, sequence)
            .NetfilterHeader(key.Family)
            .Bytes((ushort)(direction | Nested), direction == ReplyTuple ? key.ReplyTuple : key.Tuple);
        return key.Zone.Length > 0 ? writer.Bytes(Zone, key.Zone) : writer;
    }

    private static NetlinkWriter Start(uint sequence, byte family = NetlinkFamily.Any) =>
        new NetlinkWriter(Get, NetlinkFlags.Request | NetlinkFlags.Dump, sequence).NetfilterHeader(family);
}
