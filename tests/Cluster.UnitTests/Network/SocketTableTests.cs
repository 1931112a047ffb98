using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Networking;
using Cluster.Model.States;
using Cluster.Network;
using Cluster.Network.Forwarding;
using Cluster.Network.Netlink;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class SocketTableTests
{
    [Fact]
    public void Reads_the_tables_in_proc()
    {
        string[] tcp =
        [
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode",
            "   0: 0100007F:1FA3 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1327480 1 000000004f41aa6a 100 0 0 10 0",
            "   1: 00000000:0016 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1327479 1 00000000ad9812f4 100 0 0 10 0",
            "   2: C801A8C0:1FA3 0100007F:8D02 04 00000000:00000000 03:00001770 0000000B     0        0 0 3 000000002326b43c",
        ];
        Assert.Equal(
            [
                new(IPAddress.Loopback, 8099, SocketState.Listening, 0), new(IPAddress.Any, 22, SocketState.Listening, 0),
                new(IPAddress.Parse("192.168.1.200"), 8099, SocketState.FinWait1, 11),
            ],
            SocketRow.Parse(tcp));
        string[] udp6 =
        [
            "  sl  local_address                         remote_address                        st tx_queue",
            "  1: 00000000000000000000000000000000:0035 00000000000000000000000000000000:0000 07 x",
            "  2: 0000000000000000FFFF00000100007F:0036 00000000000000000000000000000000:0000 07 x",
            "  3: 00000000000000000000000001000000:0037 00000000000000000000000000000000:0000 07 x",
            "  4: 0000000000000000FFFF00000100007F:0038 0000000000000000FFFF00000100007F:0035 01 x",
        ];
        Assert.Equal(
            [
                new(IPAddress.IPv6Any, 53, SocketState.Closed, 0), new(IPAddress.Loopback, 54, SocketState.Closed, 0),
                new(IPAddress.IPv6Loopback, 55, SocketState.Closed, 0), new(IPAddress.Loopback, 56, SocketState.Established, 0),
            ],
            SocketRow.Parse(udp6));
    }

    [Fact]
    public void Lists_a_listener_and_its_connection_by_their_states()
    {
        using Socket server = new(SocketType.Stream, ProtocolType.Tcp), client = new(SocketType.Stream, ProtocolType.Tcp);
        int port = Bind(server);
        server.Listen();
        client.Connect(IPAddress.Loopback, port);
        using Socket accepted = server.Accept();
        using DiagnosticsSocket diagnostics = new();
        byte family = server.AddressFamily == AddressFamily.InterNetworkV6 ? NetlinkFamily.Ipv6 : NetlinkFamily.Ipv4;
        foreach (SocketState state in (SocketState[])[SocketState.Listening, SocketState.Established])
        {
            SocketRow expected = new(IPAddress.Loopback, port, state, 0);
            IReadOnlyList<SocketRow> listed = diagnostics.ListTcp(family, [state]);
            Assert.Contains(expected, listed.Select(socket => socket with { Counters = null }));
            Assert.All(listed, socket => Assert.Equal(state, socket.State));
            Assert.Contains(expected, SocketTable.Tcp(state).Select(socket => socket with { Counters = null }));
        }
    }

    [Fact]
    public void Reads_the_progress_of_a_connection()
    {
        using Socket server = new(SocketType.Stream, ProtocolType.Tcp), client = new(SocketType.Stream, ProtocolType.Tcp);
        int port = Bind(server);
        server.Listen();
        client.Connect(IPAddress.Loopback, port);
        using Socket accepted = server.Accept();
        accepted.Send(new byte[7]);
        client.Receive(new byte[7]);
        client.Send(new byte[5]); // also acknowledges the 7 bytes
        accepted.Receive(new byte[1]);

        ClientConnection unread = Read();
        accepted.Receive(new byte[4]);

        Assert.Equal((5, 7, true), (unread.ReceivedBytes, unread.SentBytes, unread.HasBacklog));
        Assert.Equal((unread.Id, false), (Read().Id, Read().HasBacklog));
        Assert.True(unread.SinceReceived <= unread.SinceSent);

        ClientConnection Read() =>
            SocketTable.Tcp(SocketState.Established).Single(socket => socket.Port == port && socket.Address.Equals(IPAddress.Loopback)).Counters!;
    }

    [Fact]
    public void Takes_only_an_unconnected_udp_socket_for_a_listener()
    {
        using Socket server = new(SocketType.Dgram, ProtocolType.Udp), client = new(SocketType.Dgram, ProtocolType.Udp);
        int port = Bind(server), clientPort = Bind(client);
        client.Connect(IPAddress.Loopback, port);
        Listener[] listeners = [.. Listener.ReadAll()];
        Assert.Contains(new Listener(PortProtocol.Udp, IPAddress.Loopback, port), listeners);
        Assert.DoesNotContain(new Listener(PortProtocol.Udp, IPAddress.Loopback, clientPort), listeners);
    }

    private static int Bind(Socket socket)
    {
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
