using Cluster.Api.V1;
using Cluster.Client.Nodes;
using Cluster.Client.Ssh;

namespace Cluster.Setup.Maintenance;

/// <summary>The checks before and after the restart of a node, which upgrades and reboots share.</summary>
/// <param name="context">Shows what takes long.</param>
/// <param name="managers">The cluster.</param>
/// <param name="timeout">The limit of each wait.</param>
internal sealed class RestartGuard(CliContext context, ManagerPool managers, TimeSpan timeout)
{
    /// <summary>The leader forgets at each election timeout who has responded, so a single look may miss a manager.</summary>
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(8);

    /// <summary>A node reports its tasks only after it is Ready, and a daemon may fail soon after its start.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(4);

    private string? _unlockKey;

    public Polling Polling { get; } = new(context, timeout);

    /// <summary>Whether the user wants to go on although services or a node have not recovered.</summary>
    public bool AcceptsDegraded { get; init; }

    /// <summary>Reads the state, also across an election.</summary>
    public async Task<ClusterState> ReadAsync(CancellationToken ct)
    {
        ClusterState? state = null;
        await Polling.UntilAsync(
            async () =>
            {
                state = await ClusterState.ReadAsync(managers, ct);
                return null;
            },
            ct
        );
        return state!;
    }

    /// <summary>Returns what speaks against restarting these nodes now.</summary>
    public async Task<List<string>> FindObstaclesAsync(
        ClusterState state,
        IReadOnlyList<Node> nodes,
        CancellationToken ct
    )
    {
        List<string> obstacles = [.. RestartRules.FindChangesInProgress(state)];
        string? risk = await new Polling(context, QuorumTimeout).TryUntilAsync(
            async () =>
            {
                ClusterState now = state with { Raft = await managers.DescribeLeaderAsync(ct) };
                return nodes
                    .Select(node => RestartRules.FindQuorumRisk(now, node))
                    .FirstOrDefault(static r => r is not null);
            },
            ct
        );
        return risk is null ? obstacles : [.. obstacles, risk];
    }

    public async Task WarnAsync(ClusterState state, IReadOnlyList<Node> nodes)
    {
        string?[] warnings = [RestartRules.DescribeOutage(state, nodes), .. RestartRules.DescribeDegraded(state)];
        foreach (string warning in warnings.OfType<string>())
        {
            await context.Error.WriteLineAsync($"warning: {warning}");
        }
    }

    /// <summary>Waits until the node can restart, and fetches the key that it may need afterwards.</summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="keepsTasks">Whether its containers keep running, or a drain moves them first.</param>
    /// <param name="ct">Stops waiting.</param>
    public Task WaitUntilSafeAsync(string nodeId, bool keepsTasks, CancellationToken ct) =>
        Polling.UntilAsync(
            async () =>
            {
                ClusterState state = await ClusterState.ReadAsync(managers, ct);
                if (state.Info.Spec.Autolock)
                {
                    _unlockKey = (
                        await managers.CallAsync((manager, soon) => manager.Control.GetUnlockKeyAsync(new(), soon), ct)
                    ).UnlockKey;
                }

                return RestartRules.FindChangesInProgress(state).FirstOrDefault()
                    ?? RestartRules.FindQuorumRisk(state, state.NodeWith(nodeId))
                    ?? await FindMemberObstacleAsync(nodeId, keepsTasks, ct);
            },
            ct
        );

    /// <summary>Waits until the node works again, and unlocks it if necessary.</summary>
    /// <param name="host">The node's host.</param>
    /// <param name="node">The node.</param>
    /// <param name="version">The version that it must report, or null for any.</param>
    /// <param name="ct">Stops waiting.</param>
    public Task WaitUntilBackAsync(SshHost host, Node node, string? version, CancellationToken ct) =>
        Polling.UntilAsync(async () => (await CheckAsync(host, node, version, ct)).Obstacle, ct);

    /// <summary>Waits until, for some seconds, the node works and the services are as healthy as before.</summary>
    public Task WaitUntilHealthyAsync(SshHost host, Node node, HealthBaseline baseline, CancellationToken ct) =>
        new Polling(context, timeout) { StableFor = SettleTime }.UntilAsync(
            async () =>
            {
                (string? obstacle, ClusterState? state) = await CheckAsync(host, node, version: null, ct);
                return obstacle ?? RestartRules.FindWorseService(baseline.Services, state!.Services);
            },
            ct
        );

