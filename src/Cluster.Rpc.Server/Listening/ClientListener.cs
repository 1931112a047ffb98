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
/// HTTPS for people. Any certificate, and none, gets through the handshake, so that who is refused hears why: each connection has a guest, who is
/// among its items by type, and is disposed of with it. Until the cluster has let them in, and the server says so, guests are strangers.
/// </summary>
/// <param name="address">Where it listens.</param>
/// <param name="protocols">That clients may choose of.</param>
/// <param name="certify">What to show to a client that has reached this address of the machine; null: it is sent away.</param>
/// <param name="receive">Told where they are and which certificate the handshake has proved to be theirs, whatever it is worth; null: none.</param>
/// <param name="patience">For the handshake, and until they are let in.</param>
/// <param name="clock">Measures it.</param>
public sealed class GuestListener<TGuest>(
    IPEndPoint address, HttpProtocols protocols, Func<IPAddress, CancellationToken, Task<SslStreamCertificateContext?>> certify,
    Func<IPEndPoint, X509Certificate2?, TGuest> receive, (TimeSpan Handshake, TimeSpan Admission) patience, TimeProvider clock)
    where TGuest : class, IDisposable
{
    /// <summary>Clients open a few each. Whoever comes may have sent a long address before anybody knows who it is.</summary>
    private const int MaxConnections = 300, MaxStrangers = 200;

    private const int KeepAliveSeconds = 30;

    /// <param name="kestrel">Serves.</param>
    /// <param name="count">Makes the listener tell of each connection; null: nobody wants to know.</param>
    public void AddTo(KestrelServerOptions kestrel, Action<ListenOptions>? count = null)
    {
        kestrel.Limits.MaxConcurrentConnections = MaxConnections;
        kestrel.Listen(address, listener =>
        {
            listener.Protocols = protocols;
            count?.Invoke(listener);
            new StrangerGate(MaxStrangers, patience.Admission, clock).AddTo(listener);
            listener.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = AcceptAsync, HandshakeTimeout = patience.Handshake });
            listener.Use(next => async connection =>
            {
                // Logs and events may be silent for long: the kernel finds out when the other machine is gone.
                if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket) KeepAlive(socket);
                using TGuest guest = receive(
                    (IPEndPoint)connection.RemoteEndPoint!, connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate);
                connection.Items[typeof(TGuest)] = guest;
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
            CertificateChainPolicy = HandshakeChainPolicy.Create(),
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
