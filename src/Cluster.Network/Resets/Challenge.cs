using System.Net.Sockets;

namespace Cluster.Network.Resets;

/// <summary>
/// Makes the survivor of a connection send a packet, even if it is idle. TCP answers a SYN on an open connection with
/// an ACK, whatever its sequence number (RFC 5961, 4.2). The challenge is a SYN-ACK, because Linux's connection
/// tracking lets that pass on the way to a client, and no listener takes it for a new connection.
/// </summary>
internal static class Challenge
{
    private const byte Tcp = 6;
    private const byte HopLimit = 64;
    private const byte TcpHeaderBytes = 20;
    private const byte SynAndAck = 0x12;

    // Offsets in the TCP header.
    private const int DestinationPort = 2;
    private const int HeaderWords = 12;
    private const int Flags = 13;
    private const int Checksum = 16;

    private const int SocketLevel = 1; // SOL_SOCKET
    private const int ForceSendBuffer = 32; // SO_SNDBUFFORCE

    /// <summary>Packets for clients that have vanished stay in the buffer for seconds, and must not fill it.</summary>
    private const int SendBufferBytes = 64 << 20;

    /// <summary>Sends from the calling thread's network namespace, without blocking.</summary>
    public static void Send(IEnumerable<Connection> connections)
    {
        foreach (
            IGrouping<AddressFamily, Connection> family in connections.GroupBy(static one => one.Peer.AddressFamily)
        )
        {
            using Socket socket = new(family.Key, SocketType.Raw, ProtocolType.Raw) { Blocking = false };
            Attempt(() =>
                socket.SetRawSocketOption(SocketLevel, ForceSendBuffer, BitConverter.GetBytes(SendBufferBytes))
            );
            foreach (Connection connection in family)
                Attempt(() => socket.SendTo(PacketOf(connection), new IPEndPoint(connection.Survivor.Address, 0)));
        }
    }

    private static void Attempt(Action call)
    {
        try
        {
            call();
        }
        catch (SocketException)
        {
            // Neither a user namespace, which limits the buffer, nor a client without a route may hinder the others.
        }
    }

    private static byte[] PacketOf(Connection connection)
    {
        byte[] addresses =
        [
            .. connection.Peer.Address.GetAddressBytes(),
            .. connection.Survivor.Address.GetAddressBytes(),
        ];
        Span<byte> segment = stackalloc byte[TcpHeaderBytes];
        BinaryPrimitives.WriteUInt16BigEndian(segment, (ushort)connection.Peer.Port);
        BinaryPrimitives.WriteUInt16BigEndian(segment[DestinationPort..], (ushort)connection.Survivor.Port);
        segment[HeaderWords] = (TcpHeaderBytes / 4) << 4;
        segment[Flags] = SynAndAck;
        ushort checksum = InternetChecksum.Of([.. addresses, 0, Tcp, 0, TcpHeaderBytes, .. segment]);
        BinaryPrimitives.WriteUInt16BigEndian(segment[Checksum..], checksum);

        // The kernel fills in the length, id and checksum of an IPv4 header.
        return connection.Peer.AddressFamily == AddressFamily.InterNetwork
            ? [0x45, 0, 0, 0, 0, 0, 0, 0, HopLimit, Tcp, 0, 0, .. addresses, .. segment]
            : [0x60, 0, 0, 0, 0, TcpHeaderBytes, Tcp, HopLimit, .. addresses, .. segment];
    }
}
