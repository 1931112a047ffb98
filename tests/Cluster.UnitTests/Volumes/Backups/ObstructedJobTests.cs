using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Volumes.Backups;

/// <summary>The volume data is on w1, whose disk is full, and the job that lists its backups gets no node.</summary>
public sealed class ObstructedJobTests : IAsyncLifetime
{
    private const string Obstacle =
        "w1 cannot start tasks: the disk of /var/lib/cluster is full. 'cluster doctor w1' shows the fix.";

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync(VolumeData.BindService(new VolumeOnWorker()));
        _daemon.Control.Nodes.AddRange([
            Records.Node(Records.W1, "w1"),
            Records.Node(Records.M1, "m1", NodeRole.Manager),
        ]);
        _daemon.Control.Nodes[0].Description.TaskObstacle = "the disk of /var/lib/cluster is full";
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Pending, error: "no suitable node"));
        _daemon.Control.ServiceLingers = 0;
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Listing_a_directory_on_the_node_fails_with_the_reason_and_removes_the_job()
    {
        Assert.EndsWith(
            $"restic did not run: {Obstacle}\n",
            await FailToListAsync("/backups"),
            StringComparison.Ordinal
        );
        Assert.Single(_daemon.Control.Changes.OfType<RemoveServiceRequest>());
    }

    [Fact]
    public async Task A_job_for_any_node_waits_until_no_node_can_start_tasks()
    {
        int lists = 0;
        _daemon.Control.OnListNodes = _ =>
        {
            // The first list chooses the job's command, and the second one finds that m1 could run it.
            if (++lists == 3)
            {
                _daemon.Control.Nodes[1].Description.TaskObstacle = "containerd does not respond";
            }
        };
        string error = await FailToListAsync("nfs://192.0.2.9/backups");
        Assert.Contains("restic did not run: m1 cannot start tasks: containerd", error, StringComparison.Ordinal);
        Assert.Contains(Obstacle, error, StringComparison.Ordinal);
    }

    private Task<string> FailToListAsync(string repository) =>
        _daemon
            .FailAsync("volume", "backup", "ls", "--from", repository, "--password-secret", "password", "data")
            .WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System);

    private sealed class VolumeOnWorker : VolumeData.VolumeDataBase
    {
        public override Task ListNodeVolumes(
            ListNodeVolumesRequest request,
            IServerStreamWriter<NodeVolumes> responseStream,
            ServerCallContext context
        ) => responseStream.WriteAsync(new NodeVolumes { NodeId = Records.W1, NodeName = "w1" });
    }
}
