using Cluster.Agent.Runtime;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Agent.Local;

/// <summary>
/// Containers of this machine on networks of the cluster. What they want goes to the managers with what the node says of itself, for as long as they
/// run; what they got comes back with what the node is to hold. So whatever was lost on the way is right again with the next word. Any thread.
/// </summary>
internal sealed class ClusterAttachments(IIdSource ids, TimeProvider timeProvider)
{
    /// <summary>An election and a new session take less.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan PatienceAtEnd = TimeSpan.FromSeconds(2);

    /// <summary>In place of a number: what was given before the daemon was started again still counts.</summary>
    private const ulong AsBefore = 0;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<TaskId, ContainerAttachment> _wanted = [];
    private ValueList<ContainerAttachment> _given = [];
    private TaskCompletionSource _news = New();
    private volatile Action? _tellManagers;

    /// <summary>Tells the managers without delay what this node is now; null: it is in no cluster, or not yet since the daemon began.</summary>
    public Action? TellManagers
    {
        get => _tellManagers;
        set
        {
            _tellManagers = value;
            lock (_lock) Wake();
        }
    }

    /// <summary>Whether this process has heard of the managers what containers have.</summary>
    public bool IsTold { get; private set; }

    public ValueList<ContainerAttachment> Wanted
    {
        get
        {
            lock (_lock) return _wanted.Values.ToValueList();
        }
    }

    /// <summary>It has run before this process began. One for which there is no room any more is told so when it starts again.</summary>
    public void Remember(LocalContainer container)
    {
        try
        {
            Want(container, AsBefore);
        }
        catch (RuntimeException)
        {
            // The daemon has to start with whatever is stored.
        }
    }

    /// <summary>It is to have the networks of the cluster that its specification names, from now on.</summary>
    /// <returns>Whether that is news, to be waited for.</returns>
    /// <exception cref="RuntimeException">There are too many.</exception>
    public bool Want(LocalContainer container) => Want(container, (ulong)ids.Next() | 1);

    /// <summary>Until the managers have given it what it wants.</summary>
    /// <exception cref="RuntimeException">They do not, or do not answer.</exception>
    public async Task WaitAsync(TaskId id, CancellationToken ct)
    {
        if (Wanted.FirstOrDefault(one => one.Id == id) is not { Request: not AsBefore } wanted) return;
        string names = string.Join(", ", wanted.Networks.Select(static network => network.Name));
        ContainerAttachment? given = null;
        bool isAnswered = await UntilAsync(() =>
        {
            given = Find(id);
            return !_wanted.TryGetValue(id, out ContainerAttachment? now) || given?.Request == now.Request;
        }, Patience, ct);
        if (!isAnswered && TellManagers is null)
            throw new RuntimeException($"network {names} not found on this machine, which is in no cluster", IsTemporary: false);
        if (!isAnswered)
            throw new RuntimeException(
                $"Could not attach to network {names}: no manager has answered within {Patience.TotalSeconds:0} s: try again when one does",
                IsTemporary: true);
        if (given is { Obstacle.Length: > 0 }) throw new RuntimeException(given.Obstacle, IsTemporary: false);
    }

    /// <summary>Until the managers have taken back what it had, so that who removes the network next finds it unused; but not for long.</summary>
    public Task WhenReleasedAsync(TaskId id, CancellationToken ct) =>
        UntilAsync(() => TellManagers is null || _wanted.ContainsKey(id) || Find(id) is null, PatienceAtEnd, ct);

    /// <summary>It does not run any more: others may get its addresses.</summary>
    public void Forget(TaskId id)
    {
        lock (_lock)
        {
            if (!_wanted.Remove(id)) return;
        }

        TellManagers?.Invoke();
    }

    /// <summary>What the managers told last.</summary>
    public void Take(ValueList<ContainerAttachment> given)
    {
        lock (_lock)
        {
            _given = given;
            IsTold = true;
            Wake();
        }
    }

    /// <summary>The container with what it has of the cluster: ids of networks, and its addresses there.</summary>
    public LocalContainer Complete(LocalContainer container)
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

    /// <summary>Nobody would know on which of the two an address is.</summary>
    /// <param name="container">A complete one.</param>
    /// <param name="subnets">Of all networks, with their names.</param>
    /// <exception cref="RuntimeException">Two of its networks have addresses in common.</exception>
    public static void CheckSubnets(LocalContainer container, IEnumerable<(NetworkId Id, string Name, Subnet Subnet)> subnets)
    {
        if (container.Addresses.Count < 2) return;
        (NetworkId Id, string Name, Subnet Subnet)[] own = [.. subnets.Where(one => container.Addresses.Any(address => address.NetworkId == one.Id))];
        foreach ((NetworkId id, string name, Subnet subnet) in own)
            if (own.FirstOrDefault(other => other.Id != id && other.Subnet.Overlaps(subnet)).Name is { } second)
                throw new RuntimeException(
                    $"networks {name} and {second} have addresses in common: a container can be on one of them", IsTemporary: false);
    }

    /// <param name="isSo">Is asked under the lock.</param>
    /// <returns>False: it has taken longer than that.</returns>
    private async Task<bool> UntilAsync(Func<bool> isSo, TimeSpan longest, CancellationToken ct)
    {
        using CancellationTokenSource patience = new(longest, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, patience.Token);
        while (true)
        {
            Task news;
            lock (_lock)
            {
                if (isSo()) return true;
                if (patience.IsCancellationRequested) return false;
                news = _news.Task;
            }

            try
            {
                await news.WaitAsync(either.Token);
            }
            catch (OperationCanceledException) when (!ct.IsCancellationRequested)
            {
                // It is looked at once more.
            }
        }
    }

    private bool Want(LocalContainer container, ulong request)
    {
        ContainerAttachment wanted = new()
        {
            Id = container.Id,
            Name = container.Name,
            Networks = container.NetworksOfCluster
                .Select(network => network with { Aliases = [.. network.Aliases, container.Id.ShortText] }).ToValueList(),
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
            if (ContainerAttachmentValidator.Validate([.. _wanted.Values.Where(other => other.Id != wanted.Id), wanted]) is { } refusal)
                throw new RuntimeException(refusal.Message, IsTemporary: false);
            _wanted[container.Id] = wanted;
        }

        TellManagers?.Invoke();
        return true;
    }

    /// <summary>Whoever waits looks again. Under the lock.</summary>
    private void Wake()
    {
        _news.TrySetResult();
        _news = New();
    }

    private ContainerAttachment? Find(TaskId id) => _given.FirstOrDefault(one => one.Id == id);

    /// <summary>People name networks by the beginning of their id, too.</summary>
    private static NetworkAttachment Named(NetworkAttachment network, ContainerAttachment given) =>
        network.Id.IsNone && given.Networks.FirstOrDefault(one => !one.Id.IsNone
            && (one.Name == network.Name || one.Id.ToString().StartsWith(network.Name, StringComparison.Ordinal))) is { } known
            ? network with { Name = known.Name, Id = known.Id }
            : network;

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
