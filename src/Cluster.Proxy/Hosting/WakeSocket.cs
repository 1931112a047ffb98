using System.Net.Sockets;

namespace Cluster.Proxy.Hosting;

/// <summary>
/// Lets the proxy tell clusterd at once that a request waits, with one datagram. A lost datagram only delays the news
/// until clusterd next reads the counters.
/// </summary>
internal sealed class WakeSocket : IAsyncDisposable
{
    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
    private readonly Task _listening;

    /// <summary>Listens, in clusterd.</summary>
    public WakeSocket(string directory, Action heard)
    {
        try
        {
            File.Delete(PathIn(directory));
            _socket.Bind(new UnixDomainSocketEndPoint(PathIn(directory)));
            _listening = ListenAsync(heard);
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            _listening = Task.CompletedTask;
        }
    }

    /// <summary>Sends, in the proxy. It never blocks.</summary>
    public static void Send(string directory)
    {
        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Blocking = false;
            socket.SendTo([1], new UnixDomainSocketEndPoint(PathIn(directory)));
        }
        catch (SocketException)
        {
            // clusterd is away, or has unread datagrams.
        }
    }

    public async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        await _listening;
    }

    private static string PathIn(string directory) => Path.Combine(directory, "wake");

    private async Task ListenAsync(Action heard)
    {
        byte[] buffer = new byte[1];
        try
        {
            while (await _socket.ReceiveAsync(buffer.AsMemory(), CancellationToken.None) > 0) heard();
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The socket was closed.
        }
    }
}
