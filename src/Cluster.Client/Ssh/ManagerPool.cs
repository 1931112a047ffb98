using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Client.Ssh;

/// <summary>The connections to the managers of a cluster whose managers restart. It is thread-safe.</summary>
internal sealed class ManagerPool
{
    private readonly Lock _lock = new();
    private readonly List<DaemonConnection> _managers = [];

    public bool IsEmpty => Current.Length == 0;

    private DaemonConnection[] Current
    {
        get
        {
            lock (_lock)
            {
                return [.. _managers];
            }
        }
    }

    public void Add(DaemonConnection manager)
    {
        lock (_lock)
        {
            if (!_managers.Contains(manager))
            {
                _managers.Add(manager);
            }
        }
    }

    /// <summary>Returns false if the pool did not have it.</summary>
    public bool Remove(DaemonConnection manager)
    {
        lock (_lock)
        {
            return _managers.Remove(manager);
        }
    }

    /// <summary>Tries one manager after the other, so the work must be safe to repeat.</summary>
    public async Task<T> CallAsync<T>(Func<DaemonConnection, Task<T>> work)
    {
        string failure = "the only known manager is restarting";
        foreach (DaemonConnection manager in Current)
        {
            try
            {
                return await work(manager);
            }
            catch (Exception e) when (IsOutage(e))
            {
                failure = ErrorText.Describe(e)!;
                MoveToEnd(manager);
            }
        }

        throw new CliException(failure);
    }

    public Task<List<Node>> ListNodesAsync(CancellationToken ct) => CallAsync(manager => manager.ListNodesAsync(ct));

    public async Task<ClusterInfo> GetClusterAsync(CancellationToken ct) =>
        (await CallAsync((manager, soon) => manager.Control.GetClusterAsync(new(), soon), ct)).Cluster;

    /// <summary>Makes one call that is safe to repeat.</summary>
    public Task<T> CallAsync<T>(Func<DaemonConnection, CallOptions, AsyncUnaryCall<T>> call, CancellationToken ct) =>
        CallAsync(manager => manager.CallAsync(() => call(manager, manager.Soon(ct))));

    /// <summary>
    /// Returns the leader's view of Raft, or null if there is no leader. Without a connection to the leader it is a
    /// follower's view, in which only the leader and the managers that have just responded are active.
    /// </summary>
    public async Task<DescribeManagerResponse?> DescribeLeaderAsync(CancellationToken ct)
    {
        List<DescribeManagerResponse> followers = [];
        foreach (DaemonConnection manager in Current)
        {
            DescribeManagerResponse? raft = await DescribeAsync(manager, ct);
            if (raft is null or { LeaderMemberId: 0 })
            {
                continue;
            }

            if (raft.LeaderMemberId == raft.RaftMemberId)
            {
                return raft;
            }

            followers.Add(raft);
        }

        DescribeManagerResponse? view = followers.MaxBy(static follower => follower.CommitIndex);
        foreach (RaftMember member in view?.Members ?? [])
        {
            member.Active = member.Id == view!.LeaderMemberId || followers.Exists(one => one.RaftMemberId == member.Id);
        }

        return view;
    }

    private async Task<DescribeManagerResponse?> DescribeAsync(DaemonConnection manager, CancellationToken ct)
    {
        try
        {
            return await manager.CallAsync(() => manager.Managers.DescribeManagerAsync(new(), manager.Soon(ct)));
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is RpcException or CliException)
        {
            MoveToEnd(manager);
            return null;
        }
    }

    private static bool IsOutage(Exception e) =>
        e is CliException or RpcException { StatusCode: StatusCode.Unavailable or StatusCode.DeadlineExceeded };

    private void MoveToEnd(DaemonConnection manager)
    {
        lock (_lock)
        {
            if (_managers.Remove(manager))
            {
                _managers.Add(manager);
            }
        }
    }
}
