using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Tracks the attachments of standalone containers to cluster networks. While a container runs, its request is part of
/// the node description; the managers' answer arrives with the assignments. A lost message is therefore repaired by the
/// next one. Thread-safe.
/// </summary>
internal sealed class ClusterAttachments(IIdSource ids, TimeProvider timeProvider)
{
    /// <summary>Longer than an election plus a new session.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan TimeoutAtEnd = TimeSpan.FromSeconds(2);

    /// <summary>A special request number: the attachment granted before the daemon restarted is still valid.</summary>
    private const ulong AsBefore = 0;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<TaskId, ContainerAttachment> _wanted = [];
    private ValueList<ContainerAttachment> _given = [];
    private TaskCompletionSource _news = New();
    private volatile Action? _tellManagers;

    /// <summary>
    /// Sends the node description to the managers without delay. Null if the node is in no cluster, or has not rejoined
    /// it since the daemon started.
    /// </summary>
    public Action? TellManagers
    {
        get => _tellManagers;
        set
        {
            _tellManagers = value;
            lock (_lock) Wake();
        }
    }

    /// <summary>Whether this process has received the containers' attachments from the managers.</summary>
    public bool IsTold { get; private set; }

    /// <summary>The networks of the cluster that this node takes part in.</summary>
    public ValueList<NetworkAssignment> Networks { get; set; } = [];

    public ValueList<ContainerAttachment> Wanted
    {
        get
        {
            lock (_lock) return _wanted.Values.ToValueList();
        }
    }

    /// <summary>
    /// Registers a container that ran before this process started. If it exceeds the limit, it gets the error when it
    /// next starts.
    /// </summary>
    public void Remember(StandaloneContainer container)
    {
        try
        {
            Want(container, AsBefore);
        }
        catch (RuntimeException)
        {
            // The daemon must start regardless of what is stored.
        }
    }

    /// <summary>Requests the cluster networks that the container's spec names.</summary>
    /// <returns>Whether the request changed, so that the caller must wait for the answer.</returns>
    /// <exception cref="RuntimeException">There are too many attachments.</exception>
    public bool Want(StandaloneContainer container) => Want(container, (ulong)ids.Next() | 1);

    /// <summary>Waits until the managers have granted the container's request.</summary>
    /// <exception cref="RuntimeException">The managers reject the request, or do not answer.</exception>
    public async Task WaitAsync(TaskId id, CancellationToken ct)
    {
        if (Wanted.FirstOrDefault(one => one.Id == id) is not { Request: not AsBefore } wanted) return;
        string names = string.Join(", ", wanted.Networks.Select(static network => network.Name));
        ContainerAttachment? given = null;
        bool isAnswered = await UntilAsync(() =>
        {
            given = Find(id);
            return !_wanted.TryGetValue(id, out ContainerAttachment? now) || given?.Request == now.Request;
        }, Timeout, ct);
        if (!isAnswered && TellManagers is null)
            throw new RuntimeException($"network {names} not found on this machine, which is not part of a cluster", IsTemporary: false);
        if (!isAnswered)
            throw new RuntimeException(
                $"Could not attach to network {names}: no manager has responded within {Timeout.TotalSeconds:0} s: try again when one does",
                IsTemporary: true);
        if (given is { Obstacle.Length: > 0 }) throw new RuntimeException(given.Obstacle, IsTemporary: false);
    }

    /// <summary>
    /// Waits briefly until the managers have released the container's attachments, so that a following network removal
    /// finds the network unused.
    /// </summary>
    public Task WhenReleasedAsync(TaskId id, CancellationToken ct) =>
        UntilAsync(() => TellManagers is null || _wanted.ContainsKey(id) || Find(id) is null, TimeoutAtEnd, ct);

    /// <summary>Withdraws the request of a container that no longer runs, which frees its addresses.</summary>
    public void Forget(TaskId id)
    {
        lock (_lock)
        {
            if (!_wanted.Remove(id)) return;
        }

        TellManagers?.Invoke();
    }

    /// <summary>Stores the latest attachments from the managers.</summary>
    public void Take(ValueList<ContainerAttachment> given)
    {
        lock (_lock)
        {
            _given = given;
            IsTold = true;
            Wake();
        }
    }

