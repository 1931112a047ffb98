using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Cluster.Api.Codec;
using Cluster.Proxy.Edge;
using Cluster.Proxy.Http;
using Cluster.Proxy.Middlewares;
using Cluster.Proxy.RouteLogs;
using Cluster.Proxy.Routing;
using Cluster.Proxy.Tls;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy.Forwarder;

namespace Cluster.Proxy.Hosting;

/// <summary>
/// Serves routes. Each port has a server of its own, so a port that another program holds affects no other. One caller
/// at a time changes routes and secrets; requests read them without a lock.
/// </summary>
/// <param name="endpointOf">Returns where to listen for a port of the node. Tests use other ports.</param>
internal sealed class ProxyServer(Func<int, IPEndPoint> endpointOf, TimeProvider time) : IAsyncDisposable
{
    private const int MaxRequestLine = 16 << 10, MaxHeaderBytes = 64 << 10, MaxHeaders = 1000;

    /// <summary>Kestrel's 4 KiB would cost a system call for each 4 KiB of a response. An idle connection holds no block.</summary>
    private const int BlockBytes = 32 << 10;

    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(30), HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<int, WebApplication> _servers = [];
    private readonly AccessLog _accessLog = new(time);
    private readonly List<Task> _closing = [];
    private readonly HealthEndpoint _health = new();
    private readonly ServingMonitor _monitor = new(time);
    private readonly StepFactory _steps = new();
    private readonly OpenStreams _streams = new();
    private Dictionary<string, TaskPool> _pools = [];
    private Dictionary<string, string> _contents = [];
    private volatile RouteMap _map = RouteMap.Empty;
    private volatile HashSet<RouteEntrance> _entrances = [];
    private volatile SiteSecrets _secrets = SiteSecrets.Empty;
    private volatile ProxyAssignment _assigned = ProxyAssignment.Default;
    private volatile EdgePolicy _edge = new(ProxyAssignment.Default);

    public bool HasRoutes => _map.Routes.Count > 0;

    /// <summary>Called when a request begins to wait for a service that has no task. It must not block.</summary>
    public Action RequestWaits { get; init; } = static () => { };

    /// <summary>The socket at which the daemon takes connections for the dashboard.</summary>
    public string DashboardSocket { get; init; } = Model.Login.DashboardRoute.RelaySocket;

    /// <summary>Applies the request, and tries again to open the ports that were taken.</summary>
    public async Task<V1.ProxyStatus> HandleAsync(V1.ProxyRequest request)
    {
        RouteMap map = request.Routes is { } routes ? MapOf(routes) : _map;
        _assigned = request.Routes is null ? _assigned : AssignmentOf(request.Routes);
        if (request.Secrets is { } secrets)
            _contents = secrets.Contents.ToDictionary(
                static file => file.Key, static file => file.Value.ToStringUtf8());
        if (request.Secrets is not null || map != _map) _secrets = _secrets.Next(map, _contents, time);
        _steps.Upstreams.Use(_pools, request.Secrets);
        _accessLog.Configure(_assigned.Settings.AccessLog, request.AccessLogDirectory);
        _edge = request.Routes is null ? _edge : new(_assigned, _edge);
        HashSet<RouteEntrance> entrances = request.Routes is null ? _entrances : EntrancesOf(request.Routes);
        bool hasChanged = map != _map || !entrances.SetEquals(_entrances);
        _entrances = entrances;
        if (hasChanged) _streams.EndRefused(map);
        _map = map;
        V1.ProxyStatus status = new()
        {
            Problems = { _secrets.Problems, await ListenAsync() },
            Challenge = _secrets.Challenges.LastOrDefault()?.Token ?? "",
            Challenges = { _secrets.Challenges.Select(static challenge => challenge.Token) },
            AccessLogError = _accessLog.Error,
            EjectedTaskIds = { _pools.Values.SelectMany(static pool => pool.EjectedTaskIds) },
            Counters = { request.ReadCounters ? _pools.Values.SelectMany(static pool => pool.ReadCounters()) : [] },
        };
        _health.Update(new(request.Stopping, IsDrained: !_assigned.DrainedNodes.IsEmpty, HasSecrets: _contents.Count > 0), map, _servers.Keys);
        _monitor.Update(request, map, _edge.HealthPort > 0 ? endpointOf(_edge.HealthPort).Port : 0);

        // Afterwards, so that the counters do not show a test request as an open request.
        if (request.ProbeTaskIds.Count > 0) Probe([.. request.ProbeTaskIds]);
        return status;
    }

