using Cluster.Agent.Networking;

namespace Cluster.Network.Netlink;

/// <summary>Reads the progress of a connection from struct inet_diag_msg and its struct tcp_info.</summary>
internal static class TcpCounters
{
    /// <summary>The bit that asks for the attribute.</summary>
    public const byte Wanted = 1 << (InfoAttribute - 1);

    private const ushort InfoAttribute = 2; // INET_DIAG_INFO

    // Offsets in inet_diag_msg.
    private const int Cookie = 44;
    private const int ReceiveQueue = 56;
    private const int SendQueue = 60;
    private const int MessageBytes = 72;

    // Offsets in tcp_info.
    private const int LastDataSent = 44;
    private const int LastDataReceived = 52;
    private const int BytesAcknowledged = 120;
    private const int BytesReceived = 128;

    public static ClientConnection Parse(ReadOnlySpan<byte> message)
    {
        ulong id = BinaryPrimitives.ReadUInt64LittleEndian(message[Cookie..]);
        ReadOnlySpan<byte> info = NetlinkReader.Attribute(message, MessageBytes, InfoAttribute);
        if (info.Length < BytesReceived + sizeof(long))
        {
            // The handshake is not complete.
            return new(id, ReceivedBytes: 0, SentBytes: 0, TimeSpan.Zero, TimeSpan.Zero) { HasBacklog = true };
        }

        return new(
            id,
            BinaryPrimitives.ReadInt64LittleEndian(info[BytesReceived..]),
            BinaryPrimitives.ReadInt64LittleEndian(info[BytesAcknowledged..]),
            TimeSpan.FromMilliseconds(NumberAt(info, LastDataReceived)),
            TimeSpan.FromMilliseconds(NumberAt(info, LastDataSent))
        )
        {
            HasBacklog = NumberAt(message, ReceiveQueue) > 0 || NumberAt(message, SendQueue) > 0,
        };
    }

    private static uint NumberAt(ReadOnlySpan<byte> bytes, int offset) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes[offset..]);
}
