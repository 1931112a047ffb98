using System.Net.Security;
using System.Net.Sockets;

namespace Cluster.Proxy.Routing;

/// <summary>Connects to a server outside the cluster.</summary>
internal static class ExternalConnection
{
    /// <summary>A URL that leads back to its own route would otherwise take all sockets of the node.</summary>
    private const int MaxConnections = 4096;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A connection that is always in use would never notice a changed DNS record.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    public static void Limit(SocketsHttpHandler handler)
    {
        handler.MaxConnectionsPerServer = MaxConnections;
        handler.PooledConnectionLifetime = Lifetime;
    }

    /// <summary>Does the TLS handshake too, for the server's name. The handler would use the request's Host header.</summary>
    public static async Task<Stream> OpenAsync(
        SocketsHttpConnectionContext context,
        bool skipsVerification,
        TimeProvider time,
        CancellationToken ct
    )
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using CancellationTokenSource timeout = new(ConnectTimeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, either.Token);
            NetworkStream plain = new(socket, ownsSocket: true);
            HttpRequestMessage request = context.InitialRequestMessage;
            if (request.RequestUri!.Scheme != Uri.UriSchemeHttps)
            {
                return plain;
            }

            SslClientAuthenticationOptions options = new()
            {
                TargetHost = request.RequestUri.IdnHost,
                ApplicationProtocols =
                [
                    request.Version.Major == 2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11,
                ],
                RemoteCertificateValidationCallback = (_, _, _, errors) =>
                    skipsVerification || errors == SslPolicyErrors.None,
            };
            SslStream secure = new(plain);
            await secure.AuthenticateAsClientAsync(options, either.Token);
            return secure;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
