using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>Reads every frame on the LAN, like somebody who sits beside.</summary>
internal sealed class LanCapture : IDisposable
{
    /// <summary>ETH_P_ALL in network order.</summary>
    private const ProtocolType Everything = (ProtocolType)0x0300;

    private readonly Socket _socket;
    private readonly IPAddress[] _clients;
    private readonly byte[] _marker = Encoding.UTF8.GetBytes(Marker);
    private volatile int _found;

    private LanCapture(Socket socket, IPAddress[] clients) => (_socket, _clients) = (socket, clients);

    /// <summary>What it looks for.</summary>
    public const string Marker = "nobody else shall read this";

    /// <summary>The number of frames with the marker in clear.</summary>
    public int Found => _found;

    /// <param name="lan">The namespace of the switch.</param>
    /// <param name="clients">Frames from and to these addresses do not count.</param>
    public static async Task<LanCapture> StartAsync(SafeFileHandle lan, params IPAddress[] clients)
    {
        Socket socket = await Sockets.InPlaceAsync(lan, () => new Socket(AddressFamily.Packet, SocketType.Raw, Everything));
        socket.ReceiveBufferSize = 8 << 20;
        LanCapture capture = new(socket, clients);
        _ = capture.ReadAsync(); // ends with the socket
        return capture;
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>Returns the source and destination of the outermost IP header.</summary>
    private static IPAddress[] EndsOf(byte[] frame)
    {
        const int ethernetBytes = 14;
        bool isIpv6 = frame[ethernetBytes] >> 4 == 6;
        int source = ethernetBytes + (isIpv6 ? 8 : 12), length = isIpv6 ? 16 : 4;
        return [new(frame.AsSpan(source, length)), new(frame.AsSpan(source + length, length))];
    }

    private async Task ReadAsync()
    {
        byte[] frame = new byte[64 * 1024];
        try
        {
            while (true)
            {
                int length = await _socket.ReceiveAsync(frame);
                if (frame.AsSpan(0, length).IndexOf(_marker) >= 0 && !EndsOf(frame).Intersect(_clients).Any()) _found++;
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It was to end.
        }
    }
}
