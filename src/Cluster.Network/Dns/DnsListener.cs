using System.Net.Sockets;

namespace Cluster.Network.Dns;

/// <summary>
/// Receives DNS queries on a UDP and a TCP socket, and sends the responses. The sockets may belong to another network
/// namespace; queries are resolved in the namespace in which <see cref="RunAsync"/> is called.
/// </summary>
internal sealed class DnsListener : IDisposable
{
    /// <summary>The name server address that containers use.</summary>
    public static readonly IPAddress Address = IPAddress.Parse("127.0.0.11");

    /// <summary>The port that the rules redirect to this listener.</summary>
    public const int Port = 53;

    /// <summary>
    /// The maximum number of concurrent TCP connections. Each uses one of the name server's file descriptors.
    /// </summary>
    public const int MaxConnections = 32;

    private const int MaxQueryBytes = 4096, TcpBacklog = 16;
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(10), AfterFailure = TimeSpan.FromSeconds(1);
    private static readonly IPEndPoint Anybody = new(IPAddress.Any, 0);

    private readonly Socket _udp;
    private readonly Socket _tcp;
    private readonly CancellationTokenSource _receiving = new();
    private readonly byte[] _query = new byte[MaxQueryBytes];
    private int _connections;

    /// <summary>
    /// Listens on free ports in the calling thread's namespace, which leaves port 53 to the programs there.
    /// </summary>
    public DnsListener()
    {
        _udp = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        _tcp = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _udp.Bind(new IPEndPoint(Address, 0));
        MakeRoomForBursts();
        _tcp.Bind(new IPEndPoint(Address, 0));
        _tcp.Listen(TcpBacklog);
    }

    /// <summary>Takes ownership of sockets that a listener in another process opened.</summary>
    public DnsListener(SafeSocketHandle udp, SafeSocketHandle tcp)
    {
        _udp = new Socket(udp);

        // Accepted sockets inherit this setting, and a NetworkStream needs it. It does not affect the other process.
        _tcp = new Socket(tcp) { Blocking = true };
    }

    /// <param name="query">The query as received.</param>
    /// <param name="overTcp">Whether the query came over TCP, where the response may have any length.</param>
    /// <returns>The response, or null to send none.</returns>
    public delegate Task<byte[]?> AnswerAsync(ReadOnlyMemory<byte> query, bool overTcp, CancellationToken ct);

    public int UdpPort => ((IPEndPoint)_udp.LocalEndPoint!).Port;

    public int TcpPort => ((IPEndPoint)_tcp.LocalEndPoint!).Port;

    public SafeSocketHandle UdpHandle => _udp.SafeHandle;

    public SafeSocketHandle TcpHandle => _tcp.SafeHandle;

    /// <summary>Runs until it is cancelled or disposed, or stops receiving.</summary>
    public async Task RunAsync(AnswerAsync answer, TimeProvider timeProvider, CancellationToken ct)
    {
        await using CancellationTokenRegistration stopping = ct.Register(StopReceiving);
        await Task.WhenAll(
            RepeatAsync(() => TakeDatagramAsync(answer, ct), timeProvider, ct),
            RepeatAsync(() => TakeConnectionAsync(answer, timeProvider, ct), timeProvider, ct));
    }

    /// <summary>Leaves further queries and connections in the sockets. Those already received are still answered.</summary>
    public void StopReceiving() => _receiving.Cancel();

    public void Dispose()
    {
        _udp.Dispose();
        _tcp.Dispose();
    }

    /// <summary>
    /// The usual buffer drops all but about 250 queries that arrive together. Only root may go beyond
    /// <c>net.core.rmem_max</c>. The kernel uses the memory only while queries wait.
    /// </summary>
    private void MakeRoomForBursts()
    {
        const int socketLevel = 1, forceReceiveBuffer = 33, bytes = 1 << 20; // SOL_SOCKET, SO_RCVBUFFORCE
        try
        {
            _udp.SetRawSocketOption(socketLevel, forceReceiveBuffer, BitConverter.GetBytes(bytes));
        }
        catch (SocketException)
        {
            _udp.ReceiveBufferSize = bytes;
        }
    }

    private static async Task RepeatAsync(Func<Task> take, TimeProvider timeProvider, CancellationToken ct)
    {
        try
        {
            while (true)
            {
                try
                {
                    await take();
                }
                catch (SocketException)
                {
                    await Task.Delay(AfterFailure, timeProvider, ct); // such as too many open files
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The listener was asked to stop.
        }
    }

    private async Task TakeDatagramAsync(AnswerAsync answer, CancellationToken ct)
    {
        SocketReceiveFromResult received = await _udp.ReceiveFromAsync(_query, SocketFlags.None, Anybody, _receiving.Token);
        // handles all of its failures
        _ = AnswerDatagramAsync(answer, _query.AsSpan(0, received.ReceivedBytes).ToArray(), received.RemoteEndPoint, ct);
    }

    private async Task AnswerDatagramAsync(AnswerAsync answer, byte[] query, EndPoint asker, CancellationToken ct)
    {
        try
        {
            if (await answer(query, false, ct) is { } message) await _udp.SendToAsync(message, SocketFlags.None, asker, ct);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client will retry, or is gone.
        }
    }

    private async Task TakeConnectionAsync(AnswerAsync answer, TimeProvider timeProvider, CancellationToken ct)
    {
        Socket connection = await _tcp.AcceptAsync(_receiving.Token);
        if (Interlocked.Increment(ref _connections) > MaxConnections)
        {
            Interlocked.Decrement(ref _connections);
            connection.Dispose();
            return;
        }

        _ = AnswerConnectionAsync(answer, connection, timeProvider, ct); // deals with every failure itself
    }

    private async Task AnswerConnectionAsync(AnswerAsync answer, Socket connection, TimeProvider timeProvider, CancellationToken ct)
    {
        try
        {
            using NetworkStream stream = new(connection, ownsSocket: true);
            using CancellationTokenSource idle = new(Idle, timeProvider);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(idle.Token, ct);
            while (await DnsForwarder.ReadAsync(stream, either.Token) is { } query && await answer(query, true, either.Token) is { } message)
            {
                await DnsForwarder.WriteAsync(stream, message, either.Token);
                idle.CancelAfter(Idle);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // The client is gone.
        }
        finally
        {
            Interlocked.Decrement(ref _connections);
        }
    }
}
