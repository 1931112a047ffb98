using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Cluster.Testing.Connections;

/// <summary>Answers requests with JSON over TLS, one after the other, each on a connection of its own.</summary>
public sealed class HttpsServer : IDisposable
{
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;

    /// <param name="place">Where it listens; port 0 is any that is free.</param>
    /// <param name="certificate">Its own, with the key.</param>
    /// <param name="answer">Gives the status and the document for a request's head and body.</param>
    public HttpsServer(IPEndPoint place, X509Certificate2 certificate, Func<string, string, (int Status, string Body)> answer)
    {
        _listener = new TcpListener(place);
        _listener.Start();
        _running = Task.Run(() => RunAsync(certificate, answer, _stopping.Token));
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose()
    {
        _stopping.Cancel();
        _listener.Dispose();
        GC.KeepAlive(_running);
    }

    private async Task RunAsync(X509Certificate2 certificate, Func<string, string, (int Status, string Body)> answer, CancellationToken ct)
    {
        while (true)
        {
            try
            {
                using TcpClient client = await _listener.AcceptTcpClientAsync(ct);
                await using SslStream stream = new(client.GetStream());
                await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = certificate }, ct);
                string head = await ReadHeadAsync(stream, ct);
                (int status, string body) = answer(head, await ReadBodyAsync(stream, head, ct));
                byte[] bytes = Encoding.UTF8.GetBytes(body);
                string challenge = status == 401 ? "WWW-Authenticate: Basic realm=\"test\"\r\n" : "";
                await stream.WriteAsync(
                    Encoding.ASCII.GetBytes(
                        $"HTTP/1.1 {status} Said\r\n{challenge}Content-Type: application/json\r\n"
                        + $"Content-Length: {bytes.Length}\r\nConnection: close\r\n\r\n"),
                    ct);
                await stream.WriteAsync(bytes, ct);
            }
            catch (Exception e) when (e is IOException or AuthenticationException)
            {
                // That client has gone.
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or SocketException)
            {
                return;
            }
        }
    }

    private static async Task<string> ReadHeadAsync(SslStream stream, CancellationToken ct)
    {
        StringBuilder head = new();
        byte[] one = new byte[1];
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await stream.ReadExactlyAsync(one, ct); // or the client does not trust this server, and has gone
            head.Append((char)one[0]);
        }

        return head.ToString();
    }

    private static async Task<string> ReadBodyAsync(SslStream stream, string head, CancellationToken ct)
    {
        const string Length = "Content-Length:";
        string? length = head.Split("\r\n").SingleOrDefault(line => line.StartsWith(Length, StringComparison.OrdinalIgnoreCase))?[Length.Length..];
        byte[] body = new byte[int.Parse(length ?? "0", CultureInfo.InvariantCulture)];
        await stream.ReadExactlyAsync(body, ct);
        return Encoding.UTF8.GetString(body);
    }
}
