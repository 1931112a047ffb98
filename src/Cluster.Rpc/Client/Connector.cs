using System.Collections.Immutable;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Cluster.Rpc.Client;

/// <summary>
/// Opens one connection. It does TLS itself, because the HTTP handler keeps one set of TLS options for its lifetime,
/// whereas certificate, intermediates and roots must be fetched again for each connection.
/// </summary>
internal sealed class Connector(RpcAddress address, RpcClientTls? tls)
{
    private ImmutableList<Socket> _sockets = [];

    /// <inheritdoc cref="RpcChannel.BytesReceived"/>
    public long? BytesReceived => address.UnixPath is null && OperatingSystem.IsLinux() ? _sockets.Sum(BytesReceivedBy) : null;

    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Stream transport = await OpenAsync(cancellationToken);
        if (tls is null) return transport;
        var secured = new SslStream(transport, leaveInnerStreamOpen: false);
        try
        {
            await secured.AuthenticateAsClientAsync(CreateTlsOptions(tls), cancellationToken);
            if (secured.NegotiatedApplicationProtocol != SslApplicationProtocol.Http2)
                throw new AuthenticationException($"The server at {address} does not offer HTTP/2: it is not a gRPC server.");
            return secured;
        }
        catch
        {
            await secured.DisposeAsync();
            throw;
        }
    }

    private async ValueTask<Stream> OpenAsync(CancellationToken cancellationToken)
    {
        Socket socket = address.UnixPath is null
            ? new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }
            : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            EndPoint endPoint =
                address.UnixPath is null ? new DnsEndPoint(address.Host, address.Port) : new UnixDomainSocketEndPoint(address.UnixPath);
            await socket.ConnectAsync(endPoint, cancellationToken);
            ImmutableInterlocked.Update(ref _sockets, all => all.RemoveAll(static one => one.SafeHandle.IsClosed).Add(socket));
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static long BytesReceivedBy(Socket socket) => TcpCounters.Of(socket)?.BytesReceived ?? 0;

    private SslClientAuthenticationOptions CreateTlsOptions(RpcClientTls source) => new()
    {
        TargetHost = source.ServerName ?? address.Host,
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        // Some versions of macOS and Windows lack TLS 1.3. Servers accept nothing before 1.2, whatever a client offers.
        EnabledSslProtocols = OperatingSystem.IsLinux() ? SslProtocols.Tls12 | SslProtocols.Tls13 : SslProtocols.None,
        ClientCertificateContext = source.Certificate?.Invoke(),
        CertificateChainPolicy = HandshakeChainPolicy.Create(source.TrustedRoots?.Invoke() ?? []),
        RemoteCertificateValidationCallback = source.ValidateServer,
        // A resumed session would present the previous connection's certificate.
        AllowTlsResume = false,
    };
}
