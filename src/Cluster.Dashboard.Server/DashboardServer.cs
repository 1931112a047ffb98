using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Cluster.Model.Ids;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Cluster.Dashboard.Server;

/// <summary>
/// Serves the dashboard over TLS to users with certificates or sessions. Each user can see and change what their role allows.
/// </summary>
public sealed partial class DashboardServer : IAsyncDisposable
{
    private static readonly (TimeSpan Handshake, TimeSpan Admission) Timeout = (TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(30));

    private readonly DashboardOptions _options;
    private readonly WebApplication _application;

    public DashboardServer(DashboardOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options;
        ClientConnectionLimit guests = new();
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilderForClients();
        if (options.Address is UnixDomainSocketEndPoint)
        {
            builder.WebHost.UseSockets(static sockets => sockets.CreateBoundListenSocket =
                static path => UnixListener.Bind(path.ToString()!, UnixFileMode.UserRead | UnixFileMode.UserWrite));
        }

        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            if (options.Address is not IPEndPoint address)
            {
                new Routes.RelayedListener(options, guests).AddTo(kestrel);
                return;
            }

            // Over HTTP/1, browsers open at most six connections, and each page holds one or two.
            new ClientListener<DashboardClient>(
                address, HttpProtocols.Http1AndHttp2, options.CertificateAsync,
                (remote, shown) => new DashboardClient(shown, remote, guests, options), Timeout, options.TimeProvider)
                .AddTo(kestrel);
        });
        _application = builder.Build();
        _application.Run(AnswerAsync);
    }

    /// <summary>Serves until the token is cancelled.</summary>
    /// <exception cref="IOException">The address is in use.</exception>
    public async Task RunAsync(CancellationToken ct)
    {
        await StartAsync(ct);
        await _application.ServeAsync(ct);
    }

    /// <inheritdoc cref="RunAsync"/>
    public async Task StartAsync(CancellationToken ct)
    {
        await _application.StartAsync(ct);
        if (_options.Address is IPEndPoint address) LogListening(_options.Logger, address.ToString());
    }

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private async Task AnswerAsync(HttpContext http)
    {
        DashboardClient client = (DashboardClient)http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items[typeof(DashboardClient)]!;
        try
        {
            await client.AnswerAsync(http, http.RequestAborted);
        }
        catch (Exception) when (http.RequestAborted.IsCancellationRequested)
        {
            // The browser has disconnected, so there is no client to report to.
        }
        catch (Exception e) when (e is not Microsoft.AspNetCore.Http.BadHttpRequestException)
        {
            LogUnhandled(_options.Logger, http.Request.Method, http.Request.Path, e);
            http.Abort();
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The dashboard is at https://{Address}")]
    private static partial void LogListening(ILogger logger, string address);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Method} {Path} of the dashboard failed unexpectedly")]
    private static partial void LogUnhandled(ILogger logger, string method, string? path, Exception error);
}

public sealed record DashboardOptions
{
    /// <summary>A TCP address, or the Unix socket for the connections of the dashboard's route.</summary>
    public required EndPoint Address { get; init; }

    /// <summary>
    /// Returns the certificate for a browser that reached this local address. Null if no client can be served now; the
    /// connection is then closed.
    /// </summary>
    public required Func<IPAddress, CancellationToken, Task<SslStreamCertificateContext?>> CertificateAsync { get; init; }

    /// <summary>The daemon's own socket, to which all work is delegated.</summary>
    public required string NodeSocketPath { get; init; }

    /// <summary>The command line, which carries out the actions on volumes.</summary>
    public string CliPath { get; init; } = Path.Combine(AppContext.BaseDirectory, "cluster");

    /// <summary>The source of request ids.</summary>
    public required IIdSource Ids { get; init; }

    public required TimeProvider TimeProvider { get; init; }

    public required ILogger Logger { get; init; }
}