    /// <summary>Returns the container with the ids of its cluster networks and its addresses on them.</summary>
    public StandaloneContainer Complete(StandaloneContainer container)
    {
        ContainerAttachment? given;
        lock (_lock) given = _wanted.ContainsKey(container.Id) ? Find(container.Id) : null;
        if (given is null) return container;
        return container with
        {
            Spec = container.Spec with { Networks = container.Spec.Networks.Select(network => Named(network, given)).ToValueList() },
            Addresses = [.. container.Addresses, .. given.Addresses],
        };
    }

    /// <summary>Rejects overlapping subnets, since an address could belong to either network.</summary>
    /// <param name="container">A container as returned by <see cref="Complete"/>.</param>
    /// <param name="subnets">The subnets and names of all networks.</param>
    /// <exception cref="RuntimeException">Two of the container's networks overlap.</exception>
    public static void CheckSubnets(StandaloneContainer container, IEnumerable<(NetworkId Id, string Name, Subnet Subnet)> subnets)
    {
        if (container.Addresses.Count < 2) return;
        (NetworkId Id, string Name, Subnet Subnet)[] own = [.. subnets.Where(one => container.Addresses.Any(address => address.NetworkId == one.Id))];
        foreach ((NetworkId id, string name, Subnet subnet) in own)
            if (own.FirstOrDefault(other => other.Id != id && other.Subnet.Overlaps(subnet)).Name is { } second)
                throw new RuntimeException(
                    $"networks {name} and {second} overlap: a container can connect to only one of them", IsTemporary: false);
    }

    /// <param name="isSo">The condition, evaluated under the lock.</param>
    /// <returns>False on timeout.</returns>
    private async Task<bool> UntilAsync(Func<bool> isSo, TimeSpan longest, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(longest, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        while (true)
        {
            Task news;
            lock (_lock)
            {
                if (isSo()) return true;
                if (timeout.IsCancellationRequested) return false;
                news = _news.Task;
            }

            try
            {
                await news.WaitAsync(either.Token);
            }
            catch (OperationCanceledException) when (!ct.IsCancellationRequested)
            {
                // The condition is checked once more.
            }
        }
    }

    private bool Want(StandaloneContainer container, ulong request)
    {
        string[] own = container.Spec.Container.Hostname is { } hostname && TextRules.IsHostname(hostname)
            ? [container.Id.ShortText, hostname]
            : [container.Id.ShortText];
        ContainerAttachment wanted = new()
        {
            Id = container.Id,
            Name = container.NameOnNetworks,
            Networks = container.NetworksOfCluster
                .Select(network => network with
                {
                    Aliases = StandaloneSpecValidator.ResolvableOf([.. network.Aliases, .. own]),
                }).ToValueList(),
            Request = request,
        };
        if (wanted.Networks.IsEmpty)
        {
            Forget(container.Id);
            return false;
        }

        lock (_lock)
        {
            ContainerAttachment? before = _wanted.GetValueOrDefault(container.Id);
            if (before is not null && before == wanted with { Request = before.Request }) return false;
            if (ContainerAttachmentValidator.Validate([.. _wanted.Values.Where(other => other.Id != wanted.Id), wanted]) is { } error)
                throw new RuntimeException(error.Message, IsTemporary: false);
            _wanted[container.Id] = wanted;
        }

        TellManagers?.Invoke();
        return true;
    }

    /// <summary>Wakes all waiters. The caller must hold the lock.</summary>
    private void Wake()
    {
        _news.TrySetResult();
        _news = New();
    }

    private ContainerAttachment? Find(TaskId id) => _given.FirstOrDefault(one => one.Id == id);

    /// <summary>Users may also name a network by an id prefix.</summary>
    private static NetworkAttachment Named(NetworkAttachment network, ContainerAttachment given) =>
        network.Id.IsNone && given.Networks.FirstOrDefault(one => !one.Id.IsNone
            && (one.Name == network.Name || one.Id.ToString().StartsWith(network.Name, StringComparison.Ordinal))) is { } known
            ? network with { Name = known.Name, Id = known.Id }
            : network;

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
