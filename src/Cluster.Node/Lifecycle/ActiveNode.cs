using Cluster.Model.Certificates;
using Cluster.Node.Certificates;
using Cluster.Node.Keys;
using Cluster.Node.Roles;

namespace Cluster.Node.Lifecycle;

/// <summary>A node's running roles, and the keys that they use.</summary>
internal sealed class ActiveNode(NodeKeys keys, NodeCredentials credentials) : IAsyncDisposable
{
    private readonly CancellationTokenSource _ending = new();
    private readonly SemaphoreSlim _woken = new(0);
    private readonly SemaphoreSlim _lockWanted = new(0);
    private readonly Lock _lock = new();
    private CancellationTokenSource? _promotion;
    private volatile Wish? _wanted;
    private volatile ClusterLock? _wantedLock;

    public NodeKeys Keys { get; set; } = keys;

    public NodeCredentials Credentials { get; } = credentials;

    public IManagerRole? Manager { get; set; }

    public IAgentRole? Agent { get; set; }

    /// <summary>
    /// The background work that applies the cluster's desired state to this node. It ends with the node.
    /// </summary>
    public Task Following { get; set; } = Task.CompletedTask;

    public CancellationToken Ending => _ending.Token;

    /// <summary>
    /// Whether a renewal is needed: for a role change, until the node has that role; for new roots, until one renewal
    /// has completed.
    /// </summary>
    public bool WantsRenewal => _wanted is { } wanted && (wanted.Role is { } role && role != Keys.Role || wanted.IsOpen);

    /// <summary>Returns whether this is the role that the cluster last requested for this node.</summary>
    public bool IsToBe(NodeRole role) => _wanted?.Role == role;

    /// <summary>The manager role is starting. That lasts until the other managers count on it.</summary>
    public bool IsBecomingManager
    {
        get
        {
            lock (_lock) return _promotion is not null;
        }
    }

    /// <param name="promote">Makes the node a manager.</param>
    /// <param name="ct">Cancels the promotion, as do a demotion and <see cref="GiveUpPromotionAsync"/>.</param>
    public async Task PromoteAsync(Func<CancellationToken, Task> promote, CancellationToken ct)
    {
        using CancellationTokenSource promotion = CancellationTokenSource.CreateLinkedTokenSource(ct);
        lock (_lock)
        {
            _promotion = promotion;
            if (IsToBe(NodeRole.Worker)) promotion.CancelAfter(TimeSpan.Zero);
        }

        try
        {
            await promote(promotion.Token);
        }
        finally
        {
            lock (_lock) _promotion = null;
        }
    }

    public Task GiveUpPromotionAsync()
    {
        lock (_lock) return _promotion?.CancelAsync() ?? Task.CompletedTask;
    }

    /// <summary>Records the role and roots that the cluster wants this node to have. Thread-safe.</summary>
    public void WantIdentity(DesiredIdentity wanted)
    {
        NodeKeys keys = Keys;
        bool saysRoots = !wanted.RootsDigest.IsEmpty;
        bool isOther = saysRoots && !keys.Believes(wanted.RootsDigest) || keys.Manager is { } member && IsGivenUp(member, wanted);
        lock (_lock)
        {
            _wanted = new Wish(wanted.Role, isOther || _wanted is { IsOpen: true } && !saysRoots);

            // The desired role is worker only once the Raft group no longer has this member, so the promotion has
            // nothing left to wait for.
            if (wanted.Role == NodeRole.Worker) _promotion?.CancelAfter(TimeSpan.Zero);
        }

        Wake();
    }

    /// <summary>
    /// Returns whether this manager's Raft group has been replaced, or continues without its member. A node that was
    /// demoted and promoted again never sees a role change.
    /// </summary>
    private static bool IsGivenUp(ManagerKeys member, DesiredIdentity wanted) =>
        wanted.Incarnation > member.Incarnation
            || wanted.Incarnation == member.Incarnation && wanted.RaftMemberId is { } known && known != member.RaftMemberId;

    /// <summary>Records that a manager accepts this node's certificate only for renewal. Thread-safe.</summary>
    public void WantRenewal()
    {
        lock (_lock) _wanted = new Wish(_wanted?.Role, IsOpen: true);
        Wake();
    }

    /// <summary>The current request, to be passed to <see cref="Renewed"/>.</summary>
    public object? Wanted => _wanted;

    /// <summary>Marks the request that a renewal started with as fulfilled. A newer request stays pending.</summary>
    public void Renewed(object? wanted)
    {
        lock (_lock)
        {
            if (_wanted is { } present && ReferenceEquals(present, wanted)) _wanted = present with { IsOpen = false };
        }
    }

    /// <summary>Completes when there has been a request since the last completed call.</summary>
    public Task IdentityWantedAsync(CancellationToken ct) => _woken.WaitAsync(ct);

    /// <summary>How the cluster wants its managers' keys sealed. Null if that is not known yet.</summary>
    public ClusterLock? WantedLock => _wantedLock;

    /// <summary>Records the lock from the manager's committed state. Thread-safe.</summary>
    public void WantLock(ClusterLock wanted)
    {
        _wantedLock = wanted;
        if (_lockWanted.CurrentCount == 0) _lockWanted.Release();
    }

    /// <summary>Completes when a lock has been requested since the last completed call.</summary>
    public Task LockWantedAsync(CancellationToken ct) => _lockWanted.WaitAsync(ct);

    /// <summary>Cancels the work in progress. The roles keep running until they are disposed.</summary>
    public Task EndAsync() => _ending.CancelAsync();

    /// <summary>Stops the agent first, so that its last reports still reach a manager.</summary>
    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        await Following;
        if (Agent is not null) await Agent.DisposeAsync();
        if (Manager is not null) await Manager.DisposeAsync();
        _ending.Dispose();
        _woken.Dispose();
        _lockWanted.Dispose();
    }

    private void Wake()
    {
        if (_woken.CurrentCount == 0) _woken.Release();
    }

    /// <param name="IsOpen">A renewal is needed regardless of the role.</param>
    private sealed record Wish(NodeRole? Role, bool IsOpen);
}
