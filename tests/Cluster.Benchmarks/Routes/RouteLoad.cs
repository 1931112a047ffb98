using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;

namespace Cluster.Benchmarks.Routes;

/// <summary>
/// Clients that send the next request as soon as the last one is answered. They parse as little as they can.
/// </summary>
internal static class RouteLoad
{
    /// <summary>Ends the body, and is in no header.</summary>
    private const char LastByte = '~';

    private static readonly byte[] Request =
        Encoding.ASCII.GetBytes(
            $"GET /items?page=1 HTTP/1.1\r\nHost: {RouteBenchmark.Host}\r\nAccept: */*\r\nAccept-Encoding: identity\r\n\r\n");

    public static byte[] BodyOf(int bytes) => Encoding.ASCII.GetBytes(new string('x', bytes - 1) + LastByte);

    /// <summary>Returns the times of all requests in milliseconds, sorted.</summary>
    public static async Task<double[]> RunAsync(int port, bool isSecure, int connections, TimeSpan length)
    {
        Stream[] streams =
            await Task.WhenAll(Enumerable.Range(0, connections).Select(_ => ConnectAsync(port, isSecure)));
        long began = TimeProvider.System.GetTimestamp();
        return [.. (await Task.WhenAll(streams.Select(stream => AskAsync(stream, began, length))))
            .SelectMany(static times => times).Order()];
    }

    /// <summary>Waits until a proxy has started and knows its route.</summary>
    public static async Task WaitAsync(int port)
    {
        for (int attempt = 0; ; attempt++)
        {
            try
            {
                await RunAsync(port, isSecure: false, 1, TimeSpan.FromMilliseconds(100));
                return;
            }
            catch (Exception e) when (e is SocketException or IOException && attempt < 200)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
            }
        }
    }

    private static async Task<Stream> ConnectAsync(int port, bool isSecure)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port);
        NetworkStream plain = new(socket, ownsSocket: true);
        if (!isSecure) return plain;
        SslStream tls = new(plain, false, static (_, _, _, _) => true);
        await tls.AuthenticateAsClientAsync(
            RouteBenchmark.Host, null, SslProtocols.Tls13, checkCertificateRevocation: false);
        return tls;
    }

    private static async Task<List<double>> AskAsync(Stream stream, long began, TimeSpan length)
    {
        await using Stream owned = stream;
        List<double> times = new(8192);
        byte[] buffer = new byte[128 << 10];
        for (long sent; TimeProvider.System.GetElapsedTime(began, sent = TimeProvider.System.GetTimestamp()) < length;)
        {
            await stream.WriteAsync(Request);
            for (int filled = 0; filled == 0 || buffer[filled - 1] != LastByte;)
            {
                int read = await stream.ReadAsync(buffer.AsMemory(filled));
                if (read == 0 || !buffer.AsSpan().StartsWith("HTTP/1.1 200"u8))
                    throw new IOException($"the proxy answers: {Encoding.ASCII.GetString(buffer, 0, filled + read)}");
                filled += read;
            }

            times.Add(TimeProvider.System.GetElapsedTime(sent).TotalMilliseconds);
        }

        return times;
    }
}
