using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Routes;
using Cluster.Proxy.Hosting;
using Cluster.Proxy.Routing;
using Cluster.Rpc.Server.Listening;
using Cluster.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Routes.Outliers;

/// <summary>Tasks 1 to 3 at 127.0.0.N, which respond with their number unless a test gives them a fault, and proxies for them.</summary>
public abstract class ReplicatedSite : IAsyncLifetime
{
    private readonly Dictionary<int, int> _ports = new()
    {
        [80] = FreePorts.Next(),
        [5432] = FreePorts.Next(),
        [8081] = FreePorts.Next(),
    };
    private readonly Dictionary<int, (ProxyServer Proxy, ManualTime Time)> _nodes = [];
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private WebApplication _tasks = null!;

    protected int TaskPort { get; } = FreePorts.Next();

    protected ConcurrentDictionary<int, RequestDelegate> Faults { get; } = new();

    /// <summary>The task of each test request.</summary>
    protected ConcurrentQueue<int> Probes { get; } = new();

    /// <summary>The task of each visitor's request.</summary>
    protected ConcurrentQueue<int> Visits { get; } = new();

    public async Task InitializeAsync()
    {
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(TimeSpan.Zero);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            for (int task = 1; task <= 3; task++)
            {
                kestrel.Listen(AddressOf(task), TaskPort);
            }
        });
        _tasks = builder.Build();
        _tasks.Run(context =>
        {
            (IsProbe(context) ? Probes : Visits).Enqueue(TaskOf(context));
            return Faults.GetValueOrDefault(TaskOf(context), ServeAsync)(context);
        });
        await _tasks.StartAsync();
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _tasks.DisposeAsync();
        foreach ((ProxyServer proxy, _) in _nodes.Values)
        {
            await proxy.DisposeAsync();
        }
    }

    protected static IPAddress AddressOf(int number) => IPAddress.Parse($"127.0.0.{number}");

    protected static Task UntilAsync(Func<Task<bool>> holds) => Node.Lifecycle.NodeDaemon.UntilAsync(holds);

    protected static Task UntilAsync(Func<bool> holds) => Node.Lifecycle.NodeDaemon.UntilAsync(holds);

    protected static bool IsProbe(HttpContext context) => context.Request.Headers.UserAgent == TaskProbe.UserAgent;

    protected static Task ServeAsync(HttpContext context) => context.Response.WriteAsync($"{TaskOf(context)}");

    protected static Task HangAsync(HttpContext context) =>
        Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);

    protected static Task FailAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status502BadGateway;
        return ServeAsync(context);
    }

    protected IPEndPoint EndpointOf(int node, int port) => new(AddressOf(node), _ports[port]);

    /// <summary>Moves the clock of a node's proxy, which otherwise stands still. Its timers are real.</summary>
    protected void Advance(double seconds, int node = 1) => _nodes[node].Time.Advance(TimeSpan.FromSeconds(seconds));

    protected Task<V1.ProxyStatus> TellAsync(V1.ProxyRequest request, int node = 1)
    {
        if (!_nodes.TryGetValue(node, out var known))
        {
            ManualTime time = new();
            known = (new(port => EndpointOf(node, port), time), time);
            _nodes[node] = known;
        }

        return known.Proxy.HandleAsync(request);
    }

    protected Task RouteAsync(int[] tasks, int node = 1, string options = "", uint canary = 0)
    {
        RouteSpec[] routes =
        [
            RouteSyntax.Parse($"*,tls=off,port={TaskPort}{options}").Value,
            RouteSyntax.Parse($"tcp:5432,port={TaskPort}").Value,
        ];
        RoutedService web = new(
            new(new ServiceId(1), "web", [.. routes]),
            [.. tasks.Select(static task => (new TaskId((uint)task), NetworkAddress.From(AddressOf(task))))]
        )
        {
            Canaries = canary > 0 ? [new TaskId(canary)] : [],
            CanaryShare = 50,
        };
        ProxyAssignment settings = new(new() { HealthPort = 8081, TrustedProxies = ["127.0.0.0/8"] });
        IEnumerable<RoutedService> services = settings.AsServices().Select(static own => new RoutedService(own, []));
        return TellAsync(new() { Routes = ProxySupervisor.Encode(services.Append(web)) }, node);
    }

    /// <summary>Returns the status and the number of the task.</summary>
    protected async Task<string> VisitAsync(string method = "GET", int visitor = 1, CancellationToken ct = default)
    {
        using HttpRequestMessage request = new(new(method), $"http://{EndpointOf(1, 80)}/");
        request.Headers.Add("X-Forwarded-For", $"192.0.2.{visitor}");
        using HttpResponseMessage response = await _client.SendAsync(request, ct);
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(ct)}";
    }

    /// <summary>Returns the different results of 30 requests.</summary>
    protected async Task<string> VisitAllAsync(int visitors = 1)
    {
        SortedSet<string> results = new(StringComparer.Ordinal);
        for (int visit = 0; visit < 30; visit++)
        {
            Advance(0.001);
            results.Add(await VisitAsync(visitor: 1 + (visit % visitors)));
        }

        return string.Join(", ", results);
    }

    protected async Task<string> CheckAsync(int node)
    {
        using HttpResponseMessage response = await _client.GetAsync($"http://{EndpointOf(node, 8081)}/");
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}".Trim();
    }

    /// <summary>Starts task 4 as a port that nobody serves.</summary>
    protected TcpListener ListenAsFourthTask(int backlog = 100)
    {
        TcpListener listener = new(AddressOf(4), TaskPort);
        listener.Start(backlog);
        return listener;
    }

    private static int TaskOf(HttpContext context) => context.Connection.LocalIpAddress!.GetAddressBytes()[^1];
}
