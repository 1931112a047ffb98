using System.Net.Sockets;

namespace Cluster.Network.Encryption;

/// <summary>
/// Sends and answers <see cref="TunnelProbe"/>s. A probe takes the way of the traffic: through WireGuard to the VXLAN
/// port, past the firewalls of both hosts. <see cref="EncryptionRules"/> keeps all other packets from its socket.
/// Thread-safe.
/// </summary>
internal sealed class TunnelProbes : IDisposable
{
    /// <summary>IPPROTO_IP.</summary>
    private const int IpLevel = 0;

    /// <summary>IP_UNICAST_IF: the device for outgoing packets, as an index in network byte order.</summary>
    private const int OutgoingDevice = 50;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Lock _sending = new();
    private readonly int _tunnelPort;
    private readonly Action<TunnelPath> _heard;
    private readonly Task _receiving;
    private volatile IReadOnlyDictionary<TunnelPath, Target> _targets = new Dictionary<TunnelPath, Target>();

    /// <summary>Opens the socket in the calling thread's network namespace.</summary>
    /// <param name="tunnelPort">The port for overlay traffic.</param>
    /// <param name="heard">Called on any thread for each probe that arrives.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public TunnelProbes(int tunnelPort, Action<TunnelPath> heard)
    {
        _tunnelPort = tunnelPort;
        _heard = heard;
        int port = Overlay.Underlay.EncryptedPort(tunnelPort);
        try
        {
            _socket.Blocking = false;
            _socket.Bind(new IPEndPoint(IPAddress.Any, port));
        }
        catch (SocketException e)
        {
            _socket.Dispose();
            throw new IOException($"listen on port {port}/udp: {e.Message}", e);
        }

        _receiving = Task.Run(ReceiveAsync);
    }

    /// <summary>Whether the socket has failed, so that it must be opened again.</summary>
    public bool HasEnded => _receiving.IsCompleted;

    /// <summary>Sets the paths on which probes are accepted, and asks on some of them.</summary>
    public void Ask(IReadOnlyDictionary<TunnelPath, Target> targets, IEnumerable<TunnelPath> asked)
    {
        _targets = targets;
        foreach (TunnelPath path in asked)
            Send(path, targets[path], isAnswer: false);
    }

    public void Dispose() => _socket.Dispose();

    private async Task ReceiveAsync()
    {
        // One byte more, so that a longer datagram does not pass for a probe.
        byte[] buffer = new byte[TunnelProbe.Length + 1];
        IPEndPoint anybody = new(IPAddress.Any, 0);
        try
        {
            while (true)
            {
                SocketReceiveFromResult received = await _socket.ReceiveFromAsync(buffer, anybody);
                if (TunnelProbe.Parse(buffer.AsSpan(0, received.ReceivedBytes)) is { } probe)
                    Take(probe, ((IPEndPoint)received.RemoteEndPoint).Address);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket was closed; see HasEnded.
        }
    }

    private void Take(TunnelProbe probe, IPAddress sender)
    {
        TunnelPath path = new(probe.Receiver, probe.Sender);
        if (!_targets.TryGetValue(path, out Target? target) || !target.Node.Equals(sender))
            return;
        _heard(path);
        if (!probe.IsAnswer)
            Send(path, target, isAnswer: true);
    }

    private void Send(TunnelPath path, Target target, bool isAnswer)
    {
        byte[] device = BitConverter.GetBytes(IPAddress.HostToNetworkOrder(target.Device));
        IPEndPoint destination = new(TrafficAddress.Of(target.Node, path.Peer), _tunnelPort);
        try
        {
            lock (_sending)
            {
                _socket.SetRawSocketOption(IpLevel, OutgoingDevice, device);
                _socket.SendTo(new TunnelProbe(path.Own, path.Peer, isAnswer).ToBytes(), destination);
            }
        }
        catch (SocketException)
        {
            // A firewall has refused it, or the device is gone. The path stays silent, and is reported.
        }
    }

    /// <param name="Device">The index of the device that has this node's key.</param>
    /// <param name="Node">The other node's address.</param>
    internal sealed record Target(int Device, IPAddress Node);
}
