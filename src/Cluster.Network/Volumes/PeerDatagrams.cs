using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Cluster.Agent.Volumes.Promises;
using Cluster.Network.Doctor;

namespace Cluster.Network.Volumes;

/// <summary>
/// Carries datagrams between nodes as probe packets of a fixed run. So they share a port with VXLAN or WireGuard, and
/// need neither a firewall rule of their own nor an overlay network.
/// </summary>
public sealed class PeerDatagrams : IPeerDatagrams
{
    private const int MaxPacketBytes = 256;

    private static readonly ulong Run = BinaryPrimitives.ReadUInt64BigEndian("PROMISE1"u8);

    public void Send(PeerDatagram datagram)
    {
        if (!datagram.To.Address.IsV4)
        {
            return;
        }

        byte[] packet = [.. ProbePayload.Create(Run, id: 0, packetBytes: 0), .. datagram.Payload];
        try
        {
            using Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            socket.Blocking = false;
            socket.SendTo(packet, new IPEndPoint(datagram.To.Address.ToIPAddress(), datagram.To.UdpPort));
        }
        catch (SocketException)
        {
            // A datagram that this host's firewall or route refuses is lost like any other.
        }
    }

    public async IAsyncEnumerable<byte[]> ReceiveAsync([EnumeratorCancellation] CancellationToken ct)
    {
        using ProbeListener listener = new(Run, MaxPacketBytes);
        while (true)
        {
            yield return await listener.ReadContentAsync(ct);
        }
    }
}
