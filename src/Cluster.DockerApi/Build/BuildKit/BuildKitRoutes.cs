using System.IO.Pipelines;
using System.Net;
using Cluster.DockerApi.Streams;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>
/// <c>/grpc</c> and <c>/session</c>, which buildx opens. Both requests turn into HTTP/2 connections: on the first the
/// node is the gRPC server, and on the second the client is.
/// </summary>
internal sealed class BuildKitRoutes(NodeConnection node)
{
    private const string RawType = "application/vnd.docker.raw-stream";

    /// <summary>
    /// The client may push images between two calls. With an infinite time, Kestrel closes an idle connection within a
    /// second, and its builds are forgotten.
    /// </summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromDays(30);

    private readonly ClientSessions _sessions = new(node.Clock);

    public void AddTo(Router router)
    {
        router.Post("/grpc", ServeAsync);
        router.Post("/session", AttachAsync);
    }

    private async Task AttachAsync(ApiCall call)
    {
        string id = call.Header(ClientSessions.IdHeader);
        if (id.Length == 0) throw ApiException.Invalid($"a session needs the header {ClientSessions.IdHeader}");
        using RawConnection raw = await TakeAsync(call);
        await _sessions.HoldAsync(id, raw.ReadAsync, raw.WriteAsync, call.Ct);
    }

    /// <summary>Each connection has a server of its own, so its builds end with it and an idle node has none.</summary>
    private async Task ServeAsync(ApiCall call)
    {
        using RawConnection raw = await TakeAsync(call);
        await using ConnectionPipes pipes = new(raw.ReadAsync, raw.WriteAsync, rewrite: null);
        OneConnection listener = new(new PipedConnection(pipes));
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(stopGrace: TimeSpan.FromSeconds(1));
        builder.Services.AddSingleton<IConnectionListenerFactory>(listener);
        builder.Services.AddGrpc();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MinRequestBodyDataRate = kestrel.Limits.MinResponseDataRate = null;
            kestrel.Limits.KeepAliveTimeout = IdleTimeout;
            kestrel.Listen(listener.EndPoint, static options => options.Protocols = HttpProtocols.Http2);
        });
        await using WebApplication server = builder.Build();
        BuildJobs jobs = new(node, _sessions);
        server.UseRouting();
        server.MapGrpcService(Wire.Control.BindService(new BuildKitControlService(node, jobs, _sessions)));
        server.MapGrpcService(Wire.LLBBridge.BindService(new GatewayService(jobs)));
        await server.StartAsync(call.Ct);
        try
        {
            await pipes.Ended.WaitAsync(call.Ct);
        }
        finally
        {
            await server.StopAsync(CancellationToken.None);
        }
    }

    private Task<RawConnection> TakeAsync(ApiCall call) => call.Header("Upgrade") == "h2c"
        ? call.TakeConnectionAsync(RawType, node.Clock)
        : throw ApiException.Invalid("this path is for BuildKit's clients: it needs the header 'Upgrade: h2c'");

    /// <summary>
    /// DefaultConnectionContext cannot be used: its Abort may crash the process after it was disposed of.
    /// </summary>
    private sealed class PipedConnection(ConnectionPipes pipes) : ConnectionContext
    {
        public override string ConnectionId { get; set; } = "grpc";

        public override IFeatureCollection Features { get; } = new FeatureCollection();

        public override IDictionary<object, object?> Items { get; set; } = new ConnectionItems();

        public override IDuplexPipe Transport { get; set; } = pipes;

        public override CancellationToken ConnectionClosed { get; set; } = pipes.Closed;

        public override void Abort(ConnectionAbortedException abortReason) => pipes.Close();
    }

    /// <summary>Gives Kestrel one connection that is open already.</summary>
    private sealed class OneConnection(ConnectionContext connection) : IConnectionListenerFactory, IConnectionListener
    {
        private readonly TaskCompletionSource<ConnectionContext?> _unbound =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        private ConnectionContext? _waiting = connection;

        public EndPoint EndPoint { get; } = new UriEndPoint(new Uri("http://grpc"));

        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken) =>
            new(this);

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken) =>
            Interlocked.Exchange(ref _waiting, null) ?? await _unbound.Task.WaitAsync(cancellationToken);

        public ValueTask UnbindAsync(CancellationToken cancellationToken) => DisposeAsync();

        public ValueTask DisposeAsync()
        {
            _unbound.TrySetResult(null);
            return ValueTask.CompletedTask;
        }
    }
}
