using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Cluster.Model.Certificates;
using Cluster.Model.Login;
using Cluster.Rpc;
using Cluster.Rpc.Server.Listening;

namespace Cluster.Dashboard.Server.Routes;

/// <summary>The managers that a node knows, and the TLS settings with its certificate.</summary>
public sealed record RelayTargets(IReadOnlyList<string> Managers, RpcClientTls Tls);

/// <summary>
/// Runs on every node, and relays the proxy's connections for the dashboard to a manager, inside mutual TLS on the
/// managers' port. The bytes begin with the client's address, in the PROXY protocol.
/// </summary>
/// <param name="findTargets">Returns null while the node is in no cluster.</param>
/// <param name="time">The clock for timeouts.</param>
public sealed class DashboardRelay(Func<RelayTargets?> findTargets, TimeProvider time)
{
    /// <summary>More than a manager admits, so that its limits for each client address decide.</summary>
    private const int MaxConnections = 400;

    private const int KeepAliveSeconds = 3;
    private const int KeepAliveProbes = 3;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A shell's input must reach the manager that has its stream, so the choice lasts until it fails.</summary>
    private volatile string? _preferred;

    /// <exception cref="IOException">The socket is in use.</exception>
    public async Task RunAsync(string socketPath, CancellationToken ct)
    {
        using Socket listener = UnixListener.Bind(socketPath, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        listener.Listen();
        List<Task> open = [];
        try
        {
            while (true)
            {
                Socket client = await listener.AcceptAsync(ct);
                open.RemoveAll(static relay => relay.IsCompleted);
                if (open.Count < MaxConnections)
                {
                    open.Add(RelayAsync(client, ct));
                }
                else
                {
                    client.Dispose();
                }
            }
        }
        catch (SocketException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    private async Task RelayAsync(Socket socket, CancellationToken ct)
    {
        await using NetworkStream client = new(socket, ownsSocket: true);
        if (findTargets() is not { } targets)
        {
            return;
        }

        string? preferred = _preferred;
        IEnumerable<string> managers = targets
            .Managers.OrderBy(manager => manager != preferred)
            .ThenBy(static manager => manager, StringComparer.Ordinal);
        foreach (string address in managers)
        {
            await using SslStream? manager = await TryConnectAsync(RpcAddress.Parse(address), targets.Tls, ct);
            if (manager is not null)
            {
                _preferred = address;
                await StreamPair.CopyAsync(client, manager, ct);
                return;
            }
        }
    }

    /// <summary>Returns null if the manager is unreachable, untrusted, or cannot serve the dashboard now.</summary>
    private async Task<SslStream?> TryConnectAsync(RpcAddress address, RpcClientTls tls, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(ConnectTimeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        Socket socket = CreateSocket();
        SslStream? stream = null;
        try
        {
            await socket.ConnectAsync(address.Host, address.Port, either.Token);
            stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(OptionsOf(address, tls), either.Token);
            byte[] response = new byte[1];
            await stream.ReadExactlyAsync(response, either.Token);
            return response[0] == DashboardRoute.Accepted ? stream : throw new IOException("unknown response");
        }
        catch (Exception e) when (IsConnectionFailure(e))
        {
            if (stream is not null)
            {
                await stream.DisposeAsync();
            }

            socket.Dispose();
            return null;
        }
    }

    private static bool IsConnectionFailure(Exception e) =>
        e
            is SocketException
                or IOException
                or AuthenticationException
                or UntrustedManagerException
                or OperationCanceledException;

    /// <summary>Streams may be silent for long, so TCP keep-alive detects a lost manager.</summary>
    private static Socket CreateSocket()
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
        return socket;
    }

    private static SslClientAuthenticationOptions OptionsOf(RpcAddress address, RpcClientTls tls) =>
        new()
        {
            TargetHost = tls.ServerName ?? address.Host,
            ApplicationProtocols = [new SslApplicationProtocol(DashboardRoute.Protocol)],
            ClientCertificateContext = tls.Certificate?.Invoke(),
            CertificateChainPolicy = HandshakeChainPolicy.Create(tls.TrustedRoots?.Invoke() ?? []),
            RemoteCertificateValidationCallback = tls.ValidateServer,
            AllowTlsResume = false,
        };
}
