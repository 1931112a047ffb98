using Cluster.Model.Ids;
using Microsoft.Extensions.Logging;

namespace Cluster.DockerApi;

public sealed record DockerApiOptions
{
    /// <summary>The socket for root's Docker clients. Null disables it.</summary>
    public string? SocketPath { get; init; }

    /// <summary>
    /// Gives the socket to the group whose members may use it as root does. If null, it stays with the process's owner.
    /// </summary>
    public Action<string>? GiveSocket { get; init; }

    /// <summary>
    /// The TLS endpoint for users with certificates, each with their own permissions. Null disables it.
    /// </summary>
    public DockerTlsOptions? Tls { get; init; }

    /// <summary>The daemon's own socket, to which all work is delegated.</summary>
    public required string NodeSocketPath { get; init; }

    /// <summary>The node's directory: Docker's root directory, and the place for the output of builds.</summary>
    public string StateDirectory { get; init; } = Path.GetTempPath();

    /// <summary>The source of request ids.</summary>
    public required IIdSource Ids { get; init; }

    /// <summary>
    /// How long a connection may be idle, between requests or within a non-streaming one, before it is closed.
    /// </summary>
    public TimeSpan LongestSilence { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Counts all connections.</summary>
    public ConnectionCounts Connections { get; init; } = new();

    public required TimeProvider TimeProvider { get; init; }

    public required ILogger Logger { get; init; }
}
