namespace Cluster.Network.Netlink;

/// <summary>Lists the sockets of one network namespace by sock_diag, as ss(8) does (linux/inet_diag.h).</summary>
internal sealed class DiagnosticsSocket() : NetlinkSocket(NetlinkProtocol.SocketDiagnostics)
{
    private const NetlinkType ByFamily = (NetlinkType)20; // SOCK_DIAG_BY_FAMILY
    private const byte Tcp = 6;

    public IReadOnlyList<SocketRow> ListTcp(byte family, IEnumerable<SocketState> states)
    {
        byte[] request = new NetlinkWriter(ByFamily, NetlinkFlags.Request | NetlinkFlags.Dump, NextSequence())
            .DiagnosticsHeader(family, Tcp, states.Aggregate(0, static (mask, state) => mask | 1 << (int)state), TcpCounters.Wanted).Build();
        return List("list sockets", request, ByFamily, Parse);
    }

    /// <summary>struct inet_diag_msg: family, state, timer, retransmissions, both ports, the local address, and more.</summary>
    private static SocketRow Parse(ReadOnlySpan<byte> payload) => new(
        SocketRow.AddressOf(payload.Slice(8, payload[0] == NetlinkFamily.Ipv4 ? 4 : 16)), BinaryPrimitives.ReadUInt16BigEndian(payload[4..]),
        (SocketState)payload[1], payload[3]) { Counters = TcpCounters.Parse(payload) };
}
