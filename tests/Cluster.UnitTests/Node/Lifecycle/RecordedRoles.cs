using System.Collections.Immutable;
using System.Threading.Channels;
using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.Model;
using Cluster.Model.Certificates;
using Cluster.Node.Roles;
using Cluster.Rpc;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Manager;
using RestoreRequest = Cluster.Node.Roles.RestoreRequest;
using Task = System.Threading.Tasks.Task;
using TaskId = Cluster.Model.Ids.TaskId;

namespace Cluster.UnitTests.Node.Lifecycle;

/// <summary>
/// Roles that do nothing but what the cluster sees of them: a manager announces itself to a real one. Each start is told.
/// </summary>
internal sealed class RecordedRoles(RunningManager cluster) : INodeRoles
{
    private readonly Channel<ManagerRoleOptions> _managers = Channel.CreateUnbounded<ManagerRoleOptions>();

    public ChannelReader<ManagerRoleOptions> Managers => _managers.Reader;

    public AgentRoleOptions Agent { get; private set; } = null!;

    /// <summary>Managers are not up before it has ended.</summary>
    public Task ManagersMayStart { get; set; } = Task.CompletedTask;

    /// <summary>What was asked for when the node left, in order.</summary>
    public List<string> Leaving { get; } = [];

    /// <summary>Why not all that tasks have left can be removed.</summary>
    public string? Obstacle { get; set; }

    public Task<Result<BootstrapState>> BootstrapAsync(BootstrapRequest request, CancellationToken ct) => throw new NotSupportedException();

    public ulong ForceNewCluster(ForceNewClusterRequest request) => throw new NotSupportedException();

    public Task<Result<RestoredCluster>> RestoreAsync(RestoreRequest request, CancellationToken ct) => throw new NotSupportedException();

    public async Task<IManagerRole> StartManagerAsync(ManagerRoleOptions settings, CancellationToken ct)
    {
        settings.JoinBegins();
        await using RpcChannel channel = cluster.Connect(settings.ServerCertificate(), settings.Trust);
        await new Managers.ManagersClient(channel).AnnounceAsync(
            new AnnounceRequest
            {
                RaftMemberId = settings.RaftMemberId, Address = "127.0.0.1:9", FeatureLevel = FeatureLevels.Supported,
                Incarnation = settings.Incarnation,
            },
            cancellationToken: ct);
        await _managers.Writer.WriteAsync(settings, ct);
        await ManagersMayStart.WaitAsync(ct);
        return new Role([]);
    }

    /// <summary>So often agents cannot start.</summary>
    public int Failures { get; set; }

    public Task<IAgentRole> StartAgentAsync(AgentRoleOptions settings, CancellationToken ct)
    {
        if (Failures-- > 0) throw new IOException("no space left on device");
        Agent = settings;
        return Task.FromResult<IAgentRole>(new Role(Leaving));
    }

    public Task RemoveTasksAsync(CancellationToken ct)
    {
        Leaving.Add("remove tasks");
        return Obstacle is null ? Task.CompletedTask : Task.FromException(new IOException(Obstacle));
    }

    private sealed class Role(List<string> leaving) : IManagerRole, IAgentRole
    {
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Completion => _ended.Task;

        public RpcServer Server => throw new NotSupportedException();

        public void UseDataKey(ImmutableArray<byte> dataKey)
        {
        }

        public Task SaveSnapshotAsync(CancellationToken ct) => Task.CompletedTask;

        public Task<Result<ImmutableArray<ImmutableArray<byte>>>> CertifyItselfAsync(CancellationToken ct) => throw new NotSupportedException();

        public bool NeedsDataKey(ImmutableArray<byte> dataKey) => false;

        public string? ConnectedManager => null;

        public Task<IReadOnlyList<TaskId>> ListOwnedAsync(CancellationToken ct) => Task.FromResult<IReadOnlyList<TaskId>>([]);

        public Task<IReadOnlyList<string>> VerifyNetworksAsync(CancellationToken ct) => Task.FromResult<IReadOnlyList<string>>([]);

        public Task LeaveAsync(CancellationToken ct)
        {
            leaving.Add("tell the managers");
            return Task.CompletedTask;
        }

        public ValueTask DisposeAsync()
        {
            _ended.TrySetResult();
            return ValueTask.CompletedTask;
        }
    }
}
