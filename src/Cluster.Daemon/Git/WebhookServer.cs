using System.Net;
using Cluster.Daemon.Wiring;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cluster.Daemon.Git;

/// <summary>
/// Receives the webhooks of Git servers, in plain HTTP: they would not trust the cluster's CA, and have no client
/// certificate. The manager role verifies each request.
/// </summary>
internal sealed class WebhookServer(DaemonRoles roles, TimeProvider time)
{
    private const int MaxConnections = 32;

    /// <summary>The largest payload that GitHub sends.</summary>
    private const int MaxBodyBytes = 25 << 20;

    /// <summary>Anyone may connect, so every connection is closed after this time.</summary>
    private static readonly TimeSpan ConnectionTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Serves until it is cancelled.</summary>
    /// <param name="address">The HOST:PORT from the option.</param>
    /// <exception cref="IOException">The address is in use.</exception>
    public async Task RunAsync(string address, CancellationToken ct)
    {
        IPEndPoint endPoint = await ListenAddress.ResolveAsync(address, ct);
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(stopGrace: TimeSpan.FromSeconds(1));
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = MaxBodyBytes;
            kestrel.Listen(endPoint, listener =>
            {
                listener.Protocols = HttpProtocols.Http1;
                new UnauthenticatedLimit(MaxConnections, ConnectionTimeout, time).AddTo(listener);
            });
        });
        await using WebApplication application = builder.Build();
        application.Run(RespondAsync);
        await application.StartAsync(ct);
        await application.ServeAsync(ct);
    }

    private async Task RespondAsync(HttpContext http)
    {
        (int status, string text) = roles.Manager is { } manager
            ? await manager.RespondToWebhookAsync(http.Request, http.RequestAborted)
            : (StatusCodes.Status503ServiceUnavailable, "this node is not a manager");
        http.Response.StatusCode = status;
        http.Response.ContentType = "text/plain";
        http.Response.Headers.Connection = "close";
        await http.Response.WriteAsync(text + "\n", http.RequestAborted);
    }
}