    /// <summary>Each service is tested along its HTTP route with the shortest path.</summary>
    private void Probe(HashSet<string> tasks)
    {
        IEnumerable<LiveRoute> routes = _map.Routes.Where(static route => Model.Scaling.ProbeStatus.CanFollow(route.Spec))
            .OrderBy(static route => route.Condition is not null) // a test request may not meet a condition
            .ThenBy(static route => route.Spec.Path.Length).DistinctBy(static route => route.Tasks);
        foreach (LiveRoute route in routes) route.Tasks.Probe(tasks, route);
    }

    /// <summary>Closes the ports at once, and lets open requests finish.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll([.. _closing, .. _servers.Values.Select(CloseAsync)]);
        await _monitor.DisposeAsync();
        foreach (TaskPool pool in _pools.Values) pool.Clear();
        _steps.Dispose();
        await _accessLog.DisposeAsync();
    }

    private static ProxyAssignment AssignmentOf(V1.ProxyRoutes message) =>
        message.Services.FirstOrDefault(static target => target.Service.Proxy is not null)?.Service.Proxy.ToModel() ?? ProxyAssignment.Default;

    private static HashSet<RouteEntrance> EntrancesOf(V1.ProxyRoutes message) =>
    [
        .. message.Services.SelectMany(static target => target.Entrances)
            .Select(static one => new RouteEntrance(new(one.Place), Model.Addresses.NetworkAddress.Parse(one.Address), one.Device)),
    ];

    /// <summary>Returns the present map if only tasks have changed.</summary>
    private RouteMap MapOf(V1.ProxyRoutes message)
    {
        Dictionary<(TaskPool, RouteSpec), LiveRoute> known = [];
        foreach (LiveRoute route in _map.Routes) known[(route.Tasks, route.Spec)] = route;
        Dictionary<string, TaskPool> pools = [];
        List<LiveRoute> routes = [];
        foreach (V1.ProxyTarget target in message.Services.Where(static target => target.Service.Proxy is null))
        {
            ServiceRoutes service = target.Service.ToModel();
            TaskPool pool = pools[service.Name] = _pools.GetValueOrDefault(service.Name) ?? new(service.Name, time);
            pool.ServiceId = target.Service.ServiceId;
            pool.Waiting.Update(service.Wakes ? RequestWaits : null, target.Tasks.Count > 0);
            pool.Update(target.Tasks, target.Canaries, target.CanaryShare);
            pool.UpdateExternal(service.Routes);
            routes.AddRange(
                service.Routes.Select(spec => known.GetValueOrDefault((pool.For(spec), spec)) ?? new LiveRoute(spec, pool.For(spec), _steps)));
        }

        foreach (TaskPool gone in _pools.Values.Except(pools.Values)) gone.Clear();
        _pools = pools;
        return routes.SequenceEqual(_map.Routes) ? _map : new RouteMap(routes);
    }

    private async Task<List<string>> ListenAsync()
    {
        HashSet<int> wanted = [.. _map.Routes.SelectMany(static route => route.Spec.NodePorts)];
        if (_edge.HealthPort > 0) wanted.Add(_edge.HealthPort);

        // Without certificates, as after a reboot, a refusal sends a client to another node; a failed handshake does
        // not.
        if (_contents.Count == 0 && !_map.HasPassthrough) wanted.Remove(RouteSpec.HttpsPort);
        _closing.RemoveAll(static closing => closing.IsCompleted);
        foreach (int port in _servers.Keys.Except(wanted).ToList())
        {
            _closing.Add(CloseAsync(_servers[port]));
            _servers.Remove(port);
        }

        List<string> problems = [];
        foreach (int port in wanted.Except(_servers.Keys).Order().ToList())
        {
            try
            {
                _servers[port] = await OpenAsync(port);
            }
            catch (SocketException e)
            {
                problems.Add($"the proxy cannot listen on port {port}: {e.Message}");
            }
        }

        return problems;
    }

    private static async Task CloseAsync(WebApplication server)
    {
        await using (server) await server.StopAsync(CancellationToken.None);
    }

    private async Task<WebApplication> OpenAsync(int port)
    {
        IPEndPoint endpoint = endpointOf(port);
        Socket socket = Bind(endpoint);
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(DrainTime, blockBytes: BlockBytes);
        builder.Services.AddHttpForwarder();
        builder.Services.AddSingleton<System.Diagnostics.DiagnosticSource>(new KestrelRefusals(_accessLog));
        builder.WebHost.UseSockets(sockets =>
        {
            // A request never blocks, so it can run on the thread that has read it. That saves two thread switches.
            (sockets.UnsafePreferInlineScheduling, sockets.Backlog) = (true, 4096);
            sockets.CreateBoundListenSocket = _ => socket;
        });
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            Limit(kestrel);
            kestrel.Listen(endpoint, listen => Serve(listen, port));
        });
        WebApplication server = builder.Build();
        server.Run(port is not (RouteSpec.HttpPort or RouteSpec.HttpsPort) ? RespondToHealthCheckAsync : new RequestHandler(
            () => _map, () => _secrets, () => _edge,
            server.Services.GetRequiredService<IHttpForwarder>(), time) { Log = _accessLog, Streams = _streams }.HandleAsync);
        await server.StartAsync(CancellationToken.None);
        return server;
    }

    private Task RespondToHealthCheckAsync(HttpContext context) => _health.RespondAsync(context, _monitor.Peers, _map);

    private static Socket Bind(IPEndPoint endpoint)
    {
        Socket socket = new(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endpoint.Address.Equals(IPAddress.IPv6Any)) socket.DualMode = true;

            // This sets SO_REUSEPORT too: after an upgrade the new proxy listens before the old one stops.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 60);
            socket.Bind(endpoint);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    private static void Limit(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.RequestHeaderEncodingSelector = kestrel.ResponseHeaderEncodingSelector = static _ => Encoding.Latin1;
        KestrelServerLimits limits = kestrel.Limits;
        (limits.MaxRequestLineSize, limits.MaxRequestHeadersTotalSize, limits.MaxRequestHeaderCount) =
            (MaxRequestLine, MaxHeaderBytes, MaxHeaders);
        limits.Http2.MaxRequestHeaderFieldSize = MaxHeaderBytes;
        (limits.RequestHeadersTimeout, limits.KeepAliveTimeout) = (TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(75));

        // A route's timeout ends a transfer that makes no progress; a slow one goes on.
        (limits.MaxRequestBodySize, limits.MinRequestBodyDataRate, limits.MinResponseDataRate) = (null, null, null);
    }

    private void Serve(ListenOptions listen, int port)
    {
        listen.Protocols = port == RouteSpec.HttpsPort ? HttpProtocols.Http1AndHttp2 : HttpProtocols.Http1;
        ProxyProtocolListener peers = new(port, () => _edge, (connection, reason) => _accessLog.Refused(connection, "tcp", reason), time);
        listen.Use(next => connection =>
        {
            ConnectionArrival.Record(connection, () => _entrances);
            return peers.AcceptAsync(connection, next);
        });
        if (port == RouteSpec.HttpsPort)
        {
            listen.Use(next => connection =>
                _map.HasPassthrough || _secrets.Challenges.Length > 0 ? SortAsync(connection, next) : next(connection));
            listen.UseHttps(
                new TlsHandshakeCallbackOptions { OnConnection = Handshake, HandshakeTimeout = HandshakeTimeout });
        }
        else if (port != RouteSpec.HttpPort)
        {
            listen.Use(next => connection => RouteTcpAsync(connection, next));
        }

        Task RouteTcpAsync(ConnectionContext connection, ConnectionDelegate next)
        {
            RouteMap map = _map;
            if (RouteMap.FindTcp(RouteMap.Reached(map.OfTcpPort(port), connection.Features)) is not { } route)
                return RespondIfHealthCheckAsync(connection, next);
            LoggedConnection logged = new(_accessLog, connection, "tcp", $"tcp:{port}") { Route = route };
            return ForwardAsync(connection, logged, map, later => later.OfTcpPort(port), RouteMap.FindTcp);
        }

        Task RespondIfHealthCheckAsync(ConnectionContext connection, ConnectionDelegate next) =>
            port == _edge.HealthPort ? next(connection) : Task.CompletedTask;
    }

    /// <summary>Tells challenges and connections that are passed through from those whose TLS ends here.</summary>
    private async Task SortAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        ClientHello hello;
        using (CancellationTokenSource timeout = new(HandshakeTimeout, time))
            hello = await ClientHello.PeekAsync(connection.Transport.Input, timeout.Token);
        RouteMap map = _map;
        if (hello.IsChallenge && _secrets.ChallengeOfHost(hello.Name) is { } challenge)
            connection.Features.Set(challenge);
        else if (RouteMap.FindPassthrough(map.Of(hello.Name, connection.Features)) is { } passed)
        {
            LoggedConnection logged = new(_accessLog, connection, "tls", hello.Name) { Route = passed };
            if (ProxyProtocolListener.IsOnlyForLabels(connection.Features))
            {
                logged.Refuse(ProxyProtocolListener.OnlyForLabels);
                return;
            }

            await (passed.Tasks.IsDashboard
                ? Login.DashboardForwarder.RunAsync(connection, DashboardSocket, logged)
                : ForwardAsync(connection, logged, map, later => later.Of(hello.Name), RouteMap.FindPassthrough));
            return;
        }

        await next(connection);
    }

    /// <summary>Forwards a connection along the route of its log entry, for as long as the routes admit it.</summary>
    private async Task ForwardAsync(
        ConnectionContext connection, LoggedConnection logged, RouteMap map, Func<RouteMap, LiveRoute[]> candidates,
        Func<LiveRoute[], LiveRoute?> choose)
    {
        IPAddress client = RequestHandler.Unmapped(((IPEndPoint)connection.RemoteEndPoint!).Address);
        OpenStream stream = new(logged.Route!, connection.Features)
        {
            Candidates = candidates,
            Choose = choose,
            Admits = route => route.Admits(client),
            Abort = () =>
            {
                logged.Remark = OpenStream.Refused;
                connection.Abort();
            },
        };
        using IDisposable watch = _streams.Watch(stream, map);
        await StreamForwarder.RunAsync(connection, logged.Route!, logged);
    }

    private ValueTask<SslServerAuthenticationOptions> Handshake(TlsHandshakeCallbackContext context)
    {
        if (context.Connection.Features.Get<SiteChallenge>() is { } challenge)
        {
            return new(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = challenge.Certificate,
                ApplicationProtocols = [new SslApplicationProtocol(SiteChallenge.Protocol)],
            });
        }

        // A client that calls an address names no server. Behind NAT, that address is not the local one.
        bool isNamed = !string.IsNullOrEmpty(context.ClientHelloInfo.ServerName);
        string name = isNamed
            ? AsInRoutes(context.ClientHelloInfo.ServerName)
            : RequestHandler.Unmapped(((IPEndPoint)context.Connection.LocalEndPoint!).Address).ToString();
        return new(new SslServerAuthenticationOptions
        {
            ServerCertificateContext = _secrets.For(name, _map.Of(name, context.Connection.Features))
                ?? (isNamed ? null : _secrets.For(name, _map.OfAddresses(context.Connection.Features)))
                ?? throw RefuseHandshake(context.Connection, name),
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        });
    }

    /// <summary>.NET decodes international names, which routes have as xn--.</summary>
    private static string AsInRoutes(string name)
    {
        try
        {
            return System.Text.Ascii.IsValid(name) ? name : new System.Globalization.IdnMapping { AllowUnassigned = true }.GetAscii(name);
        }
        catch (ArgumentException)
        {
            return name;
        }
    }

    private AuthenticationException RefuseHandshake(ConnectionContext connection, string name)
    {
        LiveRoute? route = _map.Of(name, connection.Features).FirstOrDefault(static route => route.Spec.EndsTls);
        LoggedConnection logged = new(_accessLog, connection, "tls", name) { Route = route };
        if (route is null) logged.Refuse("TLS handshake refused: no route serves this name over HTTPS");
        else logged.Fail("TLS handshake refused: this node has no certificate for the name");
        return new("no route has a certificate for this name");
    }
}
