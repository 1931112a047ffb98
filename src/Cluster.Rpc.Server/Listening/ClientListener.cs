using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// An HTTPS listener for users. The handshake accepts any certificate or none, so that a rejected client can be told
/// why. Each connection has a client object, which is stored in its items by type and disposed with it. A connection
/// counts as unauthenticated until the server reports that the cluster has admitted its client.
/// </summary>
/// <param name="address">The listen address.</param>
/// <param name="protocols">The protocols that clients may choose from.</param>
/// <param name="certify">Returns the certificate for a client that reached this local address, or null to reject the
/// client.</param>
/// <param name="receive">Creates the client object from the remote address and the certificate that the handshake
/// proved, which is not validated and is null if there is none.</param>
/// <param name="timeout">The timeouts for the handshake and for admission.</param>
/// <param name="clock">Measures the timeouts.</param>
public sealed class ClientListener<TClient>(
    IPEndPoint address, HttpProtocols protocols, Func<IPAddress, CancellationToken, Task<SslStreamCertificateContext?>> certify,
    Func<IPEndPoint, X509Certificate2?, TClient> receive, (TimeSpan Handshake, TimeSpan Admission) timeout, TimeProvider clock)
    where TClient : class, IDisposable
{
    /// <summary>Each client opens a few connections. Any client may send a long URL before it is identified.</summary>
    private const int MaxConnections = 300, MaxUnauthenticated = 200;

    private const int KeepAliveSeconds = 30;

    /// <param name="kestrel">The server.</param>
    /// <param name="count">Configures the listener to report each connection, or null if that is not needed.</param>
    public void AddTo(KestrelServerOptions kestrel, Action<ListenOptions>? count = null)
    {
        kestrel.Limits.MaxConcurrentConnections = MaxConnections;
        kestrel.Listen(address, listener =>
        {
            listener.Protocols = protocols;
            count?.Invoke(listener);
            new UnauthenticatedLimit(MaxUnauthenticated, timeout.Admission, clock).AddTo(listener);
            listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = AcceptAsync, HandshakeTimeout = timeout.Handshake });
            listener.Use(next => async connection =>
            {
                // Log and event streams may be idle for long, so TCP keep-alive detects when the other machine is gone.
                if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket) KeepAlive(socket);
                using TClient client = receive(
                    (IPEndPoint)connection.RemoteEndPoint!, connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate);
                connection.Items[typeof(TClient)] = client;
                await next(connection);
            });
        });
    }

    private async ValueTask<SslServerAuthenticationOptions> AcceptAsync(TlsHandshakeCallbackContext context)
    {
        context.AllowDelayedClientCertificateNegotation = false;
        IPAddress reached = ((IPEndPoint)context.Connection.LocalEndPoint!).Address;
        if (reached.IsIPv4MappedToIPv6) reached = reached.MapToIPv4();
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = await certify(reached, context.CancellationToken)
                ?? throw new AuthenticationException("nobody is served now"),
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            AllowTlsResume = false, // a resumed session would show no certificate
            ClientCertificateRequired = true, // asks for it
            CertificateChainPolicy = HandshakeChainPolicy.Create(roots: []),
            RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        };
    }

    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
    }
}
