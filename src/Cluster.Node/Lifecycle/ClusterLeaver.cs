using Cluster.Node.Keys;
using Cluster.Node.Roles;
using Microsoft.Extensions.Logging;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// Makes a node leave its cluster: its tasks are rescheduled first, and the managers are notified. Runs in the caller's
/// request, holding the gate except while it waits for a demotion or ends a promotion. Invariants: a manager that
/// counts towards the quorum leaves only by force, and no cluster state remains.
/// </summary>
/// <param name="ending">Cancelled when the daemon stops. A node that was leaving is still a member at the next
/// start.</param>
internal sealed class ClusterLeaver(
    INodeRoles roles, RoleHost host, ChangeGate gate, KeyStore keyStore, RoleFiles files, TimeProvider timeProvider, ILogger logger,
    CancellationToken ending)
{
    /// <summary>The maximum time for tasks to stop, and after any moves, and for the managers to confirm it.</summary>
    private static readonly TimeSpan PartingTimeout = TimeSpan.FromSeconds(60);

    /// <summary>A node that has no session for this long leaves without notifying the managers.</summary>
    private static readonly TimeSpan UnservedTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The maximum time for a demotion: getting a certificate and stopping the manager role.</summary>
    private static readonly TimeSpan DemotionTimeout = TimeSpan.FromSeconds(30);

    /// <summary>How long a demotion may take to be reported to this node.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>A leave that waits for volumes holds the gate without a limit, so a forced one ends the wait.</summary>
    private volatile bool _waitsForVolumes, _isHurried;

    public async Task<ClusterError?> LeaveAsync(bool force, CancellationToken ct)
    {
        bool hurries = force && _waitsForVolumes;
        if (hurries) _isHurried = true;
        if (!force) await AwaitDemotionAsync(ct);
        if (host.Active is { IsBecomingManager: true } promoted)
        {
            if (!force && !promoted.IsToBe(NodeRole.Worker))
            {
                return ClusterError.FailedPrecondition(
                    $"this node is becoming a manager: run 'cluster node demote {promoted.Keys.NodeId}' "
                        + "first, so that the quorum does not count on it; "
                        + "or leave with --force");
            }

            // A promotion can take minutes if the other managers cannot reach this node, and is then retried.
            await promoted.GiveUpPromotionAsync();
        }

        using IDisposable? turn = await gate.TryEnterAsync("a leave", ct);
        if (turn is null) return gate.Busy;
        if (!force && WhyNot() is { } error) return error;
        if (host.Active is { } active)
        {
            // Continue from here even if the caller disconnects: a node that has half left is useless.
            if (active.Agent is { } agent && !force) await PartAsync(agent, active.Ending);
            await host.StopAsync();
        }
        else if (host.Status.State is not (LifecycleState.Error or LifecycleState.Locked))
        {
            return hurries ? null : NoNode;
        }

        host.Status = LifecycleStatus.Inactive;
        await RemoveTasksAsync();

        // Delete the keys first: without them, the remaining files belong to no cluster.
        keyStore.Clear();
        files.DeleteAll();
        logger.LogLeft();
        return null;
    }

    private static ClusterError NoNode => ClusterError.FailedPrecondition("this node is not part of a cluster");

    private ClusterError? WhyNot() => host switch
    {
        { Active: null, Status.State: LifecycleState.Locked } =>
            ClusterError.FailedPrecondition(
                "this node is locked: run 'cluster node unlock' first; --force would delete its cluster state, which may be the only copy"),
        { Active: null or { Manager: null, Keys.Role: NodeRole.Manager }, Status: { State: LifecycleState.Error, Error: var error } } =>
            ClusterError.FailedPrecondition(
                $"this node is not running ({error.TrimEnd('.')}): it starts automatically once that is fixed, and can leave then; "
                    + "--force would delete its cluster state, which may be the only copy"),
        { Active.Keys: { Role: NodeRole.Manager, Managers.Length: > 1, NodeId: var id } } =>
            ClusterError.FailedPrecondition(
                $"this node is a manager: run 'cluster node demote {id}' first, so that the quorum does not count on it; or leave with --force. "
                    + "If most managers are lost, 'cluster node init --force-new-cluster' keeps the cluster instead"),
        { Active.Keys.Role: NodeRole.Manager } =>
            ClusterError.FailedPrecondition(
                "this node is the cluster's last manager: leaving destroys the cluster and deletes its state; to do so, use --force"),
        _ => null,
    };

    /// <summary>
    /// Right after 'cluster node demote' this node is still a manager: it has yet to learn of the demotion, or to
    /// replace its certificate.
    /// </summary>
    private async Task AwaitDemotionAsync(CancellationToken ct)
    {
        long start = timeProvider.GetTimestamp();
        while (host.Active is { Keys.Role: NodeRole.Manager, IsBecomingManager: false } active)
        {
            bool isDemoted = active.IsToBe(NodeRole.Worker);
            if (!isDemoted && active.Keys.Managers.Length <= 1) return;
            if (timeProvider.GetElapsedTime(start) >= (isDemoted ? DemotionTimeout : ReportTimeout)) return;
            await Task.Delay(LookPeriod, timeProvider, ct);
        }
    }

    /// <summary>
    /// Anything that cannot be removed now, because it hangs in the kernel, does not keep the machine in the cluster.
    /// </summary>
    private async Task RemoveTasksAsync()
    {
        try
        {
            await roles.RemoveTasksAsync(ending);
        }
        catch (IOException e)
        {
            logger.LogLeftBehind(e.Message);
        }
    }

    private async Task PartAsync(IAgentRole agent, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task parting = agent.LeaveAsync(ending.Token);
        long start = timeProvider.GetTimestamp(), served = start;
        _isHurried = false;
        while (!parting.IsCompleted && !_isHurried)
        {
            if (agent.ConnectedManager is not null) served = timeProvider.GetTimestamp();
            _waitsForVolumes = agent.IsMovingVolumes;
            if (_waitsForVolumes) start = timeProvider.GetTimestamp();
            if (timeProvider.GetElapsedTime(start) >= PartingTimeout || timeProvider.GetElapsedTime(served) >= UnservedTimeout) break;
            await Task.WhenAny(parting, Task.Delay(LookPeriod, timeProvider, ct));
            ct.ThrowIfCancellationRequested();
        }

        _waitsForVolumes = false;
        await ending.CancelAsync();
        try
        {
            await parting;
        }
        catch (Exception e) // whatever kept it from a proper end: the node leaves all the same
        {
            ct.ThrowIfCancellationRequested();
            logger.LogNotParted(e is OperationCanceledException ? "no manager confirmed it in time" : e.Message);
        }
    }
}
