using System.Collections.Immutable;
using System.Net;
using Cluster.Api.Roles;
using Cluster.Manager;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Recovery;
using Cluster.Model;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Node.Roles;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Manager;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.UnitTests.Node.Lifecycle;

/// <summary>Real managers, and agents that have no containers and no session: a test says for them what a manager would.</summary>
internal sealed class ManagerOnlyRoles(TimeProvider? time = null) : INodeRoles
{
    private readonly TimeProvider _time = time ?? TimeProvider.System;

    public IdleAgent? Agent { get; private set; }

    public ManagerRole? Manager { get; private set; }

    public bool HasRemovedTasks { get; private set; }

    public async Task<Result<BootstrapState>> BootstrapAsync(BootstrapRequest request, CancellationToken ct)
    {
        Result<(ClusterRecord Cluster, NodeRecord Node)> founded = await ClusterBootstrap.BootstrapAsync(
            request.CsrDer, request.AdvertiseAddress, request.RaftMemberId, request.Spec, request.Root, request.Availability, request.Name,
            new SystemIds(), _time, ct);
        return founded.Error is { } error ? error : new BootstrapState(founded.Value.Cluster, founded.Value.Node);
    }

    public ulong ForceNewCluster(ForceNewClusterRequest request) => ClusterRecovery.ForceNewCluster(
        new LogIdentity(request.DirectoryOf(request.Incarnation), request.ClusterId, request.Incarnation, request.RaftMemberId, request.DataKey)
        {
            OlderDataKeys = request.OlderDataKeys,
        },
        request.NodeId,
        request.AdvertiseAddress,
        request.DirectoryOf,
        _time.GetUtcNow());

    public async Task<Result<RestoredCluster>> RestoreAsync(RestoreRequest request, CancellationToken ct)
    {
        Result<(ClusterRecord Cluster, NodeRecord Node, ulong Incarnation)> restored = await ClusterRecovery.RestoreAsync(
            request.Backup, request.CsrDer, request.Hostname, volumes: [], request.RaftMemberId, request.AdvertiseAddress, request.DataKey,
            request.DirectoryOf, new SystemIds(), _time, request.RevokesIdentities, ct);
        return restored.Error is { } error
            ? error
            : new RestoredCluster(restored.Value.Cluster, restored.Value.Node, restored.Value.Incarnation);
    }

    public async Task<IManagerRole> StartManagerAsync(ManagerRoleOptions settings, CancellationToken ct) =>
        new RealManager(Manager = await ManagerRole.StartAsync(
            settings with { TimeProvider = _time, ElectionTimeout = RunningManager.FailoverElectionTimeout }, ct));

    public Task<IAgentRole> StartAgentAsync(AgentRoleOptions settings, CancellationToken ct) =>
        Task.FromResult<IAgentRole>(Agent = new IdleAgent(settings));

    public Task RemoveTasksAsync(CancellationToken ct)
    {
        HasRemovedTasks = true;
        return Task.CompletedTask;
    }

    private sealed class RealManager(ManagerRole role) : IManagerRole
    {
        public Task Completion => role.Completion;

        public RpcServer Server => role.Server;

        public void UseDataKey(ImmutableArray<byte> dataKey) => role.UseDataKey(dataKey);

        public Task SaveSnapshotAsync(CancellationToken ct) => role.SaveSnapshotAsync(ct);

        public bool NeedsDataKey(ImmutableArray<byte> dataKey) => role.NeedsDataKey(dataKey);

        public Task<Result<ImmutableArray<ImmutableArray<byte>>>> CertifyItselfAsync(CancellationToken ct) => role.CertifyItselfAsync(ct);

        public ValueTask DisposeAsync() => role.DisposeAsync();
    }
}

internal sealed class IdleAgent(AgentRoleOptions settings) : IAgentRole
{
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Completion => _completion.Task;

    public string? ConnectedManager => null;

    public string DataPathAddress => settings.DataPathAddress().ToString();

    public void IsToBe(NodeRole role) => settings.IdentityWanted(new DesiredIdentity(role));

    /// <param name="role">That it has.</param>
    /// <param name="rootsDer">That the cluster has now.</param>
    public void IsToBelieve(NodeRole role, params ImmutableArray<byte>[] rootsDer) =>
        settings.IdentityWanted(new DesiredIdentity(role) { RootsDigest = TrustedRoots.DigestOf(rootsDer) });

    public Task<IReadOnlyList<TaskId>> ListOwnedAsync(CancellationToken ct) => Task.FromResult<IReadOnlyList<TaskId>>([]);

    public Task<IReadOnlyList<string>> VerifyNetworksAsync(CancellationToken ct) => Task.FromResult<IReadOnlyList<string>>([]);

    public Task LeaveAsync(CancellationToken ct) => Task.CompletedTask;

    public ValueTask DisposeAsync()
    {
        _completion.TrySetResult();
        return ValueTask.CompletedTask;
    }
}
