using Cluster.Api.V1;
using Cluster.Metrics;
using Cluster.Node.Lifecycle;
using Cluster.Node.Local;
using Cluster.Node.Roles;
using Cluster.Rpc.Server;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Node;

/// <summary>
/// Hosts the daemon's local socket and, if the machine is a node, its roles. The socket answers from the start, even if
/// the roles cannot start.
/// </summary>
public sealed partial class NodeHost
{
    private const string StatusMethod = "/cluster.v1.LocalNode/GetStatus";
    private const string LookMethod = "/cluster.v1.Control/GetCluster";

    private readonly NodeOptions _options;
    private readonly NodeLifecycle _lifecycle;
    private readonly RpcServer _local;
    private readonly TimeProvider _timeProvider;
    private readonly ILogger _logger;

    /// <param name="alwaysServed">The machine's services that need no cluster, such as images.</param>
    public NodeHost(
        NodeOptions options,
        INodeRoles roles,
        IReadOnlyList<ServerServiceDefinition> alwaysServed,
        Random random,
        TimeProvider timeProvider,
        ILoggerFactory loggers)
    {
        (_options, _timeProvider) = (options, timeProvider);
        _logger = loggers.CreateLogger<NodeHost>();
        _lifecycle = new NodeLifecycle(options, roles, random, timeProvider, loggers.CreateLogger<NodeLifecycle>());
        _local = new RpcServer(new RpcServerOptions
        {
            Endpoints =
            [
                options.GiveSocket is { } give ? RpcEndpoint.Unix(options.LocalSocketPath, give) : RpcEndpoint.Unix(options.LocalSocketPath),
            ],
            Services = [LocalNode.BindService(new LocalNodeService(_lifecycle, options)), .. alwaysServed],
            ServerOfOthers = () => _lifecycle.Manager?.Server ?? throw new RpcException(WhyNoManager(_lifecycle.Status)),
            PrepareAuthorization = (_, peer, ct) => _lifecycle.Manager?.Server.PrepareAuthorizationAsync(LookMethod, peer, ct) ?? default,
            HeaderOfOthers = Api.Roles.GitSyncOptions.FollowerHeader, // only the manager checks the scope of a build
            Authorize = Authorize,
            OnUnhandled = (method, error) => LogUnhandled(_logger, method, error),
            StopGrace = TimeSpan.FromSeconds(1),
        });
    }

    /// <summary>Whether this machine is a node, even one that is locked or cannot start. Thread-safe.</summary>
    public bool IsInCluster => _lifecycle.Status.State != LifecycleState.Inactive;

    /// <summary>The node's state, as <c>cluster info</c> shows it, but without its session. Thread-safe.</summary>
    public GetNodeStatusResponse NodeStatus => new NodeStatusSnapshot(_lifecycle.Status, null, null).ToResponse(_options.Version);

    /// <summary>When the node's certificate becomes valid. Thread-safe.</summary>
    public DateTime CertificateNotBeforeUtc => _lifecycle.Status.CertificateNotBeforeUtc;

    /// <summary>
    /// Runs until it is cancelled, or throws when the manager role fails. The roles then stop, and containers keep
    /// running.
    /// </summary>
    public async Task RunAsync(CancellationToken ct)
    {
        Directory.CreateDirectory(_options.RunDirectory);
        Directory.CreateDirectory(_options.StateDirectory);
        await using (_lifecycle)
        {
            await using (_local)
            {
                await _local.StartAsync(ct);
                _options.SocketCreated?.Invoke(_options.LocalSocketPath);
                LogListening(_logger, _options.LocalSocketPath);
                await _lifecycle.ResumeAsync(ct);
                TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
                await using (ct.Register(cancelled.SetResult)) await await Task.WhenAny(cancelled.Task, _lifecycle.ManagerFailed);
                await _local.StopAsync(CancellationToken.None);
            }
        }
    }

    /// <summary>
    /// Authorizes the calls that this socket serves itself. Root may do everything. Users delegated by Docker's API
    /// over TLS may only read the node's status, if they may read the cluster; they have no access to the machine.
    /// </summary>
    private Status Authorize(string method, RpcPeer peer)
    {
        if (peer.IsLocal) return Status.DefaultSuccess;
        Status verdict = _lifecycle.Manager?.Server.Authorize(LookMethod, peer) ?? WhyNoManager(_lifecycle.Status);
        return verdict.StatusCode != StatusCode.OK || method == StatusMethod ? verdict : new Status(
            StatusCode.PermissionDenied,
            $"{method} requires root on this machine: a user certificate gives access to the cluster, not to one machine's images and volumes");
    }

    private static Status WhyNoManager(LifecycleStatus status) => status switch
    {
        { State: LifecycleState.Starting } => new(StatusCode.Unavailable, "this node is starting"),
        { State: LifecycleState.Locked } => new(
            StatusCode.FailedPrecondition, "this node is locked: run 'cluster node unlock' here, or this command on another manager"),
        { State: LifecycleState.Error, Error: var error } => new(
            StatusCode.FailedPrecondition,
            $"this node is in a cluster, and is not running ({error.TrimEnd('.')}): it starts automatically once that is fixed"),
        { Managers: { IsEmpty: false } managers } => new(
            StatusCode.FailedPrecondition, $"this node is not a manager: run the command on one ({string.Join(", ", managers)})"),
        { State: LifecycleState.Inactive } => new(
            StatusCode.FailedPrecondition,
            "this node is not a manager: it is not part of a cluster; 'cluster node init' creates one, 'cluster node join' joins one"),
        _ => new(StatusCode.FailedPrecondition, "this node is not a manager: run the command on one"),
    };

    [LoggerMessage(Level = LogLevel.Information, Message = "clusterd listens on {Path}")]
    private static partial void LogListening(ILogger logger, string path);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Method} failed unexpectedly")]
    private static partial void LogUnhandled(ILogger logger, string method, Exception error);

    /// <summary>
    /// Writes whether this machine is a node, and how long its certificate remains valid. Thread-safe.
    /// </summary>
    public void WriteMetrics(MetricsText text)
    {
        LifecycleStatus status = _lifecycle.Status;
        text.Gauge(
            "cluster_daemon_state",
                "1 for this machine's current state: inactive means in no cluster, locked means waiting for 'cluster node unlock'.",
            Enum.GetValues<LifecycleState>()
                .Select(state => new Sample(state == status.State ? 1 : 0, ("state", state.ToString().ToLowerInvariant()))));
        if (status.CertificateNotAfterUtc == default) return;
        text.Gauge(
            "cluster_certificate_remaining_seconds", "Time until this node's certificate expires. It is renewed after 50 to 80 % of its lifetime.",
            (status.CertificateNotAfterUtc - _timeProvider.GetUtcNow().UtcDateTime).TotalSeconds);
        text.Gauge(
            "cluster_certificate_lifetime_seconds", "Total lifetime of this node's certificate.",
            (status.CertificateNotAfterUtc - status.CertificateNotBeforeUtc).TotalSeconds);
    }
}
