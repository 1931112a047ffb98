using Cluster.Control.NodeFailures;
using Cluster.Model;
using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Cluster.UnitTests.Csi;
using Xunit;

namespace Cluster.UnitTests.NodeFailures;

/// <summary>What the simulation's comparison with killed nodes does not cover. First tasks go to w1.</summary>
public sealed class FailureForecasterTests
{
    private static readonly Mount Data = new()
    {
        Type = MountType.Volume,
        Source = "data",
        Target = "/data",
    };

    private readonly CsiScene _csi = new();
    private readonly ControlScene _scene;

    public FailureForecasterTests()
    {
        _scene = _csi.Scene;
        _csi.AddNode("w1");
        _csi.AddNode("w2");
        _csi.AddNode("w3");
    }

    private LeaderView Leader => LeaderView.Capture(_scene.State, _scene.Now, [new(1, true, true)], new());

    [Fact]
    public void No_task_moves_to_another_failing_node()
    {
        Run("web", 2, static spec => spec);
        ServiceForecast web = Assert.Single(Without("w1", "w2").Services);
        Assert.Equal(ServiceEffect.Interrupted, web.Effect);
        Assert.Equal("w3 w3", string.Join(' ', web.Targets));
    }

    [Theory]
    [InlineData(100, true)]
    [InlineData(600, false)]
    public void A_task_without_a_reservation_needs_the_memory_that_it_uses(long usedMiB, bool fits)
    {
        ServiceId cache = Run("cache", 1, static spec => spec);
        RecordedMemory memory = new(
            _scene.State.Nodes.ToDictionary(
                static node => node.Id,
                static node => node.Description.Resources.MemoryBytes - (500L << 20)
            ),
            new Dictionary<ServiceId, long> { [cache] = usedMiB << 20 }
        );

        FailureForecast forecast = FailureForecaster.Without(
            Leader with
            {
                Memory = memory,
            },
            [_scene.State.FindNodeByName("w1")!],
            CancellationToken.None
        );

        ServiceForecast service = Assert.Single(forecast.Services);
        Assert.Equal(fits, service.Effect == ServiceEffect.Interrupted);
        Assert.Equal(
            !fits,
            string.Concat(service.Reasons)
                .Contains("uses 600MiB, but node w2 would have 500MiB free", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Names_what_stays_behind_and_what_needs_a_registry()
    {
        Mount bind = new()
        {
            Type = MountType.Bind,
            Source = "/srv",
            Target = "/srv",
        };
        Run("web", 1, spec => With(spec, bind, Data with { Source = "" }));
        Assert.Equal(
            """
            may need the registry of image lab/web:1
            the files of bind mount /srv stay behind, and the new node needs that path
            the data of the volume at /data stays behind
            """,
            string.Join('\n', Assert.Single(Without("w1").Services).Notes)
        );
    }

    [Fact]
    public void A_task_that_has_not_started_on_another_node_does_not_save_the_service()
    {
        ServiceId id = _scene.AddService("web", 3, static spec =>
            spec with
            {
                Placement = new() { MaxReplicasPerNode = 1 },
            }
        );
        _scene.Settle();
        _scene.Report(_scene.TasksOf(id)[0], TaskState.Running);
        ServiceForecast web = Assert.Single(Without("w1").Services);
        Assert.Equal((ServiceEffect.Stops, 1, 0), (web.Effect, web.Before, web.After));
    }

    [Fact]
    public void An_idle_job_stops_with_its_only_eligible_node()
    {
        Run("report", 1, static spec =>
            Hourly(spec) with
            {
                Placement = new() { Constraints = ["node.hostname==w2"] },
            }
        );
        Assert.Empty(Without("w1").Services);
        Assert.Equal(
            "it is idle, and no remaining node meets its constraints",
            Assert.Single(Without("w2").Services).Reasons[0]
        );
        Assert.Equal("w2", Assert.Single(FailureForecaster.FindSuspects(Leader)).Name);
    }

    [Fact]
    public void A_cluster_volume_for_one_node_waits_for_that_node()
    {
        _csi.Create(CsiScene.Spec("disk"));
        _csi.AddService("db", 1, "disk");
        _csi.Run();
        ServiceForecast db = Assert.Single(Without("w1").Services);
        Assert.Equal(ServiceEffect.Stops, db.Effect);
        Assert.Contains("a task uses it on w1, which is down", db.Reasons[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(VolumeSnapshotNames.BackupLabel, "s3:host/bucket", TaskState.Complete, 600.0)]
    [InlineData(BackupLabels.Schedule, "s3:host/bucket", TaskState.Complete, 600.0)]
    [InlineData(VolumeSnapshotNames.BackupLabel, "s3:host/bucket", TaskState.Failed, null)]
    [InlineData(VolumeSnapshotNames.BackupLabel, "/backups", TaskState.Complete, null)]
    public void An_unreplicated_volume_loses_what_no_backup_outside_its_node_has(
        string label,
        string repository,
        TaskState end,
        double? seconds
    )
    {
        Run("db", 1, static spec => With(spec, Data));
        Labels labels = Labels.Empty.With(label, "data").With(BackupLabels.Address, repository);
        Mount[] mounts = label == BackupLabels.Schedule ? [] : [Data];
        ServiceId job = Run("backup", 1, spec => With(Hourly(spec), mounts) with { Labels = labels });
        _scene.Advance(TimeSpan.FromHours(1));
        _scene.AgentsObey();
        _scene.Report(Assert.Single(_scene.CurrentOf(job)), end);
        _scene.Advance(TimeSpan.FromMinutes(10));

        FailureForecast forecast = Without("w1");
        Assert.Equal(
            "no suitable node (w1 is down, and has its data in volume data)",
            forecast.Services[^1].Reasons[0]
        );
        VolumeForecast volume = Assert.Single(forecast.Volumes);
        Assert.Equal((VolumeEffect.Unavailable, seconds), (volume.Effect, volume.Loss?.TotalSeconds));
    }

    [Fact]
    public void Handles_a_state_that_takes_several_passes_to_read_and_stops_when_cancelled()
    {
        for (int i = 4; i <= 2_000; i++)
        {
            _scene.AddNode($"w{i}");
        }

        Run("web", 10_000, static spec => spec);
        ServiceForecast web = Assert.Single(Without("w1").Services);
        Assert.Equal((ServiceEffect.Moves, 10_000, 5), (web.Effect, web.After, web.Targets.Count));
        Assert.Empty(FailureForecaster.FindSuspects(Leader));
        Assert.Throws<OperationCanceledException>(() =>
            FailureForecaster.Without(Leader, [_scene.State.Nodes.First()], new(canceled: true))
        );
    }

    private static ServiceSpec With(ServiceSpec spec, params Mount[] mounts) =>
        spec with
        {
            Container = spec.Container with { Mounts = [.. mounts] },
        };

    private static ServiceSpec Hourly(ServiceSpec spec) =>
        spec with
        {
            Mode = ServiceMode.ReplicatedJob,
            Schedule = new() { Cron = "0 * * * *" },
            Restart = new() { Condition = RestartCondition.None },
        };

    private ServiceId Run(string name, int replicas, Func<ServiceSpec, ServiceSpec> change)
    {
        ServiceId id = _scene.AddService(name, replicas, change);
        _scene.AgentsObey();
        return id;
    }

    private FailureForecast Without(params string[] nodes) =>
        FailureForecaster.Without(
            Leader,
            [.. nodes.Select(name => _scene.State.FindNodeByName(name)!)],
            CancellationToken.None
        );
}
