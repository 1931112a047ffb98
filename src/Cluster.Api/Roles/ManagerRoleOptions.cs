using System.Collections.Immutable;
using System.Net.Security;
using Cluster.Model.Certificates;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Roles;

/// <summary>
/// The options of a manager. Cluster.Node fills in the identity, the daemon adds images, clock and loggers, and
/// Cluster.Manager reads them. The record is here because Node and Manager do not refer to each other.
/// </summary>
public sealed record ManagerRoleOptions
{
    public required ClusterId ClusterId { get; init; }

    public required NodeId NodeId { get; init; }

    public required ulong RaftMemberId { get; init; }

    public required ulong Incarnation { get; init; }

    /// <summary>The 32-byte key that encrypts log and snapshot writes.</summary>
    public required ImmutableArray<byte> DataKey { get; init; }

    /// <summary>Earlier keys, which decrypt data written before.</summary>
    public ImmutableArray<ImmutableArray<byte>> OlderDataKeys { get; init; } = [];

    /// <summary>
    /// Receives the cluster's autolock setting as far as this manager knows it, at startup and on each change. Must
    /// neither block nor throw.
    /// </summary>
    public Action<ClusterLock> LockChanged { get; init; } = static _ => { };

    /// <summary>host:port, on which this manager listens.</summary>
    public required string ListenAddress { get; init; }

    /// <summary>The host:port at which other nodes reach this manager.</summary>
    public required string AdvertiseAddress { get; init; }

    public required ClusterTrust Trust { get; init; }

    public required Func<SslStreamCertificateContext> ServerCertificate { get; init; }

    public required string LogDirectory { get; init; }

    /// <summary>The records of a new cluster; set only for its first manager.</summary>
    public BootstrapState? Bootstrap { get; init; }

    /// <summary>The host:port of existing managers through which a manager with an empty log joins.</summary>
    public ImmutableArray<string> JoinThrough { get; init; } = [];

    /// <summary>
    /// Called once before this manager registers with the others. From then on they may count on it, so it must be the
    /// same member after a restart.
    /// </summary>
    public Action JoinBegins { get; init; } = static () => { };

    /// <summary>The host:port of known managers, for a manager that was stopped while joining.</summary>
    public ImmutableArray<string> Managers { get; init; } = [];

    public bool IsStartedAgain => Bootstrap is null && JoinThrough.IsEmpty;

    /// <summary>
    /// Resolves an image name to the name with its current digest, looking on this machine, on other nodes, or in its
    /// registry.
    /// </summary>
    public Func<string, CancellationToken, Task<Result<string>>> FindImageAsync { get; init; } =
        static (reference, _) => Task.FromResult<Result<string>>(reference);

    /// <summary>Returns the image that was built or loaded on this machine under a familiar name, or null.</summary>
    public Func<string, CancellationToken, Task<V1.Image?>> FindOwnImageAsync { get; init; } =
        static (_, _) => Task.FromResult<V1.Image?>(null);

    /// <summary>This machine's services for images and builds, which the manager serves to the users of contexts.</summary>
    public IReadOnlyList<Grpc.Core.ServerServiceDefinition> ImageServices { get; init; } = [];

    /// <summary>
    /// Returns the platforms that an image declares, given its name with a digest; empty if they are unknown.
    /// </summary>
    public Func<string, CancellationToken, Task<ValueList<ImagePlatform>>> FindPlatformsAsync { get; init; } =
        static (_, _) => Task.FromResult<ValueList<ImagePlatform>>([]);

    /// <summary>Returns the ports that an image exposes, such as <c>80/tcp</c>; null if the image cannot be read.</summary>
    public Func<string, CancellationToken, Task<string[]?>> FindExposedPortsAsync { get; init; } =
        static (_, _) => Task.FromResult<string[]?>(null);

    /// <summary>
    /// Checks a registry's settings against the registry. Returns the error, or null if it accepts them.
    /// </summary>
    public Func<Registry, CancellationToken, Task<ClusterError?>> CheckRegistryAsync { get; init; } = static (_, _) =>
        Task.FromResult<ClusterError?>(null);

    /// <summary>Returns why an image's registry does not give it to a client with only the given logins, or null.</summary>
    public Func<Model.Parsing.ImageReference, IReadOnlyList<Registry>, CancellationToken, Task<string?>> CheckImageAccessAsync { get; init; } =
        static (_, _, _) => Task.FromResult<string?>("this manager cannot ask registries");

    /// <summary>Makes the image lookups that the calling method starts try these logins before the cluster's.</summary>
    public Action<IEnumerable<Registry>> UseLogins { get; init; } = static _ => { };

    /// <summary>Returns the nodes that answer this node's path probes. Must not block.</summary>
    public Func<IEnumerable<Model.Ids.NodeId>> ListAnsweringNodes { get; init; } = static () => [];

    /// <summary>
    /// How long this manager waits at least for a silent leader before it starts an election; null: 500 ms.
    /// </summary>
    public TimeSpan? ElectionTimeout { get; init; }

    /// <summary>The program that sets DNS records for an ACME server; empty if there is none.</summary>
    public string DnsHook { get; init; } = "";

    /// <summary>A directory in memory for lego's files, which include the key of the ACME account.</summary>
    public string LegoDirectory { get; init; } = "";

    /// <summary>Looks up the addresses of a host whose certificate order has failed.</summary>
    public Func<string, CancellationToken, Task<System.Net.IPAddress[]>> ResolveSiteAsync { get; init; } = System.Net.Dns.GetHostAddressesAsync;

    /// <summary>Null if this manager runs outside a daemon. It then syncs no stack with Git.</summary>
    public GitSyncOptions? Git { get; init; }

    /// <summary>Connects to the server for the dashboard's route. Null if this manager runs outside a daemon.</summary>
    public Func<CancellationToken, Task<Stream>>? OpenDashboardAsync { get; init; }

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;
}

/// <summary>The first records of a new cluster.</summary>
public sealed record BootstrapState(ClusterRecord Cluster, NodeRecord Node);
