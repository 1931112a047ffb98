using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model.Time;
using Cluster.Rpc;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using ManagerInfo = Cluster.Model.Objects.ManagerInfo;
using NodeRecord = Cluster.Model.Objects.NodeRecord;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Membership;

/// <summary>
/// Registers this manager's Raft member id and address with the cluster, retrying until its record has them.
/// </summary>
internal sealed partial class ManagerRegistration(
    ManagerRoleOptions options, PeerOptions peers, ManagerEventLoop control, LeaderClient leader, ILogger<ManagerRegistration> logger)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1), LongestRetryDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(20);

    private readonly ManagerInfo _self = new(options.RaftMemberId, options.AdvertiseAddress, FeatureLevels.Supported);
    private readonly AnnounceRequest _request = new()
    {
        RaftMemberId = options.RaftMemberId,
        Address = options.AdvertiseAddress,
        FeatureLevel = FeatureLevels.Supported,
        Incarnation = options.Incarnation,
    };

    /// <summary>
    /// Registers a new manager, which has no state yet, through the given managers in turn. Throws if it is rejected.
    /// </summary>
    public async Task JoinAsync(IReadOnlyList<string> managers, CancellationToken ct)
    {
        for (int i = 0; ; i++)
        {
            string manager = managers[i % managers.Count];
            try
            {
                await using RpcChannel channel = PeerChannels.Open(peers, manager);
                await new Managers.ManagersClient(channel)
                    .AnnounceAsync(_request, deadline: options.TimeProvider.GetUtcNow().UtcDateTime + CallTimeout, cancellationToken: ct);
                return;
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
            {
                LogNotTaken(logger, manager, e.Status.Detail);
                await Task.Delay(RetryDelay, options.TimeProvider, ct);
            }
        }
    }

    /// <summary>
    /// Retries even after a rejection, since it is not decided here whether the cluster still wants this manager.
    /// </summary>
    public async Task JoinAgainAsync(IReadOnlyList<string> managers, CancellationToken ct)
    {
        for (TimeSpan delay = RetryDelay; managers.Count > 0; delay = delay.DoubledUpTo(LongestRetryDelay))
        {
            try
            {
                await JoinAsync(managers, ct);
                return;
            }
            catch (RpcException e)
            {
                ct.ThrowIfCancellationRequested();
                LogNotTaken(logger, "the cluster", e.Status.Detail);
                await Task.Delay(delay, options.TimeProvider, ct);
            }
        }
    }

    /// <summary>Updates the registration of a restarted manager, whose address or build may have changed.</summary>
    public async Task RefreshAsync(CancellationToken ct)
    {
        while (true)
        {
            Task next = control.Committed.NextAsync(ct);
            if (control.Committed.Current.GetNode(options.NodeId) is { Manager: { } known } && known.RaftMemberId == options.RaftMemberId)
            {
                if (known == _self) return;
                await AnnounceAsync(ct);
            }

            await Task.WhenAny(next, Task.Delay(RetryDelay, options.TimeProvider, ct));
            ct.ThrowIfCancellationRequested();
        }
    }

    private async Task AnnounceAsync(CancellationToken ct)
    {
        try
        {
            CallOptions call = new(ForwardedCaller.ToHeaders(new Caller { NodeId = options.NodeId }), cancellationToken: ct);
            await leader.CallAsync(invoker => new Managers.ManagersClient(invoker).AnnounceAsync(_request, call), LocallyAsync, mayForward: true, ct);
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            LogNotTaken(logger, "the leader", e.Status.Detail);
        }
    }

    private async Task<AnnounceResponse> LocallyAsync(CancellationToken ct)
    {
        NodeId self = options.NodeId;
        await control.SubmitAsync<NodeRecord>(
            $"node:{self}", tx => Control.Api.ManagerCommands.Announce(tx, self, options.Incarnation, _self), ct);
        return new AnnounceResponse();
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This manager could not register with {Manager} yet: {Reason}")]
    private static partial void LogNotTaken(ILogger logger, string manager, string reason);
}
