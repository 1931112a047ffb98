using System.Collections.Immutable;
using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.Model;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Model.Tokens;
using Cluster.Node;
using Cluster.Node.Joining;
using Cluster.Node.Keys;
using Cluster.Node.Lifecycle;
using Cluster.Node.Roles;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using ModelRole = Cluster.Model.States.NodeRole;
using NodeRole = Cluster.Api.V1.NodeRole;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Node.Lifecycle;

/// <summary>How a node follows what its cluster says it is, against a real manager.</summary>
public sealed class NodeIdentityTests : IAsyncLifetime
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly string _directory = Directory.CreateTempSubdirectory("cluster-node-").FullName;
    private RunningManager _cluster = null!;
    private RpcChannel _admin = null!;
    private RecordedRoles _roles = null!;
    private readonly RenewalLog _log = new();
    private NodeLifecycle _lifecycle = null!;
    private UInt128 _requests;

    public async Task InitializeAsync()
    {
        _cluster = await RunningManager.StartAsync();
        _admin = _cluster.Connect(_cluster.ManagerCertificate);
        _roles = new RecordedRoles(_cluster);
        _lifecycle = new NodeLifecycle(Options, _roles, new Random(1), TimeProvider.System, _log);
    }

    public async Task DisposeAsync()
    {
        await _lifecycle.DisposeAsync();
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_manager_that_was_demoted_and_promoted_before_it_noticed_begins_anew_as_another_member()
    {
        await JoinAsync(_cluster.WorkerToken);
        await SetRoleAsync(NodeRole.Manager);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager));
        ManagerRoleOptions first = await NextManagerAsync();
        await _log.RenewedAsync();
        Assert.Equal(first.RaftMemberId, Keys().Manager?.RaftMemberId);

        // Taken for the member that it is, it goes on.
        ImmutableArray<byte> before = Keys().CertificateChainDer[0];
        _roles.Agent.RenewalWanted();
        await _log.RenewedAsync();
        Assert.NotEqual(before.ToArray(), Keys().CertificateChainDer[0].ToArray());
        Assert.False(_roles.Managers.TryRead(out _));

        // Only who was in the group can be removed from it.
        await UntilAsync(async () => (await new Managers.ManagersClient(_admin).DescribeManagerAsync(new DescribeManagerRequest())).Members
            .Any(member => member.Id == first.RaftMemberId));
        await SetRoleAsync(NodeRole.Worker);
        await UntilAsync(async () => (await NodeAsync()).Manager is null);
        await SetRoleAsync(NodeRole.Manager);
        RpcException late = await Assert.ThrowsAsync<RpcException>(async () =>
        {
            await using RpcChannel channel = _cluster.Connect(first.ServerCertificate(), first.Trust);
            await new Managers.ManagersClient(channel)
                .AnnounceAsync(new AnnounceRequest
                {
                    RaftMemberId = first.RaftMemberId, Address = "127.0.0.1:9", FeatureLevel = FeatureLevels.Supported,
                });
        });
        Assert.Equal(StatusCode.FailedPrecondition, late.StatusCode);
        Assert.Contains("removed from the managers' group", late.Status.Detail, StringComparison.Ordinal);

        // It never heard that it is to be a worker: what it hears is another member, or none.
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager) { RaftMemberId = 0, Incarnation = first.Incarnation });
        ManagerRoleOptions second = await NextManagerAsync();
        Assert.NotEqual(first.RaftMemberId, second.RaftMemberId);
        await _log.RenewedAsync();
        Assert.Equal(second.RaftMemberId, Keys().Manager?.RaftMemberId);
        Assert.Equal(second.RaftMemberId, (await NodeAsync()).Manager.RaftMemberId);
    }

    [Fact]
    public async Task A_node_that_hears_of_other_roots_stores_them_and_renews_once()
    {
        await JoinAsync(_cluster.WorkerToken);
        ControlClient control = new(_admin);
        ByteString root = (await control.RotateRootAsync(new RotateRootRequest { RequestId = NextRequest() })).CertificateDer;
        ImmutableArray<byte> both = TrustedRoots.DigestOf([.. Keys().RootsDer, [.. root.Span]]);

        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Worker) { RootsDigest = both });
        await _log.RenewedAsync();
        Assert.Equal(2, Keys().CertificateChainDer.Length);
        Assert.Equal(both.AsSpan(), TrustedRoots.DigestOf(Keys().RootsDer).AsSpan());

        // The manager of the rotation goes last, and at its end the old root is let go of.
        await _cluster.RenewAsync();
        await UntilAsync(async () => (await control.DescribeAuthorityAsync(new DescribeAuthorityRequest())).RootCertificateDer.Equals(root));
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Worker) { RootsDigest = TrustedRoots.DigestOf([[.. root.Span]]) });
        await _log.RenewedAsync();
        Assert.Equal(root, ByteString.CopyFrom(Assert.Single(Keys().RootsDer).AsSpan()));
    }

    [Fact]
    public async Task Leaves_also_when_a_container_hangs()
    {
        _roles.Obstacle = "the container does not end";
        await JoinAsync(_cluster.WorkerToken);
        Assert.Null(await _lifecycle.LeaveAsync(force: false, CancellationToken.None));
        Assert.Equal(LifecycleState.Inactive, _lifecycle.Status.State);
    }

    [Fact]
    public async Task A_manager_leaves_right_after_its_demotion_once_it_is_a_worker()
    {
        await JoinAsync(_cluster.WorkerToken);
        await SetRoleAsync(NodeRole.Manager);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager));
        await NextManagerAsync();
        await _log.RenewedAsync();
        await SetRoleAsync(NodeRole.Worker);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Worker));
        Assert.Null(await _lifecycle.LeaveAsync(force: false, CancellationToken.None));
        Assert.Equal(["tell the managers", "remove tasks"], _roles.Leaving);
        Assert.Equal(LifecycleState.Inactive, _lifecycle.Status.State);
    }

    /// <summary>It was refused before, since "another init, join or leave is under way": nobody had asked for one.</summary>
    [Fact]
    public async Task Somebodys_command_waits_for_what_the_node_does_by_itself()
    {
        TaskCompletionSource isDone = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _roles.ManagersMayStart = isDone.Task;
        await JoinAsync(_cluster.WorkerToken);
        await SetRoleAsync(NodeRole.Manager);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager));
        await NextManagerAsync();

        Task<ClusterError?> unlocking = _lifecycle.UnlockAsync(new byte[32], CancellationToken.None);
        Assert.False(unlocking.IsCompleted);
        isDone.SetResult();
        Assert.Contains("is not locked", (await unlocking)!.Message, StringComparison.Ordinal);
    }

    /// <summary>The others cannot reach it, say: then it is tried for minutes, again and again.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Who_leaves_by_force_or_after_a_demotion_does_not_wait_for_a_promotion(bool force)
    {
        _roles.ManagersMayStart = new TaskCompletionSource().Task;
        await JoinAsync(_cluster.WorkerToken);
        await SetRoleAsync(NodeRole.Manager);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager));
        await NextManagerAsync();

        ClusterError? error = await _lifecycle.LeaveAsync(force: false, CancellationToken.None);
        Assert.Contains("is becoming a manager: run 'cluster node demote", error!.Message, StringComparison.Ordinal);
        if (!force) _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Worker));
        Assert.Null(await _lifecycle.LeaveAsync(force, CancellationToken.None));
        Assert.Equal(LifecycleState.Inactive, _lifecycle.Status.State);
    }

    [Fact]
    public async Task Who_was_demoted_while_it_became_a_manager_is_a_worker_at_once_and_can_be_promoted_again()
    {
        _roles.ManagersMayStart = new TaskCompletionSource().Task;
        await JoinAsync(_cluster.WorkerToken);
        await SetRoleAsync(NodeRole.Manager);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager));
        ulong member = (await NextManagerAsync()).RaftMemberId;
        Assert.Equal(ModelRole.Manager, _lifecycle.Status.Role);

        // The agent hears of it when the group is without the member.
        await SetRoleAsync(NodeRole.Worker);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Worker));
        await UntilAsync(() => Task.FromResult(_lifecycle.Status.Role == ModelRole.Worker));
        Assert.Null(Keys().Manager);

        _roles.ManagersMayStart = Task.CompletedTask;
        await UntilAsync(async () => (await NodeAsync()).Manager is null);
        await SetRoleAsync(NodeRole.Manager);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager));
        Assert.NotEqual(member, (await NextManagerAsync()).RaftMemberId);
    }

    /// <summary>The others may count on it already, and in a cluster of two nobody could lead without that member.</summary>
    [Fact]
    public async Task A_node_that_was_stopped_while_it_became_a_manager_is_the_same_member_afterwards()
    {
        _roles.ManagersMayStart = new TaskCompletionSource().Task;
        await JoinAsync(_cluster.WorkerToken);
        await SetRoleAsync(NodeRole.Manager);
        _roles.Agent.IdentityWanted(new DesiredIdentity(ModelRole.Manager));
        ulong member = (await NextManagerAsync()).RaftMemberId;
        await RestartAsync();
        Assert.Equal(member, (await NextManagerAsync()).RaftMemberId);
        Assert.Equal(LifecycleState.Active, _lifecycle.Status.State);
    }

    [Fact]
    public async Task A_join_as_a_manager_goes_on_without_who_asked_and_after_a_restart()
    {
        TaskCompletionSource isDone = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _roles.ManagersMayStart = isDone.Task;
        using CancellationTokenSource asking = new();
        Task<Result<JoinOutcome>> joining = _lifecycle.JoinAsync(SettingsOf(_cluster.ManagerToken), asking.Token);
        ulong member = (await NextManagerAsync()).RaftMemberId;
        await asking.CancelAsync();
        await RestartAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => joining);
        Assert.Equal(member, (await NextManagerAsync()).RaftMemberId);
        Assert.Equal(LifecycleState.Active, _lifecycle.Status.State);
    }

    /// <summary>A full disk, say.</summary>
    [Fact]
    public async Task What_could_not_start_is_tried_again()
    {
        await JoinAsync(_cluster.WorkerToken);
        _roles.Failures = 2;
        await RestartAsync();
        Assert.Equal((LifecycleState.Error, "no space left on device"), (_lifecycle.Status.State, _lifecycle.Status.Error));
        await UntilAsync(() => Task.FromResult(_lifecycle.Status.State == LifecycleState.Active));
    }

    [Fact]
    public async Task Who_has_to_wait_hears_for_what()
    {
        using ChangeGate gate = new();
        using IDisposable turn = await gate.EnterAsync("a join", CancellationToken.None);
        Assert.Equal("a join is in progress on this node: wait until it completes", gate.Busy.Message);
    }

    private NodeOptions Options => new() { StateDirectory = _directory, RunDirectory = _directory, Version = "1", ContainerNamespace = "test" };

    private NodeKeys Keys() => new KeyStore(Options.KeysDirectory).Load();

    private JoinSettings SettingsOf(JoinToken token) => new(
        token, [_cluster.Address.ToString()], "127.0.0.1:9", "127.0.0.1:9", new JoinDetails(NodeAvailability.Active, new NodeDescription()));

    private async Task JoinAsync(JoinToken token) =>
        Assert.Null((await _lifecycle.JoinAsync(SettingsOf(token), CancellationToken.None)).Error);

    /// <summary>As if the daemon was started anew, with roles that start at once.</summary>
    private async Task RestartAsync()
    {
        await _lifecycle.DisposeAsync();
        _roles.ManagersMayStart = Task.CompletedTask;
        _lifecycle = new NodeLifecycle(Options, _roles, new Random(1), TimeProvider.System, _log);
        await _lifecycle.ResumeAsync(CancellationToken.None);
    }

    private async Task<Cluster.Api.V1.Node> NodeAsync() =>
        (await new ControlClient(_admin).GetNodeAsync(new GetNodeRequest { Node = _lifecycle.Status.NodeId.ToString() })).Node;

    private async Task SetRoleAsync(NodeRole role)
    {
        Cluster.Api.V1.Node node = await NodeAsync();
        node.Spec.Role = role;
        await new ControlClient(_admin)
            .UpdateNodeAsync(new UpdateNodeRequest { RequestId = NextRequest(), NodeId = node.Id, Version = node.Meta.Version, Spec = node.Spec });
    }

    private async Task<ManagerRoleOptions> NextManagerAsync()
    {
        using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
        return await _roles.Managers.ReadAsync(timeout.Token);
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
        while (!await condition())
        {
            timeout.Token.ThrowIfCancellationRequested();
        }
    }

    private string NextRequest() => Base36.Format(++_requests);
}
