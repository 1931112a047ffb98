using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Api.Roles;
using Cluster.Containers;
using Cluster.Manager;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Recovery;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Network;
using Cluster.Node.Roles;
using Cluster.Volumes;
using Microsoft.Extensions.Logging;

namespace Cluster.Daemon.Wiring;

/// <summary>Implements a node's roles with Cluster.Manager and Cluster.Agent.</summary>
internal sealed class DaemonRoles(
    DaemonOptions options, ContainerEngine engine, VolumeEngine volumeEngine, NetworkDriver network, StandaloneContainers containers,
    HostChecks checks, HeapTrimmer heap, string version, TimeProvider timeProvider, ILoggerFactory loggers)
    : INodeRoles
{
    private volatile RunningManager? _manager;
    private volatile RunningAgent? _agent;

    /// <summary>Null unless the role is running. Thread-safe.</summary>
    public RunningManager? Manager => _manager is { Completion.IsCompleted: false } manager ? manager : null;

    /// <summary>Null unless the role is running. Thread-safe.</summary>
    public RunningAgent? Agent => _agent is { Completion.IsCompleted: false } agent ? agent : null;

    /// <summary>The services that a manager also serves on its port. Set before any role starts.</summary>
    public IReadOnlyList<Grpc.Core.ServerServiceDefinition> ImageServices { get; set; } = [];

    /// <summary>Connects to the server for the dashboard's route. Set before any role starts.</summary>
    public Func<CancellationToken, Task<Stream>>? OpenDashboardAsync { get; set; }

    public async Task<Result<BootstrapState>> BootstrapAsync(BootstrapRequest request, CancellationToken ct)
    {
        if (request.Spec.EncryptsTraffic && network.Encryption.Obstacle is { Length: > 0 } obstacle)
            return ClusterError.FailedPrecondition($"this node cannot encrypt traffic: {obstacle}");
        Result<(ClusterRecord Cluster, NodeRecord Node)> founded = await ClusterBootstrap.BootstrapAsync(
            request.CsrDer,
            request.AdvertiseAddress,
            request.RaftMemberId,
            request.Spec,
            request.Root,
            request.Availability,
            request.Name,
            new SystemIds(),
            timeProvider,
            ct);
        return founded.Error is { } error ? error : new BootstrapState(founded.Value.Cluster, founded.Value.Node);
    }

    public ulong ForceNewCluster(ForceNewClusterRequest request)
    {
        LogIdentity old = new(request.DirectoryOf(request.Incarnation), request.ClusterId, request.Incarnation, request.RaftMemberId, request.DataKey)
        {
            OlderDataKeys = request.OlderDataKeys,
        };
        return ClusterRecovery.ForceNewCluster(old, request.NodeId, request.AdvertiseAddress, request.DirectoryOf, timeProvider.GetUtcNow());
    }

    public async Task<Result<RestoredCluster>> RestoreAsync(RestoreRequest request, CancellationToken ct)
    {
        ValueList<string> volumes = engine.VolumeNames.Take(Model.Volumes.NodeInventory.MaxVolumes).ToValueList();
        Result<(ClusterRecord Cluster, NodeRecord Node, ulong Incarnation)> restored = await ClusterRecovery.RestoreAsync(
            request.Backup, request.CsrDer, request.Hostname, volumes, request.RaftMemberId, request.AdvertiseAddress,
            request.DataKey, request.DirectoryOf, new SystemIds(), timeProvider, request.RevokesIdentities, ct);
        return restored.Error is { } error
            ? error
            : new RestoredCluster(restored.Value.Cluster, restored.Value.Node, restored.Value.Incarnation);
    }

    public async Task<IManagerRole> StartManagerAsync(ManagerRoleOptions settings, CancellationToken ct) =>
        _manager = new RunningManager(await ManagerRole.StartAsync(
            settings with
            {
                FindImageAsync = FindImageAsync,
                FindOwnImageAsync = (name, token) => Cluster.Agent.Images.ImageServices.FindOwnAsync(engine.Images, name, token),
                ImageServices = ImageServices,
                FindPlatformsAsync = FindPlatformsAsync,
                FindExposedPortsAsync = engine.Images.FindExposedPortsAsync,
                CheckImageAccessAsync = engine.CheckImageAccessAsync,
                CheckRegistryAsync = CheckRegistryAsync,
                UseLogins = RequestLogins.Use,
                ListAnsweringNodes = () =>
                    network.Paths.Peers.Where(static path => path.State == Model.Paths.PathState.Healthy).Select(static path => path.Peer),
                ElectionTimeout = options.ElectionTimeout,
                DnsHook = options.DnsHook,
                LegoDirectory = Path.Combine(options.RunDirectory, "lego"),
                OpenDashboardAsync = OpenDashboardAsync,
                Git = new GitSyncOptions(
                    Path.Combine(options.StateDirectory, "git"), Path.Combine(options.RunDirectory, "git"),
                    Path.Combine(AppContext.BaseDirectory, "cluster"), Path.Combine(options.RunDirectory, "clusterd.sock")),
                TimeProvider = timeProvider,
                Loggers = loggers,
            },
            ct));

    public Task<IAgentRole> StartAgentAsync(AgentRoleOptions settings, CancellationToken ct) =>
        Task.FromResult<IAgentRole>(_agent = new RunningAgent(
            settings, options, engine, volumeEngine, network, containers, checks, ForgetSecrets, version, timeProvider, loggers));

    /// <summary>Ends when the event loops of the running roles have responded. A locked or starting node has none.</summary>
    public async Task PingAsync(CancellationToken ct)
    {
        if (Manager is { } manager) await Task.WhenAny(manager.PingAsync(ct), manager.Completion);
        if (Agent is { } agent) await Task.WhenAny(agent.PingAsync(ct), agent.Completion);
    }

    public Task RemoveTasksAsync(CancellationToken ct)
    {
        network.Proxy?.UseSecrets([]);
        return TaskCleanup.RemoveAsync(engine, containers, timeProvider, ct);
    }

    public Task<Api.V1.ResolvedImage?> FindNewestImageAsync(Model.Parsing.ImageReference image, CancellationToken ct) =>
        Manager?.FindNewestImageAsync(image, ct) ?? Task.FromResult<Api.V1.ResolvedImage?>(null);

    /// <summary>Skipped on a manager, which has all secrets and configs in memory anyway.</summary>
    private void ForgetSecrets()
    {
        if (Manager is null) heap.Forget();
    }

    private async Task<Result<string>> FindImageAsync(string reference, CancellationToken ct)
    {
        try
        {
            return await engine.Images.ResolveAsync(reference, ct);
        }
        catch (RuntimeException e)
        {
            return ClusterError.NotFound(e.Message);
        }
    }

    private async Task<ValueList<ImagePlatform>> FindPlatformsAsync(string reference, CancellationToken ct)
    {
        try
        {
            return await engine.Images.PlatformsAsync(reference, ct);
        }
        catch (RuntimeException)
        {
            return []; // each node sees for itself
        }
    }

    private async Task<ClusterError?> CheckRegistryAsync(Registry registry, CancellationToken ct)
    {
        try
        {
            await engine.CheckRegistryAsync(registry, ct);
            return null;
        }
        catch (RuntimeException e)
        {
            return ClusterError.FailedPrecondition(e.Message);
        }
    }
}
