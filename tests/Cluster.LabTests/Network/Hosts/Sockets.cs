using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>
/// Programs that serve and ask, each a socket in some network namespace. An answer is "NAME ADDRESS": who serves, and whom it sees.
/// </summary>
internal static class Sockets
{
    /// <summary>TCP tries again after 1, 3, 7, 15 and 31 s: who waits for a slow machine may need them all.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Answers each connection and datagram until it is disposed.</summary>
    /// <param name="at">Tells IPv4 from IPv6, which needs a server of its own.</param>
    public static async Task<IDisposable> ServeAsync(SafeFileHandle place, SocketType type, int port, string name, IPAddress? at = null)
    {
        Socket socket = await OpenAsync(place, type, at);
        socket.Bind(new IPEndPoint(at ?? IPAddress.Any, port));
        if (type != SocketType.Dgram) socket.Listen();
        _ = type == SocketType.Dgram ? ReceiveAsync(socket, name) : AcceptAsync(socket, name); // ends with the socket
        return type == SocketType.Stream ? new Listener(socket) : socket;
    }

    /// <summary>Whether it is refused, or nobody answers within a second.</summary>
    public static async Task<bool> IsClosedAsync(SafeFileHandle place, SocketType type, IPAddress address, int port)
    {
        try
        {
            (_, Socket socket) = await VisitAsync(place, type, address, port, timeout: TimeSpan.FromSeconds(1));
            socket.Dispose();
            return false;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return true;
        }
    }

    public static async Task<string> AskAsync(SafeFileHandle place, SocketType type, IPAddress address, int port)
    {
        (string answer, Socket socket) = await VisitAsync(place, type, address, port);
        socket.Dispose();
        return answer;
    }

    /// <summary>Asks, and stays.</summary>
    /// <param name="ownPort">0: any.</param>
    public static async Task<(string Answer, Socket Socket)> VisitAsync(
        SafeFileHandle place, SocketType type, IPAddress address, int port, int ownPort = 0, TimeSpan? timeout = null)
    {
        Socket socket = await OpenAsync(place, type, address);
        using CancellationTokenSource ending = new(timeout ?? Timeout, TimeProvider.System);
        if (ownPort != 0)
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.Bind(new IPEndPoint(AnyOf(address), ownPort));
        }

        await socket.ConnectAsync(new IPEndPoint(address, port), ending.Token);
        if (type == SocketType.Dgram) await socket.SendAsync("?"u8.ToArray(), ending.Token);
        byte[] buffer = new byte[200];
        return (Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, ending.Token)), socket);
    }

    /// <summary>Sends as many bytes as it gets back, and gives their number.</summary>
    public static async Task<int> ExchangeAsync(SafeFileHandle place, IPAddress address, int port, int bytes)
    {
        using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
        (_, Socket socket) = await VisitAsync(place, SocketType.Stream, address, port);
        using (socket)
        {
            await socket.SendAsync(new byte[bytes], timeout.Token);
            socket.Shutdown(SocketShutdown.Send);
            byte[] buffer = new byte[64 * 1024];
            int count = 0, more;
            while ((more = await socket.ReceiveAsync(buffer, timeout.Token)) > 0) count += more;
            return count;
        }
    }

    public static async Task<string> ReceiveAsync(Socket socket)
    {
        using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
        byte[] buffer = new byte[200];
        return Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, timeout.Token));
    }

    /// <summary>Over a socket that is there already.</summary>
    public static async Task<string> AskAgainAsync(Socket socket)
    {
        using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
        byte[] buffer = new byte[200];
        while (true)
        {
            await socket.SendAsync("?"u8.ToArray(), timeout.Token);
            using CancellationTokenSource answer = new(TimeSpan.FromSeconds(1), TimeProvider.System);
            try
            {
                return Encoding.UTF8.GetString(buffer, 0, await socket.ReceiveAsync(buffer, answer.Token));
            }
            catch (OperationCanceledException)
            {
                timeout.Token.ThrowIfCancellationRequested(); // datagrams may be lost
            }
        }
    }

    /// <param name="address">Tells IPv4, which is meant by null, from IPv6.</param>
    public static Task<Socket> OpenAsync(SafeFileHandle place, SocketType type, IPAddress? address = null) =>
        InPlaceAsync(place, () => type == Associations.Type ? Associations.Open() : new Socket(
            address?.AddressFamily ?? AddressFamily.InterNetwork, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp));

    /// <summary>A socket belongs to the namespace of the thread that makes it, wherever it is used.</summary>
    public static Task<T> InPlaceAsync<T>(SafeFileHandle place, Func<T> open)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Thread thread = new(() =>
        {
            try
            {
                Cluster.Network.Interop.EnterNetworkNamespace(place);
                done.SetResult(open());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        })
        { IsBackground = true };
        thread.Start();
        return done.Task;
    }

    private static async Task AcceptAsync(Socket socket, string name)
    {
        try
        {
            while (true)
            {
                Socket connection = await socket.AcceptAsync();
                _ = AnswerAsync(connection, name); // ends with the connection
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It was to end.
        }
    }

    /// <summary>Then gives back as many bytes as come. The asker closes first, so that no port here has to rest.</summary>
    private static async Task AnswerAsync(Socket connection, string name)
    {
        using (connection)
        {
            try
            {
                await connection.SendAsync(Answer(name, connection.RemoteEndPoint));
                byte[] buffer = new byte[64 * 1024];
                int count = 0, more;
                while ((more = await connection.ReceiveAsync(buffer)) > 0) count += more;
                for (; count > 0; count -= more) more = await connection.SendAsync(buffer.AsMemory(0, Math.Min(count, buffer.Length)));
            }
            catch (SocketException)
            {
                // The asker is gone.
            }
        }
    }

    private static IPAddress AnyOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;

    private static Task ReceiveAsync(Socket socket, string name) => AnswerAsync(socket, (_, asker) => Answer(name, asker));

    /// <summary>Answers datagrams until the socket is disposed.</summary>
    public static async Task AnswerAsync(Socket socket, Func<byte[], IPEndPoint, byte[]> answer)
    {
        byte[] buffer = new byte[512];
        EndPoint anybody = new IPEndPoint(AnyOf(((IPEndPoint)socket.LocalEndPoint!).Address), 0);
        try
        {
            while (true)
            {
                SocketReceiveFromResult received = await socket.ReceiveFromAsync(buffer, anybody);
                await socket.SendToAsync(answer(buffer[..received.ReceivedBytes], (IPEndPoint)received.RemoteEndPoint), received.RemoteEndPoint);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It was to end.
        }
    }

    private static byte[] Answer(string name, EndPoint? asker) => Encoding.UTF8.GetBytes($"{name} {((IPEndPoint)asker!).Address}");
}
