using System.Net;
using System.Net.Sockets;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Network;
using Cluster.Network.Netlink;
using Cluster.Network.Rules;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>A task that accepts connections too slowly is drained.</summary>
[Trait("Suite", "hosts")]
public sealed class AcceptQueueTests
{
    private const int LateClientPort = 20_000;

    /// <summary>TCP_SYNCNT, which sets how often the kernel repeats its part of a handshake.</summary>
    private const int RetriesOption = 7;

    /// <summary>By default the kernel gives up after a minute, which a busy machine may need for the test.</summary>
    private const int Retries = 20;

    private static readonly IPEndPoint Server = new(IPAddress.Parse("192.0.2.1"), 80);

    [Fact]
    public async Task A_client_that_waits_for_room_in_the_queue_counts_as_connected()
    {
        using NamespaceThread task = await TestHost.StartThreadAsync("overloaded task");
        await task.RunAsync(static async () =>
        {
            using Socket listener = ListenWithRoomForTwo();
            Nftables.Apply(
                $$"""
                table ip loss {
                    chain loss {
                        type filter hook input priority raw
                        tcp sport {{LateClientPort}} tcp flags ack / syn,ack drop
                    }
                }

                """
            );
            using Socket late = await ConnectAsync(LateClientPort);
            await CountReachesAsync(0, "a handshake that no client completes counts as abandoned");

            using Socket first = await ConnectAsync();
            using Socket second = await ConnectAsync();
            await CountReachesAsync(2, "both connections in the queue count");
            Nftables.Apply("delete table ip loss\n");
            await late.SendAsync("request"u8.ToArray());
            await CountReachesAsync(3, "the client that found the queue full counts");

            (await listener.AcceptAsync()).Dispose();
            (await listener.AcceptAsync()).Dispose();
            using Socket accepted = await listener.AcceptAsync().WaitAsync(Eventually.Patience);
            Assert.Equal("request", await Sockets.ReceiveAsync(accepted));
        });
    }

    private static Socket ListenWithRoomForTwo()
    {
        using RouteSocket routes = new();
        routes.AddAddress(routes.GetLink("lo"), Server.Address, prefixLength: 32);
        Socket listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.SetRawSocketOption((int)SocketOptionLevel.Tcp, RetriesOption, BitConverter.GetBytes(Retries));
        listener.Bind(Server);
        listener.Listen(backlog: 1);
        return listener;
    }

    private static async Task<Socket> ConnectAsync(int ownPort = 0)
    {
        Socket client = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.Bind(new IPEndPoint(Server.Address, ownPort));
        await client.ConnectAsync(Server);
        return client;
    }

    private static Task CountReachesAsync(int expected, string meaning) =>
        Eventually.HoldsAsync(
            meaning,
            Eventually.Patience,
            _ =>
                Task.FromResult(
                    OpenConnections.List().Count is var count && count != expected ? $"it is {count}" : null
                ),
            CancellationToken.None
        );
}
