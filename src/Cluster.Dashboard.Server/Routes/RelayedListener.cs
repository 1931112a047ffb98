using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Cluster.Dashboard.Server.Routes;

/// <summary>
/// Listens on a Unix socket for the connections of the dashboard's route. Each begins with the client's address, which
/// a node's proxy wrote, followed by the browser's own TLS. It asks for no client certificate, because browsers would
/// show their users a dialog.
/// </summary>
internal sealed class RelayedListener(DashboardOptions options, ClientConnectionLimit limit)
{
    private const int MaxConnections = 300;
    private const int MaxUnauthenticated = 200;

    /// <summary>The limit of version 1 of the PROXY protocol.</summary>
    private const int MaxHeaderBytes = 107;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public void AddTo(KestrelServerOptions kestrel)
    {
        kestrel.Limits.MaxConcurrentConnections = MaxConnections;
        kestrel.Listen(options.Address, listener =>
        {
            listener.Protocols = HttpProtocols.Http1AndHttp2;
            listener.Use(next => connection => IdentifyAsync(connection, next));
            new UnauthenticatedLimit(MaxUnauthenticated, Timeout, options.TimeProvider).AddTo(listener);
            listener.UseHttps(
                new TlsHandshakeCallbackOptions { OnConnection = AcceptAsync, HandshakeTimeout = Timeout }
            );
        });
    }

    private async Task IdentifyAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        if (await ReadClientAsync(connection.Transport.Input) is not { } remote)
        {
            return;
        }

        connection.RemoteEndPoint = remote;
        using DashboardClient client = new(certificate: null, remote, limit, options);
        connection.Items[typeof(DashboardClient)] = client;
        await next(connection);
    }

    /// <summary>Returns null if the connection does not begin with a header.</summary>
    private async Task<IPEndPoint?> ReadClientAsync(PipeReader input)
    {
        using CancellationTokenSource timeout = new(Timeout, options.TimeProvider);
        while (true)
        {
            ReadResult read = await input.ReadAsync(timeout.Token);
            ReadOnlySequence<byte> start = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, MaxHeaderBytes));
            if (start.PositionOf((byte)'\n') is { } end)
            {
                string header = Encoding.ASCII.GetString(start.Slice(0, end));
                input.AdvanceTo(read.Buffer.GetPosition(1, end));
                return ParseClient(header);
            }

            if (read.IsCompleted || start.Length == MaxHeaderBytes)
            {
                return null;
            }

            input.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        }
    }

    private static IPEndPoint? ParseClient(string header)
    {
        if (header.Split(' ') is not ["PROXY", _, string source, _, string sourcePort, _])
        {
            return null;
        }

        return IPAddress.TryParse(source, out IPAddress? address) && ushort.TryParse(sourcePort, out ushort port)
            ? new IPEndPoint(address, port)
            : null;
    }

    private async ValueTask<SslServerAuthenticationOptions> AcceptAsync(TlsHandshakeCallbackContext context) =>
        new()
        {
            ServerCertificateContext = await options.CertificateAsync(IPAddress.None, context.CancellationToken)
                ?? throw new AuthenticationException("the dashboard's route has no certificate"),
        };
}
