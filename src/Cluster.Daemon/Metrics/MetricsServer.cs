using System.Net;
using System.Text.Json.Nodes;
using Cluster.Daemon.Wiring;
using Cluster.Manager.Metrics;
using Cluster.Metrics;
using Cluster.Rpc;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Cluster.Daemon.Metrics;

/// <summary>
/// Serves Prometheus on one address, in plain HTTP and without authentication: <c>/metrics</c> and, on managers,
/// <c>/targets</c>. It uses the web server that gRPC already brings, without the host, routing and services around it.
/// </summary>
internal sealed class MetricsServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    private const int MaxConnections = 32;

    /// <summary>
    /// No client is authenticated here, so every connection is closed after this time; Prometheus then reconnects.
    /// </summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    private readonly NodeMetrics _metrics;
    private readonly DaemonRoles _roles;
    private readonly KestrelServer _server;

    private MetricsServer(IPEndPoint address, NodeMetrics metrics, DaemonRoles roles)
    {
        (_metrics, _roles) = (metrics, roles);
        KestrelServerOptions options = new() { AddServerHeader = false };
        options.Limits.MaxConcurrentConnections = MaxConnections;
        options.Limits.MaxRequestBodySize = 0;
        options.Listen(address, static listener =>
        {
            listener.Protocols = HttpProtocols.Http1;
            new UnauthenticatedLimit(MaxConnections, WaitTimeout, TimeProvider.System).AddTo(listener);
        });
        _server = new KestrelServer(
            Options.Create(options), new SocketTransportFactory(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance),
            NullLoggerFactory.Instance);
    }

    /// <summary>Serves until it is cancelled.</summary>
    /// <param name="address">The HOST:PORT from the option.</param>
    /// <param name="metrics">The metrics to serve.</param>
    /// <param name="roles">Supplies the cluster's nodes.</param>
    /// <param name="ct">Stops the server.</param>
    /// <exception cref="IOException">The address is in use.</exception>
    public static async Task RunAsync(string address, NodeMetrics metrics, DaemonRoles roles, CancellationToken ct)
    {
        await using MetricsServer server = new(await ListenAddress.ResolveAsync(address, ct), metrics, roles);
        await server._server.StartAsync(server, ct);
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ct);
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public async Task ProcessRequestAsync(HttpContext context)
    {
        (int status, string type, string body) = context.Request.Path.Value switch
        {
            "/metrics" => (StatusCodes.Status200OK, MetricsText.ContentType, await _metrics.ReadAsync(context.RequestAborted)),
            "/targets" when _roles.Manager is { } manager =>
                (StatusCodes.Status200OK, "application/json", ScrapeTargets.ToJson(manager.ListNodes(), context.Connection.LocalPort)),
            "/targets" => (StatusCodes.Status503ServiceUnavailable, "text/plain", "this node is not a manager: ask one for the cluster's nodes\n"),
            _ => (StatusCodes.Status404NotFound, "text/plain", "available paths: /metrics and, on managers, /targets\n"),
        };
        (context.Response.StatusCode, context.Response.ContentType) = (status, type);
        await context.Response.WriteAsync(body, context.RequestAborted);
    }

    public void DisposeContext(HttpContext context, Exception? exception)
    {
        // The context holds no resources.
    }

    public async ValueTask DisposeAsync()
    {
        await _server.StopAsync(new CancellationToken(canceled: true));
        _server.Dispose();
    }
}

/// <summary>
/// Lists the cluster's nodes for Prometheus' HTTP service discovery
/// (https://prometheus.io/docs/prometheus/latest/http_sd/), so that polling a manager discovers new nodes
/// automatically.
/// </summary>
internal static class ScrapeTargets
{
    private const string LabelPrefix = "__meta_cluster_";

    /// <param name="nodes">All nodes.</param>
    /// <param name="port">This node's metrics port, which the other nodes are assumed to use too.</param>
    public static string ToJson(IEnumerable<ScrapedNode> nodes, int port) => new JsonArray([.. nodes.Select(node => new JsonObject
    {
        ["targets"] = new JsonArray(RpcAddress.Tcp(node.Host, port).ToString()),
        ["labels"] = new JsonObject
        {
            [LabelPrefix + "node"] = node.Name,
            [LabelPrefix + "role"] = node.Role.ToString().ToLowerInvariant(),
        },
    })]).ToJsonString();
}
