using System.Net.Sockets;

namespace Cluster.Rpc;

/// <summary>What the kernel has counted on one TCP connection.</summary>
/// <param name="IsClosed">Whether the connection has ended, so that the counters stay as they are.</param>
/// <param name="BytesAcknowledged">The bytes that the peer has confirmed.</param>
/// <param name="BytesReceived">The bytes that have arrived, whether or not they have been read.</param>
public readonly record struct TcpCounters(bool IsClosed, long BytesAcknowledged, long BytesReceived)
{
    // TCP_INFO, the offsets of tcpi_bytes_acked and tcpi_bytes_received (linux/tcp.h), and the state TCP_CLOSE.
    private const int TcpInfo = 11;
    private const int BytesAcknowledgedAt = 120;
    private const int BytesReceivedAt = 128;
    private const byte ClosedState = 7;

    /// <returns>Null if the socket is disposed or no TCP socket, or the system is not Linux.</returns>
    public static TcpCounters? Of(Socket socket)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        Span<byte> info = stackalloc byte[BytesReceivedAt + sizeof(long)];
        try
        {
            socket.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, info);
        }
        catch (Exception e) when (e is ObjectDisposedException or SocketException)
        {
            return null;
        }

        return new TcpCounters(
            IsClosed: info[0] == ClosedState,
            BitConverter.ToInt64(info[BytesAcknowledgedAt..]),
            BitConverter.ToInt64(info[BytesReceivedAt..])
        );
    }
}
