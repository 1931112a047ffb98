using Cluster.Agent.Runtime;
using Cluster.Api.V1;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Cluster.UnitTests.Scopes;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using static Cluster.Api.V1.Clones;
using static Cluster.Api.V1.Control;
using static Cluster.UnitTests.Scopes.ScopedManager;
using static Cluster.UnitTests.Scopes.TwoStacks;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.StackOperations;

/// <summary>A real leader runs the operations of a scoped caller. The stack has two volumes on a fake agent, and no tasks.</summary>
public sealed class StackOperationTests : IAsyncLifetime
{
    private RunningManager _manager = null!;
    private RpcChannel _channel = null!;

    private FakeVolumeAgent Worker { get; } = new() { Owners = { ["staging_a"] = Own, ["staging_b"] = Own } };

    private ControlClient Client => new(_channel);

    public async Task InitializeAsync()
    {
        _manager = await RunningManager.StartAsync();
        await Worker.JoinAsync(_manager);
        await using RpcChannel root = _manager.Connect(_manager.ManagerCertificate);
        _channel = _manager.Connect(await new TwoStacks(new(root)).IssueAsync(UserRole.Operator));
        await Client.DeployStackAsync(new(RequestOf(1)) { TakeSnapshot = false });
    }

    public async Task DisposeAsync()
    {
        await Worker.DisposeAsync();
        await _channel.DisposeAsync();
        await _manager.DisposeAsync();
    }

    [Fact]
    public async Task A_deployment_saves_each_volume_once_although_it_is_retried()
    {
        DeployStackRequest request = RequestOf(2);
        DeployStackResponse first = await DeployAsync(request);
        DeployStackResponse again = await DeployAsync(request);

        Assert.Equal(["staging_a", "staging_b"], Worker.Saved);
        Assert.Equal(first.Snapshot, again.Snapshot);
        Assert.Equal("staging_db", Assert.Single(again.Changes).Name);
    }

    [Theory]
    [InlineData(true, true, 2)]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    public async Task A_production_cluster_saves_the_volumes_before_a_migration(
        bool isProduction,
        bool migrates,
        int saved
    )
    {
        await using RpcChannel root = _manager.Connect(_manager.ManagerCertificate);
        ClusterInfo cluster = (await new ControlClient(root).GetClusterAsync(new())).Cluster;
        cluster.Spec.Production = isProduction;
        await new ControlClient(root).UpdateClusterAsync(
            new()
            {
                RequestId = NextRequest,
                Version = cluster.Meta.Version,
                Spec = cluster.Spec,
            }
        );
        DeployStackRequest request = new(RequestOf(2)) { TakeSnapshot = false, AsksAgain = true };
        if (migrates)
        {
            ServiceSpec migration = new(ServiceOf(Own, "migrate")) { Mode = ServiceMode.ReplicatedJob, Replicas = 1 };
            ServiceDependency completion = new()
            {
                Service = migration.Name,
                Condition = DependencyCondition.Completed,
            };
            request.Spec.Services[0].DependsOn.Add(completion);
            request.Spec.Services.Add(migration);
        }

        DeployStackResponse plan = await DeployAsync(new(request) { DryRun = true });
        Assert.Empty(Worker.Saved);
        DeployStackResponse first = await DeployAsync(request);
        DeployStackResponse again = await DeployAsync(request);

        Assert.Equal(saved, Worker.Saved.Count());
        Assert.Equal(saved, plan.Snapshot?.Volumes.Count ?? 0);
        Assert.Equal(saved, first.Stack.Snapshots.Sum(static one => one.Volumes.Count));
        Assert.Equal(first.Snapshot, again.Snapshot);
    }

    [Fact]
    public async Task A_snapshot_and_a_clone_ask_for_all_volumes_of_a_node_at_once()
    {
        Worker.TakesGroups = true;

        await DeployAsync(RequestOf(2));
        await CloneAsync("staging-copy");

        Assert.Equal(["staging_a", "staging_b"], Worker.Saved);
        Assert.Single(Worker.Done, static one => one.Action == VolumeAction.Take);
        VolumeRequest clone = Assert.Single(Worker.Done, static one => one.Action == VolumeAction.Clone);
        Assert.Equal(["staging_a", "staging_b"], clone.Places.Prepend(clone.Volume));
        Assert.Equal(["staging-copy_a", "staging-copy_b"], clone.NewVolumes.Prepend(clone.NewVolume));
    }

    [Fact]
    public async Task A_failed_snapshot_deploys_nothing_frees_the_lock_and_leaves_no_other_snapshot()
    {
        FailSecondVolume(VolumeAction.Take);

        await AssertDeniedAsync(DeployAsync(RequestOf(2)), "failed: disk full", StatusCode.FailedPrecondition);

        Assert.Contains(Worker.Done, static one => one.Action == VolumeAction.Take);
        Assert.Empty(Worker.Saved);
        Assert.Equal(1, await RevisionAsync());
        await DeployAsync(new(RequestOf(2)) { TakeSnapshot = false });
    }

    [Fact]
    public async Task A_deployment_keeps_its_lock_and_completes_when_its_client_leaves()
    {
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Worker.Before = (request, ct) =>
            request.Action == VolumeAction.Take && begun.TrySetResult()
                ? mayEnd.Task.WaitAsync(ct)
                : Task.CompletedTask;
        using (Client.DeployStackAsync(RequestOf(2)))
        {
            await begun.Task.WaitAsync(TimeSpan.FromMinutes(1));
        }

        await AssertDeniedAsync(DeployAsync(RequestOf(3)), "is locked", StatusCode.FailedPrecondition);
        mayEnd.SetResult();

        await NodeDaemon.UntilAsync(async () => await RevisionAsync() == 2);
    }

