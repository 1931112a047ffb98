using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Cluster.Agent.Networking;
using Cluster.Model.Ids;
using Cluster.Network.Dns;
using Cluster.Network.NameServer;
using Xunit;
using Kernel = Cluster.Network.Interop;

namespace Cluster.UnitTests.Network;

public sealed class NameServerConnectionTests
{
    [Fact]
    public void The_structures_have_the_sizes_of_the_C_library()
    {
        Assert.Equal(56, Unsafe.SizeOf<Kernel.MessageHeader>());
        Assert.Equal(24, Unsafe.SizeOf<Kernel.DescriptorPair>());
        Assert.Equal(16, Unsafe.SizeOf<Kernel.MessagePart>());
    }

    [Fact]
    public void Names_survive_their_encoding_also_without_a_node()
    {
        NetworkTable sample = NetworkTables.Sample();
        NetworkTable table = new(sample.Networks, sample.Services, [sample.Tasks[0] with { NodeId = default }]);

        Assert.Equal(table, NameServerUpdate.DecodeNames(NameServerUpdate.EncodeNames(table)));
    }

    [Fact]
    public void An_update_holds_only_what_has_changed()
    {
        using DnsListener first = new();
        using DnsListener second = new();
        NameServerState before = StateOf(Served(1, first), Served(2, first), Served(3, first));
        NameServerState after = StateOf(Served(1, first), Served(2, second)) with { LocalNames = NetworkTable.Empty };

        NameServerUpdate update = after.Since(before);

        Assert.Null(update.ClusterNames);
        Assert.NotNull(update.LocalNames);
        Assert.Equal(new TaskId(3), Assert.Single(update.Removed));
        Assert.Equal(Served(2, second), Assert.Single(update.Added));
    }

    /// <summary>So many tasks do not fit into the connection's buffer at once.</summary>
    [Fact]
    public async Task The_receiver_gets_the_sockets_with_the_queries_that_wait_in_them()
    {
        using DnsListener listener = new();
        using UdpClient client = new();
        await client.SendAsync("?"u8.ToArray(), new IPEndPoint(DnsListener.Address, listener.UdpPort));
        NameServerState state = StateOf([.. Enumerable.Range(1, 300).Select(number => Served(number, listener))]);

        NameServerUpdate received = await PassAsync(state.Since(NameServerState.Empty));

        Assert.Equal(state.Tasks.Count, received.Added.Count);
        Assert.All(received.Added, task => Assert.Equal(state.Tasks[task.Id], task with { Listener = listener }));
        Assert.Null(received.LocalNames);
        using CancellationTokenSource ending = new();
        Task running = received.Added[0].Listener.RunAsync(Echo, TimeProvider.System, ending.Token);
        Assert.Equal("?"u8.ToArray(), (await client.ReceiveAsync()).Buffer);
        await ending.CancelAsync();
        await running;
        foreach (ServedTask task in received.Added)
        {
            task.Listener.Dispose();
        }

        static Task<byte[]?> Echo(ReadOnlyMemory<byte> query, bool overTcp, CancellationToken ct) =>
            Task.FromResult<byte[]?>(query.ToArray());
    }

    private static async Task<NameServerUpdate> PassAsync(NameServerUpdate update)
    {
        UnixDomainSocketEndPoint address = new($"\0cluster-name-server-test-{Environment.ProcessId}");
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(address);
        listener.Listen();
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(address);
        using NameServerConnection sender = new(socket, TimeProvider.System);
        using NameServerConnection receiver = new(await listener.AcceptAsync(), TimeProvider.System);
        Task sending = sender.SendUpdateAsync(update, CancellationToken.None);
        NameServerUpdate received = await receiver.ReceiveUpdateAsync(CancellationToken.None);
        await sending;
        return received;
    }

    private static NameServerState StateOf(params ServedTask[] tasks) =>
        NameServerState.Of(
            new NameServerUpdate { ClusterNames = NameServerUpdate.EncodeNames(NetworkTables.Sample()), Added = tasks }
        );

    private static ServedTask Served(int number, DnsListener listener) =>
        new(new TaskId((UInt128)number), [NetworkTables.App], [IPAddress.Loopback], true, "net:[1]", listener);
}
