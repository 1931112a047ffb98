using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cluster.DockerApi.Build;
using Cluster.DockerApi.Build.BuildKit;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Images;
using Cluster.DockerApi.Machine;
using Cluster.DockerApi.Networks;
using Cluster.DockerApi.Nodes;
using Cluster.DockerApi.Secrets;
using Cluster.DockerApi.Services;
using Cluster.DockerApi.Streams;
using Cluster.DockerApi.Swarm;
using Cluster.DockerApi.Tasks;
using Cluster.DockerApi.Tls;
using Cluster.DockerApi.Volumes;
using Cluster.Model.States;
using Cluster.Rpc.Server.Listening;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace Cluster.DockerApi;

/// <summary>
/// Serves Docker's HTTP API to tools that support no other, on root's Unix socket or over TLS for users with
/// certificates. Each request becomes calls to the public API on behalf of its sender. No state is kept between
/// requests.
/// </summary>
public sealed partial class DockerApiServer : IAsyncDisposable
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    /// <summary>
    /// The same limit as in Docker. Some clients repeat the whole body in the URL, such as a secret's content.
    /// </summary>
    private const int MostAddressBytes = 1 << 20;

    /// <summary>The timeouts for the handshake, a request's headers, and the first bytes of its body.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(30), HeaderTimeout = TimeSpan.FromSeconds(30),
        BodyTimeout = TimeSpan.FromSeconds(30);

    private const double SlowestBytesPerSecond = 240;

    private readonly DockerApiOptions _options;
    private readonly NodeConnection _node;
    private readonly Router _router;
    private readonly ClientConnectionLimit _clients = new();
    private readonly WebApplication _application;

    public DockerApiServer(DockerApiOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options;
        _node = Connect(caller: null);
        _router = RoutesOver(_node);
        new BuildKitRoutes(_node).AddTo(_router); // only connections of the socket can be taken over
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilderForClients();
        builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket = endPoint => endPoint is UnixDomainSocketEndPoint
            ? UnixListener.Bind(options.SocketPath!, Mode, options.GiveSocket)
            : SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint));
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestLineSize = MostAddressBytes;
            kestrel.Limits.KeepAliveTimeout = options.LongestSilence;
            kestrel.Limits.RequestHeadersTimeout = Shorter(HeaderTimeout);
            kestrel.Limits.MinRequestBodyDataRate = new MinDataRate(SlowestBytesPerSecond, Shorter(BodyTimeout));
            if (options.SocketPath is { } path) kestrel.ListenUnixSocket(path, listener =>
            {
                listener.Protocols = HttpProtocols.Http1;
                options.Connections.Count(listener);
                RawConnection.Allow(listener);
            });
            if (options.Tls is { } tls)
                new ClientListener<DockerTlsClient>(
                    tls.Address, HttpProtocols.Http1, tls.CertificateAsync, Receive, (Shorter(HandshakeTimeout), Shorter(HeaderTimeout)),
                    options.TimeProvider)
                    .AddTo(kestrel, options.Connections.Count);
        });
        _application = builder.Build();
        _application.Run(AnswerAsync);
    }

    /// <summary>Serves until the token is cancelled.</summary>
    /// <exception cref="IOException">Another process listens on the socket.</exception>
    public async Task RunAsync(CancellationToken ct)
    {
        await StartAsync(ct);
        await _application.ServeAsync(ct);
    }

    /// <inheritdoc cref="RunAsync"/>
    public async Task StartAsync(CancellationToken ct)
    {
        await _application.StartAsync(ct);
        if (_options.SocketPath is { } path) LogListening(_options.Logger, path);
        if (_options.Tls is { } tls) LogListening(_options.Logger, tls.Address.ToString());
    }

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        _node.Dispose();
    }

    private NodeConnection Connect(Metadata? caller) =>
        new(_options.NodeSocketPath, _options.TimeProvider, _options.Ids, caller)
        {
            StateDirectory = _options.StateDirectory,
        };

    private DockerTlsClient Receive(IPEndPoint remote, X509Certificate2? certificate) => new(certificate, remote, _clients, Connect, RoutesOver);

    private TimeSpan Shorter(TimeSpan timeout) => timeout < _options.LongestSilence ? timeout : _options.LongestSilence;

    internal static Router RoutesOver(NodeConnection node)
    {
        Router router = new();
        RegistryLogins logins = new(node);
        router.Post("/auth", logins.LogInAsync);
        new SystemRoutes(node).AddTo(router);
        new SwarmRoutes(node).AddTo(router);
        new NodeRoutes(node).AddTo(router);
        new ServiceRoutes(node, logins).AddTo(router);
        new TaskRoutes(node).AddTo(router);
        new ContainerRoutes(node).AddTo(router);
        new ChangeRoutes(node).AddTo(router);
        new ArchiveRoutes(node).AddTo(router);
        new AttachRoutes(node).AddTo(router);
        new ProcessRoutes(node).AddTo(router);
        new LogRoutes(node).AddTo(router);
        new EventRoutes(node).AddTo(router);
        new SecretRoutes(node, SecretKind.Secret).AddTo(router);
        new SecretRoutes(node, SecretKind.Config).AddTo(router);
        new NetworkRoutes(node).AddTo(router);
        new EndpointRoutes(node).AddTo(router);
        new VolumeRoutes(node).AddTo(router);
        new ImageRoutes(node).AddTo(router);
        new BuildRoutes(node).AddTo(router);
        new ImageChangeRoutes(node).AddTo(router);
        return router;
    }

    private async Task AnswerAsync(HttpContext http)
    {
        http.Response.Headers["Api-Version"] = ApiVersion.Newest.ToString();
        http.Response.Headers["Ostype"] = "linux";
        http.Response.Headers["Docker-Experimental"] = "false";
        http.Response.Headers.Server = "Cluster";
        ConnectionCounts.Note(http);
        NodeConnection node = _node;
        Router router = _router;
        try
        {
            if (DockerTlsClient.Of(http) is { } client)
            {
                CheckNoPage(http.Request);
                (node, router) = await client.AdmitAsync(http.RequestAborted);
                UnauthenticatedConnection.Recognise(http);
            }

            // Some clients escape the slashes in image names, and this is the only escape that the server does not
            // decode.
            string asked = (http.Request.Path.Value ?? "/").Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
            (ApiVersion version, string path) = ApiVersion.Split(asked);
            if (!router.TryFind(http.Request.Method, path, out Func<ApiCall, Task>? answer, out IReadOnlyDictionary<string, string> names))
                throw MissingPaths.Of(http.Request.Method, path);
            await answer(new ApiCall(http, version, names));
        }
        catch (Exception e) when (http.RequestAborted.IsCancellationRequested
            // before the token knows
            || e.GetBaseException() is ConnectionAbortedException || e is ConnectionResetException)
        {
            // The client has gone, so no error can be sent.
        }
        catch (ApiException e)
        {
            await RefuseAsync(http, e);
        }
        catch (RpcException e)
        {
            await RefuseAsync(http, await RpcErrors.ExplainAsync(e, node, http.RequestAborted));
        }
        catch (Exception e) when (e is not Microsoft.AspNetCore.Http.BadHttpRequestException)
        {
            LogUnhandled(_options.Logger, http.Request.Method, http.Request.Path, e);
            await RefuseAsync(http, new ApiException(500, "clusterd has failed unexpectedly: see its log for details"));
        }
    }

    /// <summary>
    /// Rejects browser requests. A browser may hold a user's certificate for the dashboard, and would send it with any
    /// page's request to this address. Browsers identify themselves in a way that no Docker client does.
    /// </summary>
    private static void CheckNoPage(HttpRequest request)
    {
        if (request.Headers.Origin.Count > 0 || request.Headers.ContainsKey("Sec-Fetch-Site"))
            throw new ApiException(403, "this is for Docker's clients, not for web pages: 'cluster dashboard' prints the address of the dashboard");
    }

    /// <summary>A response that has begun can only be aborted, so that its client sees that it is incomplete.</summary>
    private static async Task RefuseAsync(HttpContext http, ApiException error)
    {
        if (error.Status is 401 or 429 && !http.Response.HasStarted) http.Response.Headers.Connection = "close"; // others want to come in
        if (http.Response.HasStarted) http.Abort();
        else await new ApiCall(http, ApiVersion.Newest, new Dictionary<string, string>(StringComparer.Ordinal)).ReplyAsync(
            new JsonObject { ["message"] = error.Message }, error.Status);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Docker's API is at {Address}")]
    private static partial void LogListening(ILogger logger, string address);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Method} {Path} of Docker's API failed unexpectedly")]
    private static partial void LogUnhandled(ILogger logger, string method, string? path, Exception error);
}
