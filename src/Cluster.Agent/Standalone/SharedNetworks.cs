using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Shares the node's network driver between two users that do not know of each other: the cluster's agent, which sees
/// an <see cref="INetworkDriver"/>, and the standalone containers. Reconciling for one includes the desired state of
/// the other, and no port is given to both. A network that several containers share exists as long as any of them runs.
/// </summary>
/// <param name="driver">The underlying network driver.</param>
/// <param name="cluster">The attachments of standalone containers to cluster networks.</param>
/// <param name="networks">Returns the local networks.</param>
/// <param name="find">Returns a standalone container, or null if it has been removed.</param>
internal sealed class SharedNetworks(
    ILocalNetworkDriver driver, ClusterAttachments cluster, Func<IReadOnlyList<NetworkRecord>> networks, Func<TaskId, StandaloneContainer?> find)
    : INetworkDriver, IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>The standalone containers whose network is set up.</summary>
    private readonly Dictionary<TaskId, StandaloneContainer> _local = [];

    /// <summary>Maps each running container to the container whose network it uses.</summary>
    private readonly Dictionary<TaskId, TaskId> _owners = [];

    /// <summary>
    /// Running containers that must be attached again: resources such as DNS servers ended with the previous daemon
    /// process, or their networks have changed.
    /// </summary>
    private readonly HashSet<TaskId> _lacking = [];

    /// <summary>The addresses that each container is attached with, including those on cluster networks.</summary>
    private readonly Dictionary<TaskId, ValueList<AttachedAddress>> _attached = [];

    private readonly Dictionary<TaskId, NetworkRequest> _ofCluster = [];
    private NetworkTable _table = NetworkTable.Empty;
    private NetworkTable? _told;

    /// <summary>
    /// Registers a container that may have run before this process, so that it keeps its network. Must be called before
    /// any other member.
    /// </summary>
    public void Remember(StandaloneContainer container)
    {
        if (OwnerOf(container) is not { } owner) return;
        _owners[container.Id] = owner.Id;
        _local[owner.Id] = owner;
        _lacking.Add(owner.Id);
        cluster.Remember(owner);
    }

    public Task<ValueList<Subnet>> ReadOccupiedAsync(CancellationToken ct) => driver.ReadOccupiedAsync(ct);

    /// <exception cref="RuntimeException">One of the container's ports is in use, or the managers reject its attachment
    /// to a cluster network.</exception>
    public async Task<NetworkSandbox> AttachLocalAsync(StandaloneContainer container, CancellationToken ct)
    {
        StandaloneContainer owner = await LockedAsync(() => ExpectAsync(container, ct), ct);
        await cluster.WaitAsync(owner.Id, ct); // nobody else waits for the managers
        return await LockedAsync(() => AttachLockedAsync(owner, ct), ct);
    }

    /// <summary>
    /// Asks the managers whether a running container may join these cluster networks. If not, it keeps its current
    /// ones.
    /// </summary>
    /// <exception cref="RuntimeException">The managers reject the request.</exception>
    public async Task AskAsync(StandaloneContainer container, CancellationToken ct)
    {
        try
        {
            // A restart replaces the request, as does the start of a container that shares the network.
            while (cluster.Want(container)) await cluster.WaitAsync(container.Id, ct);
            CheckSubnets(cluster.Complete(container));
        }
        catch (Exception)
        {
            if (find(container.Id) is { } present) cluster.Want(present);
            throw;
        }
        finally
        {
            if (find(container.Id)?.Status.State != LocalState.Running) cluster.Forget(container.Id); // it has ended meanwhile
        }
    }

    private async Task<StandaloneContainer> ExpectAsync(StandaloneContainer container, CancellationToken ct)
    {
        StandaloneContainer owner = OwnerOf(container)
            ?? throw new RuntimeException(
                $"container {container.Spec.NetworkOf}, whose network {container.Name} uses, no longer exists: recreate this container",
                IsTemporary: false);
        foreach (LocalPort port in owner.Network.Ports)
            if ((await FindLocalUserAsync(port, owner.Id, ct) ?? FindClusterUser(port, owner.Id)) is { } user) throw Taken(port, user);
        _owners[container.Id] = owner.Id;
        _local[owner.Id] = owner;
        cluster.Want(owner);
        return owner;
    }

    /// <summary>
    /// Updates a running container: attaches its desired networks, recreates resources that ended with an earlier
    /// process, and publishes its current name.
    /// </summary>
    /// <returns>Null if nothing changed except possibly the name.</returns>
    public async Task<NetworkSandbox?> KeepLocalAsync(StandaloneContainer container, CancellationToken ct)
    {
        if (container.NetworkOwner == container.Id && cluster.Want(container)) await cluster.WaitAsync(container.Id, ct);
        return await LockedAsync<NetworkSandbox?>(async () =>
        {
            if (OwnerOf(container) is not { } owner) return null;
            if (_local.GetValueOrDefault(owner.Id)?.Places != owner.Places) _lacking.Add(owner.Id);
            _local[owner.Id] = owner;
            if (IsUntold(owner)) return null;
            if (_lacking.Contains(owner.Id) || (owner.Id == container.Id && container.Status.Attached != container.Places))
                return await AttachLockedAsync(owner, ct);
            await TellAsync(ct);
            return null;
        }, ct);
    }

    /// <param name="taskId">A container that no longer runs.</param>
    /// <param name="isRemoved">The container is being removed: containers that share its network lose that network, and
    /// its addresses are freed.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task DetachLocalAsync(TaskId taskId, bool isRemoved, CancellationToken ct)
    {
        await LockedAsync(() => DetachLockedAsync(taskId, isRemoved, ct), ct);
        await cluster.WhenReleasedAsync(taskId, ct);
    }

    private async Task<bool> DetachLockedAsync(TaskId taskId, bool isRemoved, CancellationToken ct)
    {
        TaskId owner = _owners.GetValueOrDefault(taskId, taskId);
        if (!(isRemoved && owner == taskId) && _owners.Any(user => user.Value == owner && user.Key != taskId)) return _owners.Remove(taskId);
        await driver.DetachAsync(owner, ct);
        _owners.Remove(taskId);
        _lacking.Remove(owner);
        _local.Remove(owner);
        _attached.Remove(owner);
        cluster.Forget(owner);
        await TellAsync(ct);
        return true;
    }

    /// <summary>Updates the driver after a local network was added or removed.</summary>
    public Task FollowAsync(CancellationToken ct) => LockedAsync(async () =>
    {
        await TellAsync(ct);
        return true;
    }, ct);

    public Task<NetworkSandbox> AttachAsync(NetworkRequest request, CancellationToken ct) => LockedAsync(async () =>
    {
        foreach (LocalPort port in request.Ports)
            if (await FindLocalUserAsync(port, request.TaskId, ct) is { } user) throw Taken(port, user + " of this machine");
        _ofCluster[request.TaskId] = request;
        return await driver.AttachAsync(request, ct);
    }, ct);

    public Task DetachAsync(TaskId taskId, CancellationToken ct) => LockedAsync(async () =>
    {
        await driver.DetachAsync(taskId, ct);
        return _ofCluster.Remove(taskId);
    }, ct);

    public Task ReconcileAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) => LockedAsync(async () =>
    {
        try
        {
            await TellAsync(ct);
        }
        catch (RuntimeException)
        {
            // The error is reported when one of those containers is attached. The cluster's tasks must not wait for it.
        }

        await driver.ReconcileAsync(WithLocal(wanted), ct);
        return true;
    }, ct);

    public Task<IReadOnlyList<string>> VerifyAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) =>
        LockedAsync(() => driver.VerifyAsync(WithLocal(wanted), ct), ct);

    /// <summary>
    /// Applies the table, and updates standalone containers to the attachments that the managers granted.
    /// </summary>
    public Task ApplyAsync(NetworkTable table, CancellationToken ct) => LockedAsync(async () =>
    {
        _table = table;
        cluster.Networks = table.Networks;
        cluster.Take(table.Attachments); // whoever waits for it has its turn when the networks are there
        await driver.ApplyAsync(table, ct);
        StandaloneContainer[] others =
            [.. _local.Values.Where(container => _attached.TryGetValue(container.Id, out ValueList<AttachedAddress> present)
            ? present != cluster.Complete(container).Addresses
            : _lacking.Contains(container.Id))];
        foreach (StandaloneContainer container in others)
        {
            try
            {
                await AttachLockedAsync(container, ct);
            }
            catch (RuntimeException)
            {
                _lacking.Add(container.Id); // the others and the cluster's tasks do not wait for it
            }
        }

        return true;
    }, ct);

    public Task<bool> IsOpenAsync(TaskId taskId, ValueList<HostPort> ports, CancellationToken ct) => driver.IsOpenAsync(taskId, ports, ct);

    public Task CloseAsync(NetworkRequest request, CancellationToken ct) => driver.CloseAsync(request, ct);

    public Task<TaskClients> ListClientsAsync(TaskId taskId, ServiceId serviceId, CancellationToken ct) =>
        driver.ListClientsAsync(taskId, serviceId, ct);

    public Task<int> CountConnectionsAsync(TaskId taskId, CancellationToken ct) => driver.CountConnectionsAsync(taskId, ct);

    public Task FlushAsync(TaskId taskId, CancellationToken ct) => driver.FlushAsync(taskId, ct);

    public void Dispose() => _turn.Dispose();

    private IReadOnlyCollection<NetworkRequest> WithLocal(IReadOnlyCollection<NetworkRequest> wanted)
    {
        _ofCluster.Clear();
        foreach (NetworkRequest request in wanted) _ofCluster[request.TaskId] = request;
        return [.. wanted, .. Local];
    }

    private IEnumerable<NetworkRequest> Local => _local.Values.Select(container => cluster.Complete(container).Network);

    /// <summary>
    /// Returns the network's owner as it was when the network was set up; the owner handles later changes itself.
    /// </summary>
    private StandaloneContainer? OwnerOf(StandaloneContainer container) => container.NetworkOwner == container.Id ? container
        : _local.GetValueOrDefault(container.NetworkOwner) ?? find(container.NetworkOwner);

    private async Task<NetworkSandbox> AttachLockedAsync(StandaloneContainer container, CancellationToken ct)
    {
        StandaloneContainer complete = cluster.Complete(container);
        CheckSubnets(complete);
        await TellAsync(ct);
        NetworkSandbox sandbox = await driver.AttachAsync(complete.Network, ct);
        _lacking.Remove(container.Id);
        _attached[container.Id] = complete.Addresses;
        return sandbox;
    }

    /// <summary>
    /// Returns whether the container predates this process and the managers have not sent its attachments yet. It keeps
    /// its kernel state meanwhile; otherwise it would lose its cluster networks until they do.
    /// </summary>
    private bool IsUntold(StandaloneContainer owner) => _lacking.Contains(owner.Id) && !cluster.IsTold && owner.NetworksOfCluster.Any();

    private void CheckSubnets(StandaloneContainer complete) => ClusterAttachments.CheckSubnets(complete, [
        .. networks().Select(static network => (network.Id, network.Spec.Name, network.Subnet)),
        .. _table.Networks.Select(static network => (network.Id, network.Name, network.Subnet))]);

    /// <summary>Sends the driver the local networks, with their containers and names.</summary>
    private async Task TellAsync(CancellationToken ct)
    {
        NetworkTable table = LocalNetworkTable.Of(networks(), _local.Values);
        if (table == _told) return;
        _told = null;
        await driver.ApplyLocalAsync(table, ct);
        _told = table;
    }

    /// <summary>
    /// An exited container holds its ports until it is cleaned up. This detaches it at once, so that the caller need
    /// not wait.
    /// </summary>
    private async Task<string?> FindLocalUserAsync(LocalPort port, TaskId self, CancellationToken ct)
    {
        if (FindUser(Local, port, self) is { } ended && find(ended)?.Status.State is LocalState.Created or LocalState.Exited)
            await DetachLockedAsync(ended, isRemoved: false, ct);
        return FindUser(Local, port, self) is { } other ? $"container {other}" : null;
    }

    private string? FindClusterUser(LocalPort port, TaskId self)
    {
        if (FindUser(_ofCluster.Values, port, self) is { } task) return $"task {task} of the cluster";
        ServiceEndpoint? service = _table.Services.FirstOrDefault(service => service.PublishedPorts.Any(published =>
            published.Mode == PublishMode.Ingress && published.Protocol == port.Protocol && published.PublishedPort == port.PublishedPort));
        return service is null ? null : $"service {service.Name} of the cluster";
    }

    private static TaskId? FindUser(IEnumerable<NetworkRequest> requests, LocalPort port, TaskId self)
    {
        foreach (NetworkRequest request in requests.Where(request => request.TaskId != self))
            if (request.Ports.Any(held => Meet(held, port))) return request.TaskId;
        return null;
    }

    private static bool Meet(LocalPort a, LocalPort b) => a.Protocol == b.Protocol && a.PublishedPort == b.PublishedPort
        && (a.Address.IsNone || b.Address.IsNone || a.Address == b.Address);

    private static RuntimeException Taken(LocalPort port, string user) =>
        new($"port {port.PublishedPort}/{PortSyntax.Name(port.Protocol)} is already allocated: it is used by {user}", IsTemporary: true);

    private Task<T> LockedAsync<T>(Func<Task<T>> work, CancellationToken ct) => _turn.RunAsync(work, ct);
}
