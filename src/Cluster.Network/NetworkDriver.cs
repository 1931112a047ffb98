using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Cluster.Network.Bridge;
using Cluster.Network.Discovery;
using Cluster.Network.Dns;
using Cluster.Network.Encryption;
using Cluster.Network.Forwarding;
using Cluster.Network.Ipvs;
using Cluster.Network.Mesh;
using Cluster.Network.NameServer;
using Cluster.Network.Namespaces;
using Cluster.Network.Overlay;
using Cluster.Network.Rules;
using Cluster.Network.Verification;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network;

/// <summary>
/// The <see cref="INetworkDriver"/> with a NAT bridge on each node, overlay networks between nodes, and the routing
/// mesh. It works in the network namespace in which it is created and called. Allocations are recorded in the kernel
/// (names, aliases, tables), so nothing needs to be remembered: each operation lists, compares and changes. One
/// operation runs at a time.
/// </summary>
public sealed partial class NetworkDriver : ILocalNetworkDriver, IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly RouteSocket _routes = new();
    private readonly NamespaceStore _namespaces;
    private readonly OverlayNetworks _overlays;
    private readonly OverlayNetworks _bridges;
    private readonly Nameservers _nameservers;
    private readonly ServiceDiscovery _naming;
    private readonly ListenerWatch _listeners;
    private readonly AppliedRules _firewall = new();
    private readonly AppliedRules _tunnels = new();
    private readonly WireGuardKeys _keys;
    private readonly WireGuardTunnel _encryption;
    private readonly TrafficTunnel _traffic;
    private readonly EncryptionReporter _reporter;
    private readonly InterfaceMtus _mtus;
    private readonly Resets.ConnectionResets _resets;
    private readonly ILogger<NetworkDriver> _logger;
    private NetworkOptions _options;
    private TaskBridge _bridge;
    private MeshInstaller _mesh;
    private IpvsSocket? _ipvs;

    /// <summary>The managers' table, without the tasks that this node avoids.</summary>
    private NetworkTable _table = NetworkTable.Empty;

    /// <summary>
    /// Until this is set, the cluster's state in the kernel is from the previous process, and is left alone.
    /// </summary>
    private bool _isTold;

    /// <summary>The reason why this node cannot reach the other nodes, if there are any.</summary>
    private string? _apart;
    private bool _filtersBridges = DeviceSettings.FiltersBridges;

    /// <summary>The mesh's last change failed.</summary>
    private bool _isMeshBehind;
    private int _failures;

    /// <exception cref="FormatException">The bridge subnet is invalid.</exception>
    public NetworkDriver(NetworkOptions options, ILogger<NetworkDriver> logger)
    {
        if (options.BridgeSubnet is { } subnet) BridgeSubnets.Parse(subnet);
        (_options, _logger) = (options, logger);
        _namespaces = new NamespaceStore(options.TaskNamespaceDirectory);
        _keys = new WireGuardKeys(options.RunDirectory, () => _options.TunnelPort + 1, options.TimeProvider);
        TunnelContacts contacts = new(options.TimeProvider);
        _encryption = new WireGuardTunnel(_keys, () => _options.TunnelPort, _routes, contacts);
        _reporter = new EncryptionReporter(_keys, contacts);
        _traffic = new TrafficTunnel(_keys, _routes, contacts, _reporter.Answered);
        _overlays = new OverlayNetworks(Path.Combine(options.RunDirectory, "networks"), _routes, _encryption);
        _bridges = new OverlayNetworks(Path.Combine(options.RunDirectory, "bridges"), _routes, _encryption);
        _mtus = new InterfaceMtus(_overlays, _namespaces);
        _nameservers = new Nameservers(options.ResolverFiles);
        _naming = new ServiceDiscovery(_namespaces, (INameServer?)options.NameServer ?? new InProcessNameServer(options, logger));
        _routed = new RoutedSubnets(options);
        _listeners = new ListenerWatch(logger);
        _firewalls = new Firewalls.FirewallWatch(logger);
        _paths = new Paths.PathProber(Path.Combine(options.RunDirectory, "paths"), _routes, logger);
        (_bridge, _mesh) = MakeParts();
        _resets = new Resets.ConnectionResets(_namespaces, _routes, () => _fastPath, () => _bridge.Addresses(), logger);
    }

    internal Doctor.DriverState State => new(_options, Volatile.Read(ref _failures), _isMeshBehind, NeedsWireGuard, EncryptsTraffic);

    /// <summary>Sets the cluster's port for overlay traffic, if it differs from the one in the options.</summary>
    public Task UseTunnelPortAsync(int port, CancellationToken ct) => LockedAsync("change the port of overlay networks", () =>
    {
        if (port == _options.TunnelPort) return Task.FromResult(false);
        _options = _options with { TunnelPort = port };
        (_bridge, _mesh) = MakeParts(); // all that they know they read from the kernel
        return Task.FromResult(true);
    }, ct);

    public Task<NetworkSandbox> AttachAsync(NetworkRequest request, CancellationToken ct) =>
        LockedAsync($"attach task {request.TaskId} to the network", async () =>
        {
            NetworkSandbox sandbox = await AttachLockedAsync(request, ct);
            bool hasPrivatePorts = request.HostPorts.Any(static port => !port.Restrictions.IsEmpty);
            FollowTask(isPublished: hasPrivatePorts || OverlayOf(request).Count < request.Addresses.Count);
            await ApplyFastPathAsync();
            return sandbox;
        }, ct);

    public Task DetachAsync(TaskId taskId, CancellationToken ct) => LockedAsync($"detach task {taskId} from the network", async () =>
    {
        await DetachLockedAsync(taskId);
        FollowTask(isPublished: false);
        await ApplyFastPathAsync();
        return true;
    }, ct);

    public Task CloseAsync(NetworkRequest request, CancellationToken ct) => LockedAsync($"block connections to task {request.TaskId}", async () =>
    {
        if (!request.HostPorts.IsEmpty) _bridge.Close(request.TaskId);
        if (_attached.TryGetValue(request.TaskId, out NetworkRequest? open)) _attached[request.TaskId] = open with { HostPorts = [] };
        if (request.HostPorts.Any(static port => !port.Restrictions.IsEmpty)) ApplyPrivatePorts();
        await _namespaces.RunAsync(request.TaskId.ToString(), () => Nftables.Apply(ConnectionDrainRules.Rules));
        return true;
    }, ct);

    public Task ReconcileAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) =>
        LockedAsync("reconcile the network of the tasks", async () =>
        {
            await ReconcileLockedAsync(wanted, ct);
            return true;
        }, ct);

    public Task<IReadOnlyList<string>> VerifyAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) =>
        LockedAsync<IReadOnlyList<string>>("verify the network of the tasks", async () =>
        {
            NetworkSnapshot before = await ReadKernelAsync(ct);
            await ReconcileLockedAsync(wanted, ct);
            await ApplyLockedAsync(ct);
            FollowDocker();
            List<NetworkObstacle> obstacles = [.. FindFirewalls().Select(static found => new NetworkObstacle(found.Line, BlocksTraffic: true))];
            if (_apart is not null) obstacles.Add(new NetworkObstacle(_apart, BlocksTraffic: true));
            obstacles.AddRange(_fastPathObstacles.Select(static found => new NetworkObstacle(found, BlocksTraffic: false)));
            return [.. (await ReadKernelAsync(ct)).Since(before), .. obstacles.Select(static obstacle => obstacle.ToLine())];
        }, ct);

    public Task ApplyAsync(NetworkTable table, CancellationToken ct) => LockedAsync("apply the network configuration of the managers", async () =>
    {
        await _resets.FollowAsync(table);
        string? apart = table.Nodes.Count > 1 ? Underlay.WhyApart(table.NodeAddress) : null;
        if (apart is not null && apart != _apart) LogApart(apart);
        _apart = apart;
        bool isFirst = !_isTold;
        (_table, _isTold) = (WithPossibleIpv6(Underlay.WithinReach(table)), true);
        _guards.Follow(_table);
        Underlay underlay = FindUnderlay() ?? Underlay.Usual;
        _paths.UseTable(_table, underlay);
        _linkFindings = Doctor.NarrowLink.Check(table, underlay);

        // A restarted daemon must not offer the tasks that a firewall blocks, not even until its first maintenance.
        Func<Task>[] checks = isFirst ? [Steps.Of(WatchFirewalls)] : [];
        await Steps.DoAllAsync([.. checks, Steps.Of(Decide), () => ApplyLockedAsync(ct)], ct);
        return true;
    }, ct);

    /// <summary>Removes everything that any instance of the driver created. For tests and benchmarks.</summary>
    public Task DestroyAsync(CancellationToken ct) => LockedAsync("remove the network of the tasks", async () =>
    {
        (_table, _isTold) = (NetworkTable.Empty, true);
        await RemoveFastPathAsync();
        await _resets.FollowAsync(NetworkTable.Empty);
        await RemoveOthersAsync([]);
        await _overlays.ApplyAsync(_table, null, ct);
        await ConnectProbesAsync();
        await _bridges.ApplyAsync(_local = NetworkTable.Empty, null, ct);
        _mesh.Remove();
        _knowsTasks = true;
        ApplyPrivatePorts();
        _bridge.Remove();
        _firewall.Forget();
        _firewalls.FollowDocker(_bridge.Rules, []);
        ApplyListeners();
        GuardTunnels();
        _traffic.Remove();
        _encryption.Remove();
        _keys.Forget();
        return true;
    }, ct);

    public void Dispose()
    {
        _fastPath?.Dispose();
        _naming.Dispose();
        _paths.Dispose();
        _traffic.Dispose();
        _encryption.Dispose();
        _overlays.Dispose();
        _bridges.Dispose();
        _ipvs?.Dispose();
        _routes.Dispose();
        _turn.Dispose();
    }

    /// <summary>Reconciles from scratch, without assuming that the kernel's state is unchanged.</summary>
    private async Task ReconcileLockedAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct)
    {
        RestoreForwarding();
        await RemoveOthersAsync(wanted.Where(request => request.Mode != NetworkMode.Host).Select(request => request.TaskId).ToHashSet());
        _knowsTasks = true;
        await RestoreLockedAsync(wanted, ct);
        RemoveUnusedFirewall();
    }

    private async Task RestoreLockedAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct)
    {
        _overlays.Forget();
        _naming.Forget();
        _paths.Forget();
        _mesh.Forget();
        _listeners.Forget();
        _privateHostPorts.Forget();
        _privateRoutes.Forget();
        _tunnels.Forget();
        _firewall.Forget();
        _encryption.Forget();
        _traffic.Forget();
        GuardTunnels();
        IEnumerable<Func<Task>> attaching =
            wanted.OrderBy(request => request.TaskId).Select(request => (Func<Task>)(() => AttachLockedAsync(request, ct)));
        await Steps.DoAllAsync(
            [() => EncryptAsync(ct), ConnectProbesAsync, .. attaching, Steps.Of(ApplyMesh), () => ApplyFastPathAsync(checks: true)], ct);
    }

    private async Task ApplyLockedAsync(CancellationToken ct)
    {
        if (!_table.Networks.IsEmpty) GuardTunnels(); // before there is one
        if (HasFirewalledTasks) ApplyFirewall();
        await Steps.DoAllAsync(
            [
                () => EncryptAsync(ct), ConnectProbesAsync, () => _overlays.ApplyAsync(_table, FindUnderlay(), ct), () => _naming.ApplyAsync(_table),
                () => _mtus.ApplyAsync(_table, FindUnderlay()), Steps.Of(ApplyMesh), () => ApplyFastPathAsync(), Steps.Of(ReportEncryption),
            ],
            ct);
        GuardTunnels();
        if (!NeedsWireGuard) _encryption.Remove();
    }

    private int[] OwnPorts => [.. _options.ReservedPorts, .. Enumerable.Range(_options.TunnelPort, 1 + ClusterPorts.ForEncryption)];

    private MeshBypass Bypass => new(OwnPorts, IsLoopbackAnswered: !DeviceSettings.FiltersBridges);

    private (TaskBridge Bridge, MeshInstaller Mesh) MakeParts()
    {
        MeshBypass bypass = Bypass;
        return (new TaskBridge(_options, bypass, _routes), new MeshInstaller(_options.BridgeName, bypass, _routes, ChooseBalancer));
    }

    private ValueList<AttachedAddress> OverlayOf(NetworkRequest request) =>
        request.Addresses.Where(own => !_table.Networks.Any(network => network.IsIngress && network.Id == own.NetworkId)).ToValueList();

    /// <summary>Whether the task is on internal networks only.</summary>
    private bool IsInternal(NetworkRequest request) => OverlayOf(request) is { IsEmpty: false } overlay
        && !Known.Any(network => !network.IsInternal && overlay.Any(own => own.NetworkId == network.Id));

    private async Task<NetworkSandbox> AttachLockedAsync(NetworkRequest request, CancellationToken ct)
    {
        if (request.Mode == NetworkMode.Host) return new NetworkSandbox(NetworkMode.Host, null, [], []);
        string name = request.TaskId.ToString(), path = _namespaces.PathOf(name);
        using RouteSocket inside = await _namespaces.EnsureAsync(name, PrepareTask);
        if (inside.FindLink("lo") is { } loopback) inside.SwitchOn(loopback);
        if (request.Mode == NetworkMode.None) return new NetworkSandbox(NetworkMode.None, path, [], []);

        bool isNew = inside.FindLink(TaskDevice.PeerName) is null;
        using SafeFileHandle taskNamespace = _namespaces.Open(name);
        ValueList<AttachedAddress> overlay = OverlayOf(request);
        bool isInternal = IsInternal(request);
        CheckSubnets(overlay);
        if (isNew) CheckEncryption(request);
        RestoreForwarding();
        if (request.IsFirewalled) ApplyFirewall();
        (IPAddress address, IPAddress node) = _bridge.Plug(request, isInternal, inside, taskNamespace);
        if (overlay.Any(own => IsEncrypted(own.NetworkId))) await EncryptAsync(ct);
        foreach (AttachedAddress own in overlay)
            await PlaceOf(own.NetworkId).PlugAsync(request.TaskId, own, TaskDevice.NameInside(own.Address, inside.Links()), inside, taskNamespace);
        _attached[request.TaskId] = request;
        if (isInternal) _internal.Add(request.TaskId);
        else _internal.Remove(request.TaskId);
        ValueList<NetworkId> networks = overlay.Select(static own => own.NetworkId).ToValueList();
        await _bridges.UnplugAsync(request.TaskId, networks);
        if (_naming.IsElsewhere(request.TaskId, networks)) await _overlays.UnplugAsync(request.TaskId, networks);
        ValueList<IPAddress> given = Nameservers.FromSpec(request.Nameservers);
        ValueList<string> others = !given.IsEmpty ? request.Nameservers : _nameservers.ForContainers();
        bool isAsked = !overlay.IsEmpty || others.IsEmpty;
        if (isAsked || (!isNew && await _naming.KnowsAsync(request.TaskId)))
            await _naming.AttachAsync(request.TaskId, networks, given, isInternal);
        return new NetworkSandbox(
            NetworkMode.Bridge,
            path,
            [.. overlay.SelectMany(AddressesOf), address.ToString()],
            isAsked ? [DnsListener.Address.ToString()] : others)
        {
            NodeAddress = node.ToString(),
        };
    }

    private async Task DetachLockedAsync(TaskId taskId)
    {
        _attached.Remove(taskId, out NetworkRequest? request);
        _internal.Remove(taskId);
        await _naming.DetachAsync(taskId);
        await _overlays.UnplugAsync(taskId);
        await _bridges.UnplugAsync(taskId);
        _bridge.Unplug(taskId);
        _namespaces.Remove(taskId.ToString());
        if (request is { IsFirewalled: true }) RemoveUnusedFirewall();
    }

    private async Task RemoveOthersAsync(HashSet<TaskId> wanted)
    {
        foreach (string name in _namespaces.List())
        {
            if (!TaskId.TryParse(name, out TaskId taskId) || wanted.Contains(taskId)) continue;
            LogLeftOver(taskId);
            await DetachLockedAsync(taskId);
        }

        _bridge.RemoveOthers(wanted);
    }

    /// <summary>Local tasks are in the mesh under their bridge addresses, so the mesh changes when they do.</summary>
    private void ApplyMesh()
    {
        _isMeshBehind = true;
        try
        {
            RestoreForwarding();
            ApplyPrivatePorts();

            // Reading the tasks' addresses lists all devices of the node.
            if (_table.FindIngress() is not null && RoutingMesh.Read(_table, _bridge.Addresses(), _guards.Current) is { } state)
            {
                if (EncryptsTraffic) GuardTunnels(); // also if that failed when the table arrived
                if (FindUnderlay() is { } underlay) _mesh.Apply(state, underlay, _bridge.Ensure(), _interfaces);
            }
            else if (_isTold)
            {
                _mesh.Remove();
            }
        }
        finally
        {
            TellProxy();
        }

        _isMeshBehind = false;
        ApplyListeners();
    }

    /// <summary>
    /// A task without published ports does not wait for a mesh that this node cannot set up. The setup is retried every
    /// few seconds.
    /// </summary>
    private void FollowTask(bool isPublished)
    {
        try
        {
            ApplyMesh();
        }
        catch (Exception e) when (!isPublished && e is IOException or UnauthorizedAccessException)
        {
            LogNoMesh(e.Message);
        }
    }

    private void GuardTunnels()
    {
        if (_isTold) _tunnels.Apply(_table.Networks.IsEmpty ? TunnelRules.Removal : TunnelRules.Render(_options.TunnelPort, _table));
    }

    private bool HasFirewalledTasks => _attached.Values.Any(static request => request.IsFirewalled);

    /// <summary>Until the table of nodes arrives, the rules that an earlier process has left know them better.</summary>
    private void ApplyFirewall()
    {
        if (_isTold || !_bridge.Rules.Contains(TeamFirewallRules.Name)) _firewall.Apply(TeamFirewallRules.Render(_table));
    }

    private void RemoveUnusedFirewall()
    {
        if (HasFirewalledTasks || !_bridge.Rules.Contains(TeamFirewallRules.Name)) return;
        _firewall.Forget();
        _firewall.Apply(TeamFirewallRules.Removal);
    }

    /// <summary>Called only when the first port is published, because probing for IPVS may load its module.</summary>
    private ILoadBalancer ChooseBalancer()
    {
        string? obstacle = null;
        if (_options.UsesIpvs) _ipvs ??= IpvsSocket.TryOpen(out obstacle);
        if (obstacle is not null) LogIncompleteIpvs(obstacle);
        LogBalancer(_ipvs is null ? "nftables" : "IPVS");
        return _ipvs is null ? new NftablesBalancer() : new IpvsBalancer(_ipvs);
    }

    private Underlay? FindUnderlay() =>
        Underlay.Find(_table.NodeAddress, _options.TunnelPort, _routes) is { } found ? found with { IsInWireGuard = EncryptsTraffic } : null;

    private async Task<T> LockedAsync<T>(string operation, Func<Task<T>> body, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            return await body();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _failures++;
            throw new RuntimeException($"{operation}: {e.Message}", IsTemporary: true, e);
        }
        finally
        {
            _turn.Release();
        }
    }
}
