using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Local;

/// <summary>
/// The node's networks for two who do not know of each other: the cluster's agent, which has them as an <see cref="INetworkPlane"/>, and the
/// containers that people run on this machine. What one brings in line with its wishes, it does with those of the other; no port leads to both.
/// Where several containers are on the network of one, that is there as long as any of them runs.
/// </summary>
/// <param name="plane">Has them.</param>
/// <param name="cluster">What containers of this machine have on networks of the cluster.</param>
/// <param name="networks">Those that people made here.</param>
/// <param name="find">Gives a container of this machine; null: it has gone.</param>
internal sealed class SharedNetworks(
    ILocalNetworkPlane plane, ClusterAttachments cluster, Func<IReadOnlyList<NetworkRecord>> networks, Func<TaskId, LocalContainer?> find)
    : INetworkPlane, IDisposable
{
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>Those whose network is there.</summary>
    private readonly Dictionary<TaskId, LocalContainer> _local = [];

    /// <summary>Containers that run, by whose network they are on.</summary>
    private readonly Dictionary<TaskId, TaskId> _owners = [];

    /// <summary>
    /// They run and lack something: what the process before this one had for them, such as name servers, has ended with it, or their networks are
    /// others.
    /// </summary>
    private readonly HashSet<TaskId> _lacking = [];

    /// <summary>The addresses with which they are on their networks, also on those of the cluster.</summary>
    private readonly Dictionary<TaskId, ValueList<AttachedAddress>> _attached = [];

    private readonly Dictionary<TaskId, NetworkRequest> _ofCluster = [];
    private NetworkTable _table = NetworkTable.Empty;
    private NetworkTable? _told;

    /// <summary>Of a container that may have run before this process: it keeps its network. Before anybody else uses this.</summary>
    public void Remember(LocalContainer container)
    {
        if (OwnerOf(container) is not { } owner) return;
        _owners[container.Id] = owner.Id;
        _local[owner.Id] = owner;
        _lacking.Add(owner.Id);
        cluster.Remember(owner);
    }

    public Task<ValueList<Subnet>> ReadOccupiedAsync(CancellationToken ct) => plane.ReadOccupiedAsync(ct);

    /// <exception cref="RuntimeException">One of its ports leads elsewhere, or the managers do not let it be on a network of the cluster.</exception>
    public async Task<NetworkSandbox> AttachLocalAsync(LocalContainer container, CancellationToken ct)
    {
        LocalContainer owner = await InTurnAsync(() => Task.FromResult(Expect(container)), ct);
        await cluster.WaitAsync(owner.Id, ct); // nobody else waits for the managers
        return await InTurnAsync(() => AttachInTurnAsync(owner, ct), ct);
    }

    /// <summary>Of one that runs: whether the managers would let it be on these networks of the cluster. Else it keeps those that it has.</summary>
    /// <exception cref="RuntimeException">They do not.</exception>
    public async Task AskAsync(LocalContainer container, CancellationToken ct)
    {
        try
        {
            if (cluster.Want(container)) await cluster.WaitAsync(container.Id, ct);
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

    private LocalContainer Expect(LocalContainer container)
    {
        LocalContainer owner = OwnerOf(container)
            ?? throw new RuntimeException(
                $"container {container.Spec.NetworkOf}, on whose network {container.Name} is to be, has gone: create this one anew",
                IsTemporary: false);
        foreach (LocalPort port in owner.Network.Ports)
            if (UserOf(port, owner.Id) is { } user) throw Taken(port, user);
        _owners[container.Id] = owner.Id;
        _local[owner.Id] = owner;
        cluster.Want(owner);
        return owner;
    }

    /// <summary>
    /// Of one that runs: it gets the networks that it is to have now, what ended with an earlier process is made again, and it is found by the name
    /// that it has now.
    /// </summary>
    /// <returns>Null: all but the name is as it was.</returns>
    public async Task<NetworkSandbox?> KeepLocalAsync(LocalContainer container, CancellationToken ct)
    {
        if (container.NetworkOwner == container.Id && cluster.Want(container)) await cluster.WaitAsync(container.Id, ct);
        return await InTurnAsync<NetworkSandbox?>(async () =>
        {
            if (OwnerOf(container) is not { } owner) return null;
            if (_local.GetValueOrDefault(owner.Id)?.Places != owner.Places) _lacking.Add(owner.Id);
            _local[owner.Id] = owner;
            if (IsUntold(owner)) return null;
            if (_lacking.Contains(owner.Id) || (owner.Id == container.Id && container.Status.Attached != container.Places))
                return await AttachInTurnAsync(owner, ct);
            await TellAsync(ct);
            return null;
        }, ct);
    }

    /// <param name="taskId">A container that does not run any more.</param>
    /// <param name="isRemoved">Then whoever is still on its network has none: others may get its addresses.</param>
    /// <param name="ct">Gives up.</param>
    public async Task DetachLocalAsync(TaskId taskId, bool isRemoved, CancellationToken ct)
    {
        await InTurnAsync(() => DetachInTurnAsync(taskId, isRemoved, ct), ct);
        await cluster.WhenReleasedAsync(taskId, ct);
    }

    private async Task<bool> DetachInTurnAsync(TaskId taskId, bool isRemoved, CancellationToken ct)
    {
        TaskId owner = _owners.GetValueOrDefault(taskId, taskId);
        if (!(isRemoved && owner == taskId) && _owners.Any(user => user.Value == owner && user.Key != taskId)) return _owners.Remove(taskId);
        await plane.DetachAsync(owner, ct);
        _owners.Remove(taskId);
        _lacking.Remove(owner);
        _local.Remove(owner);
        _attached.Remove(owner);
        cluster.Forget(owner);
        await TellAsync(ct);
        return true;
    }

    /// <summary>There is a network more, or less.</summary>
    public Task FollowAsync(CancellationToken ct) => InTurnAsync(async () =>
    {
        await TellAsync(ct);
        return true;
    }, ct);

    public Task<NetworkSandbox> AttachAsync(NetworkRequest request, CancellationToken ct) => InTurnAsync(async () =>
    {
        foreach (LocalPort port in request.Ports)
            if (FindUser(Local, port, request.TaskId) is { } user) throw Taken(port, $"container {user} of this machine");
        _ofCluster[request.TaskId] = request;
        return await plane.AttachAsync(request, ct);
    }, ct);

    public Task DetachAsync(TaskId taskId, CancellationToken ct) => InTurnAsync(async () =>
    {
        await plane.DetachAsync(taskId, ct);
        return _ofCluster.Remove(taskId);
    }, ct);

    public Task ReconcileAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) => InTurnAsync(async () =>
    {
        try
        {
            await TellAsync(ct);
        }
        catch (RuntimeException)
        {
            // That is said where it matters: when one of those containers gets its network. The cluster's tasks do not wait for it.
        }

        await plane.ReconcileAsync(WithLocal(wanted), ct);
        return true;
    }, ct);

    public Task<IReadOnlyList<string>> VerifyAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct) =>
        InTurnAsync(() => plane.VerifyAsync(WithLocal(wanted), ct), ct);

    /// <summary>Containers of this machine follow what the managers have given them on these networks.</summary>
    public Task ApplyAsync(NetworkTable table, CancellationToken ct) => InTurnAsync(async () =>
    {
        _table = table;
        cluster.Take(table.Attachments); // whoever waits for it has its turn when the networks are there
        await plane.ApplyAsync(table, ct);
        LocalContainer[] others = [.. _local.Values.Where(container => _attached.TryGetValue(container.Id, out ValueList<AttachedAddress> present)
            ? present != cluster.Complete(container).Addresses
            : _lacking.Contains(container.Id))];
        foreach (LocalContainer container in others)
        {
            try
            {
                await AttachInTurnAsync(container, ct);
            }
            catch (RuntimeException)
            {
                _lacking.Add(container.Id); // the others and the cluster's tasks do not wait for it
            }
        }

        return true;
    }, ct);

    public Task<bool> IsOpenAsync(TaskId taskId, ValueList<HostPort> ports, CancellationToken ct) => plane.IsOpenAsync(taskId, ports, ct);

    public Task CloseAsync(NetworkRequest request, CancellationToken ct) => plane.CloseAsync(request, ct);

    public Task<int> CountConnectionsAsync(TaskId taskId, CancellationToken ct) => plane.CountConnectionsAsync(taskId, ct);

    public Task FlushAsync(TaskId taskId, CancellationToken ct) => plane.FlushAsync(taskId, ct);

    public void Dispose() => _turn.Dispose();

    private IReadOnlyCollection<NetworkRequest> WithLocal(IReadOnlyCollection<NetworkRequest> wanted)
    {
        _ofCluster.Clear();
        foreach (NetworkRequest request in wanted) _ofCluster[request.TaskId] = request;
        return [.. wanted, .. Local];
    }

    private IEnumerable<NetworkRequest> Local => _local.Values.Select(container => cluster.Complete(container).Network);

    /// <summary>As it was when its network was made: that it has other ones now, it has to find itself.</summary>
    private LocalContainer? OwnerOf(LocalContainer container) => container.NetworkOwner == container.Id ? container
        : _local.GetValueOrDefault(container.NetworkOwner) ?? find(container.NetworkOwner);

    private async Task<NetworkSandbox> AttachInTurnAsync(LocalContainer container, CancellationToken ct)
    {
        LocalContainer complete = cluster.Complete(container);
        CheckSubnets(complete);
        await TellAsync(ct);
        NetworkSandbox sandbox = await plane.AttachAsync(complete.Network, ct);
        _lacking.Remove(container.Id);
        _attached[container.Id] = complete.Addresses;
        return sandbox;
    }

    /// <summary>
    /// It ran before this process, and nobody has said yet what it has of the cluster: it keeps what the kernel has for it, since it would else lose
    /// that for as long.
    /// </summary>
    private bool IsUntold(LocalContainer owner) => _lacking.Contains(owner.Id) && !cluster.IsTold && owner.NetworksOfCluster.Any();

    private void CheckSubnets(LocalContainer complete) => ClusterAttachments.CheckSubnets(complete, [
        .. networks().Select(static network => (network.Id, network.Spec.Name, network.Subnet)),
        .. _table.Networks.Select(static network => (network.Id, network.Name, network.Subnet))]);

    /// <summary>Who is on the networks of this machine, by which names.</summary>
    private async Task TellAsync(CancellationToken ct)
    {
        NetworkTable table = LocalNetworkTable.Of(networks(), _local.Values);
        if (table == _told) return;
        _told = null;
        await plane.ApplyLocalAsync(table, ct);
        _told = table;
    }

    private string? UserOf(LocalPort port, TaskId self)
    {
        if (FindUser(Local, port, self) is { } other) return $"container {other}";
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
        new($"port {port.PublishedPort}/{PortSyntax.Name(port.Protocol)} is already allocated: it leads to {user}", IsTemporary: true);

    private async Task<T> InTurnAsync<T>(Func<Task<T>> work, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            return await work();
        }
        finally
        {
            _turn.Release();
        }
    }
}
