using System.Net;
using Cluster.DockerApi;
using Cluster.Manager.EventLoop;
using Microsoft.Extensions.Logging;

namespace Cluster.Daemon.Wiring;

/// <summary>Serves Docker's API: on a unix socket for root and the socket's group, and over TLS for users.</summary>
/// <param name="giveSocket">Called with the path of the unix socket when it has been created.</param>
internal sealed class DockerServers(
    string nodeSocket, string stateDirectory, Action<string>? giveSocket, DaemonRoles roles, TimeProvider time,
    ILoggerFactory loggers)
{
    private readonly ILogger _logger = loggers.CreateLogger<DockerApiServer>();

    public ConnectionCounts Connections { get; } = new();

    /// <summary>Serves until it is cancelled.</summary>
    /// <exception cref="IOException">The address is in use.</exception>
    public Task RunSocketAsync(string path, CancellationToken ct) => RunAsync(Options with { SocketPath = path, GiveSocket = giveSocket }, ct);

    /// <inheritdoc cref="RunSocketAsync"/>
    /// <param name="address">HOST:PORT, as the option says it.</param>
    /// <param name="ct">Ends it.</param>
    public async Task RunTlsAsync(string address, CancellationToken ct)
    {
        IPEndPoint endPoint = await ListenAddress.ResolveAsync(address, ct);
        DockerTlsOptions tls = new()
        {
            Address = endPoint, CertificateAsync = new ServerCertificate("--docker-addr", address, endPoint, roles, _logger).GetAsync,
        };
        await RunAsync(Options with { Tls = tls }, ct);
    }

    private static async Task RunAsync(DockerApiOptions options, CancellationToken ct)
    {
        await using DockerApiServer server = new(options);
        await server.RunAsync(ct);
    }

    private DockerApiOptions Options => new()
    {
        NodeSocketPath = nodeSocket, Connections = Connections, Ids = new SystemIds(), TimeProvider = time, Logger = _logger,
        StateDirectory = Path.GetFullPath(stateDirectory),
    };
}