    [Fact]
    public async Task A_rollback_with_data_needs_no_client_once_it_has_begun()
    {
        DeployStackResponse deployed = await DeployAsync(RequestOf(2));

        await Client.RollbackStackDataAsync(
            new()
            {
                RequestId = NextRequest,
                StackId = deployed.Stack.Id,
                Step = DataRollbackStep.Run,
                Revision = 1,
                CurrentRevision = 2,
            }
        );
        await NodeDaemon.UntilAsync(async () => await RevisionAsync() == 3);

        Assert.Equal(
            [deployed.Snapshot.Name, deployed.Snapshot.Name],
            Worker.Done.Where(static one => one.Action == VolumeAction.Restore).Select(static one => one.Snapshot)
        );
        Assert.Equal(["staging_a", "staging_a", "staging_b", "staging_b"], Worker.Saved);
    }

    [Fact]
    public async Task A_clone_starts_with_copies_of_the_volumes()
    {
        await CloneAsync("staging-copy");

        Assert.Equal(
            ["staging-copy_a", "staging-copy_b"],
            Worker
                .Done.Where(static one => one.Action == VolumeAction.Clone)
                .Select(static one => one.NewVolume)
                .Order(StringComparer.Ordinal)
        );
        Assert.Contains("staging-copy_db", await _manager.ServiceNamesAsync());
    }

    [Fact]
    public async Task A_clone_whose_copy_fails_is_removed()
    {
        FailSecondVolume(VolumeAction.Clone);

        await AssertDeniedAsync(CloneAsync("staging-copy"), "disk full", StatusCode.FailedPrecondition);

        Assert.Equal(
            Own,
            Assert.Single((await Client.ListStacksAsync(new())).Stacks, static row => !row.Stack.Removing).Stack.Name
        );
    }

    [Fact]
    public async Task The_name_of_an_incomplete_clone_is_refused_with_what_becomes_of_it()
    {
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayEnd = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Worker.Before = (request, ct) =>
            request.Action == VolumeAction.Clone && begun.TrySetResult()
                ? mayEnd.Task.WaitAsync(ct)
                : Task.CompletedTask;
        Task first = CloneAsync("staging-copy");
        await begun.Task.WaitAsync(TimeSpan.FromMinutes(1));

        await AssertDeniedAsync(CloneAsync("staging-copy"), "still complete it", StatusCode.AlreadyExists);

        mayEnd.SetResult();
        await first;
    }

    [Fact]
    public async Task An_operator_cannot_make_a_node_wait_for_a_shared_pause()
    {
        using AsyncDuplexStreamingCall<Cluster.Api.V1.ExecInput, ExecOutput> call = new VolumeData.VolumeDataClient(
            _channel
        ).RunOnVolume();
        VolumeRequest take = new()
        {
            Action = VolumeAction.Take,
            Volume = "staging_a",
            Snapshot = "held",
            SharesPause = true,
        };
        await call.RequestStream.WriteAsync(
            new()
            {
                Start = new() { NodeId = "w1", VolumeRequest = take.ToByteString() },
            }
        );

        await AssertDeniedAsync(call.ResponseStream.MoveNext(), "shares_pause");
        Assert.Empty(Worker.Saved);
    }

    [Fact]
    public async Task Nothing_outside_the_scope_is_saved_or_copied()
    {
        await AssertDeniedAsync(CloneAsync("other"), "stack other is not one of them");

        Worker.Owners["staging_b"] = Foreign;
        await AssertDeniedAsync(DeployAsync(RequestOf(2)), "staging_b");
        await AssertDeniedAsync(CloneAsync("staging-copy"), "staging_b");
        Assert.DoesNotContain(Worker.Done, static one => one.Action is VolumeAction.Take or VolumeAction.Clone);
    }

    private DeployStackRequest RequestOf(int version)
    {
        ServiceSpec db = new(ServiceOf(Own, "db")) { Replicas = 0 };
        db.Container.Env.Add($"VERSION={version}");
        foreach (string volume in Worker.Owners.Keys.Order(StringComparer.Ordinal))
        {
            db.Container.Mounts.Add(
                new Mount
                {
                    Type = MountType.Volume,
                    Source = volume,
                    Target = $"/{volume}",
                }
            );
        }

        return new()
        {
            RequestId = NextRequest,
            Spec = new() { Name = Own, Services = { db } },
            TakeSnapshot = true,
        };
    }

    private void FailSecondVolume(VolumeAction action) =>
        Worker.Before = (request, _) =>
            request.Action == action && request.Volume == "staging_b"
                ? throw new RuntimeException("disk full", IsTemporary: false)
                : Task.CompletedTask;

    private async Task<int> RevisionAsync() =>
        (await Client.GetStackAsync(new() { Stack = Own })).Stack.Stack.Revision.Number;

    private async Task<DeployStackResponse> DeployAsync(DeployStackRequest request)
    {
        DeployStackResponse response = await Client.DeployStackAsync(request);
        return response.InProgress ? await DeployAsync(request) : response;
    }

    private async Task CloneAsync(string name)
    {
        CreateCloneRequest request = new()
        {
            RequestId = NextRequest,
            Source = Own,
            Name = name,
            CopyVolumes = true,
        };
        while ((await new ClonesClient(_channel).CreateCloneAsync(request)).InProgress)
        {
            // Each call waits for a while.
        }
    }
}