    /// <summary>Waits until the node passes its checks: running tasks do not show that it starts new ones, or is reached.</summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="host">Its host, if known. It checks itself if the managers are too old for that.</param>
    /// <param name="ct">Stops waiting.</param>
    /// <exception cref="NodeCheckException">It still fails them.</exception>
    public async Task WaitUntilCheckedAsync(string nodeId, SshHost? host, CancellationToken ct)
    {
        Polling polling = new(context, AcceptsDegraded ? TimeSpan.Zero : timeout);
        IReadOnlyList<string> failures = await HostDoctor.WaitUntilPassedAsync(context, polling, RunChecksAsync, ct);
        if (failures.Count > 0 && !AcceptsDegraded)
        {
            throw new NodeCheckException(failures);
        }

        foreach (string failure in failures)
        {
            await context.Error.WriteLineAsync($"warning: {failure}");
        }

        async Task<DoctorFindings?> RunChecksAsync() =>
            await HostDoctor.AskManagerAsync(managers, [nodeId], ct)
            ?? (host is null ? null : await HostDoctor.RunAsync(host, ct));
    }

    private async Task<string?> FindMemberObstacleAsync(string nodeId, bool keepsTasks, CancellationToken ct)
    {
        CheckNodeMembersResponse check = await managers.CallAsync(manager =>
            NodeMemberCheck.AskAsync(manager, nodeId, keepsTasks, ct)
        );
        return check.Obstacle.Length > 0 ? check.Obstacle : null;
    }

    private async Task<(string? Obstacle, ClusterState? State)> CheckAsync(
        SshHost host,
        Node node,
        string? version,
        CancellationToken ct
    )
    {
        if (await FindDaemonObstacleAsync(host, node.Spec.Name, ct) is { } local)
        {
            return (local, null);
        }

        ClusterState state = await ClusterState.ReadAsync(managers, ct);
        Node now = state.NodeWith(node.Id);
        if (now.Status.State != NodeState.Ready)
        {
            return ($"{now.Spec.Name} is {now.Status.State}, not Ready", state);
        }

        if (version is not null && now.Description.EngineVersion != version)
        {
            return ($"the managers know {now.Spec.Name} with version {now.Description.EngineVersion}", state);
        }

        return (now.Manager is null ? null : await FindRaftObstacleAsync(host, now.Spec.Name, state, ct), state);
    }

    /// <summary>The managers show a node as Ready until its heartbeats time out, so its own word counts first.</summary>
    private async Task<string?> FindDaemonObstacleAsync(SshHost host, string name, CancellationToken ct)
    {
        GetNodeStatusResponse status = await host.GetStatusAsync(ct);
        if (status.State == LocalNodeState.Locked && _unlockKey is not null)
        {
            UnlockRequest unlock = new() { UnlockKey = _unlockKey };
            await host.CallAsync(() => host.Daemon.Node.UnlockAsync(unlock, cancellationToken: ct));
            status = await host.GetStatusAsync(ct);
        }

        return status switch
        {
            { State: LocalNodeState.Locked } => $"{name} is locked: run 'cluster node unlock' there",
            { State: not LocalNodeState.Active } => $"the roles of {name} have not started {status.Error}".TrimEnd(),
            { ConnectedManager.Length: 0 } => $"{name} reaches no manager {status.ConnectionError}".TrimEnd(),
            _ => null,
        };
    }

    private static async Task<string?> FindRaftObstacleAsync(
        SshHost host,
        string name,
        ClusterState state,
        CancellationToken ct
    )
    {
        if (state.Raft is not { } leader)
        {
            return "the managers have no leader";
        }

        DescribeManagerResponse own = await host.CallAsync(() =>
            host.Daemon.Managers.DescribeManagerAsync(new DescribeManagerRequest(), host.Daemon.Soon(ct))
        );
        bool hasCaughtUp = own.LeaderMemberId == leader.LeaderMemberId && own.CommitIndex >= leader.CommitIndex;
        return hasCaughtUp ? null : $"{name} has not caught up with the leader";
    }
}
