using System.Net;
using System.Net.Sockets;

namespace Cluster.UnitTests.Build;

/// <summary>Relays loopback connections to a port, counts the bytes that clients send, and can cut a connection.</summary>
internal sealed class CountingRelay : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int _targetPort;
    private readonly Task _accepting;
    private long _sentBytes;
    private long _cutAtBytes = long.MaxValue;

    public CountingRelay(int targetPort)
    {
        _targetPort = targetPort;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public string Address => _listener.LocalEndpoint.ToString()!;

    /// <summary>Returns the bytes that were sent since the last call.</summary>
    public long TakeSentBytes() => Interlocked.Exchange(ref _sentBytes, 0);

    public void CutOnceAt(long sentBytes) => Interlocked.Exchange(ref _cutAtBytes, sentBytes);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
            {
                connections.Add(RelayAsync(await _listener.AcceptTcpClientAsync(_stopping.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task RelayAsync(TcpClient accepted)
    {
        using TcpClient client = accepted;
        using TcpClient server = new() { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, _targetPort);
        NetworkStream clientStream = client.GetStream();
        NetworkStream serverStream = server.GetStream();

        // The end or failure of one direction closes both sockets.
        await Task.WhenAny(
            SendAsync(clientStream, serverStream),
            serverStream.CopyToAsync(clientStream, _stopping.Token)
        );
    }

    private async Task SendAsync(NetworkStream client, NetworkStream server)
    {
        byte[] buffer = new byte[64 << 10];
        while (await client.ReadAsync(buffer, _stopping.Token) is > 0 and var count)
        {
            if (Interlocked.Add(ref _sentBytes, count) >= Interlocked.Read(ref _cutAtBytes))
            {
                CutOnceAt(long.MaxValue);
                return;
            }

            await server.WriteAsync(buffer.AsMemory(0, count), _stopping.Token);
        }
    }
}
