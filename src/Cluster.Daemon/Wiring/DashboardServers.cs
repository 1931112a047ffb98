using System.Net;
using System.Net.Sockets;
using Cluster.Dashboard.Server;
using Cluster.Dashboard.Server.Routes;
using Cluster.Manager.EventLoop;
using Microsoft.Extensions.Logging;

namespace Cluster.Daemon.Wiring;

/// <summary>Serves the dashboard to users over TLS while the node is a manager.</summary>
internal sealed class DashboardServers(string nodeSocket, DaemonRoles roles, TimeProvider time, ILoggerFactory loggers)
{
    private readonly ILogger _logger = loggers.CreateLogger<DashboardServer>();

    /// <summary>Serves until it is cancelled.</summary>
    /// <param name="address">The HOST:PORT from the option.</param>
    /// <param name="ct">Stops the server.</param>
    /// <exception cref="IOException">The address is in use.</exception>
    public async Task RunAsync(string address, CancellationToken ct)
    {
        IPEndPoint endPoint = await ListenAddress.ResolveAsync(address, ct);
        await using DashboardServer server = new(new DashboardOptions
        {
            Address = endPoint,
            CertificateAsync = new ServerCertificate("--dashboard-addr", address, endPoint, roles, _logger).GetAsync,
            NodeSocketPath = nodeSocket,
            Ids = new SystemIds(),
            TimeProvider = time,
            Logger = _logger,
        });
        await server.RunAsync(ct);
    }

    /// <summary>Creates the server that responds to the dashboard's route while the node is a manager.</summary>
    public RoutedDashboard CreateRouted(string socketPath) => new(new DashboardOptions
    {
        Address = new UnixDomainSocketEndPoint(socketPath),
        CertificateAsync = (_, _) => Task.FromResult(roles.Manager?.FindDashboardCertificate()),
        NodeSocketPath = nodeSocket,
        Ids = new SystemIds(),
        TimeProvider = time,
        Logger = _logger,
    });

    /// <summary>Relays the connections of the dashboard's route from this node's proxy to a manager.</summary>
    public Task RelayAsync(string socketPath, CancellationToken ct) =>
        new DashboardRelay(() => roles.Agent?.DashboardTargets, time).RunAsync(socketPath, ct);
}
