using Cluster.Import.Progress;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;
using static Cluster.UnitTests.Import.ImportScene;

namespace Cluster.UnitTests.Import;

public sealed class ResumeRulesTests
{
    private readonly ImportScene _scene = new();
    private readonly ImportRecord _record;

    public ResumeRulesTests() =>
        _record = _scene.Plan().Record with
        {
            Phase = ImportPhase.Stopping,
            SwarmServices = [OldService.Capture(_scene.Source, _scene.Service)],
        };

    [Theory]
    [InlineData(TaskState.Ready, 3, true)]
    [InlineData(TaskState.Rejected, 0, true)]
    [InlineData(TaskState.Preparing, 0, false)]
    [InlineData(TaskState.Running, 3, false)]
    [InlineData(TaskState.Failed, 0, false)]
    public void Retries_only_a_service_that_waits_for_its_restart_or_never_ran(
        TaskState state,
        int endedBefore,
        bool isRetried
    )
    {
        ServiceSpec service = new ImportScene().Translate().Spec.Services[0];
        TaskRecord task = new()
        {
            Id = default,
            ServiceId = default,
            Template = default,
            EndedBefore = endedBefore,
            Status = new() { State = state },
        };

        Assert.Equal(isRetried, ResumeRules.NeedsRetry(service, [task]));
        Assert.False(ResumeRules.NeedsRetry(service with { Mode = ServiceMode.ReplicatedJob }, [task]));
    }

    [Fact]
    public void Continues_after_its_own_stop_but_not_after_the_start_of_an_undo()
    {
        _record.SwarmServices[0].Stop(_scene.Service.ObjectAt("Spec"));
        _scene.Source = _scene.Source with { Containers = [] };

        Assert.Null(ObstacleIn(ImportPhase.Stopping));
        Assert.Null(ObstacleIn(ImportPhase.Starting));
        AssertSays("an undo is unfinished", ObstacleIn(ImportPhase.Undoing));
    }

    [Fact]
    public void Accepts_a_running_old_service_only_before_the_last_copy()
    {
        Assert.Null(ObstacleIn(ImportPhase.Stopping));
        AssertSays("shop_db was started again", ObstacleIn(ImportPhase.Starting));
        AssertSays("shop_db was started again", ObstacleIn(ImportPhase.Imported));
    }

    [Fact]
    public void Notices_an_old_service_that_has_moved_or_changed()
    {
        _scene.Source = _scene.Source with { Containers = [TaskOn(A)] };
        AssertSays("now shop_db uses volume data on a", ObstacleIn(ImportPhase.Stopping));

        _scene.Service.At("Spec.TaskTemplate.ContainerSpec")!["Image"] = "postgres:16";
        AssertSays("now shop_db has the definition", ObstacleIn(ImportPhase.Stopping));
    }

    [Theory]
    [InlineData("shop_db", "shop_db has been created in the cluster")]
    [InlineData("rescue", "rescue of the cluster already uses a volume data")]
    public void Does_not_copy_over_a_service_that_was_started_by_hand(string name, string obstacle)
    {
        _scene.Target = _scene.Target with { Services = [_scene.Plan().Services.Single() with { Name = name }] };

        AssertSays(obstacle, ObstacleIn(ImportPhase.Stopping));
    }

    [Fact]
    public void Refuses_another_cluster()
    {
        _scene.Target = _scene.Target with { Id = "staging" };

        AssertSays("another cluster", ObstacleIn(ImportPhase.Stopping));
    }

    [Fact]
    public void Keeps_all_but_an_unfinished_copy_as_a_snapshot()
    {
        ImportedVolume copy = _record.Volumes[0];
        Assert.False(ResumeRules.NeedsSnapshot(copy, begun: [], _scene.Target));

        Cluster.Api.V1.NodeVolumes node = _scene.AddTargetVolume("w1", "swarm");
        Assert.True(ResumeRules.NeedsSnapshot(copy, begun: [], _scene.Target));
        Assert.False(ResumeRules.NeedsSnapshot(copy, begun: [copy], _scene.Target));

        node.Claimed.Add("data");
        Assert.True(ResumeRules.NeedsSnapshot(copy, begun: [copy], _scene.Target));
    }

    [Fact]
    public void Refuses_an_undo_without_the_old_service_or_its_data()
    {
        Assert.Null(ResumeRules.FindUndoObstacle(_record, _scene.Source));
        AssertSays(
            "shop_db has been removed",
            ResumeRules.FindUndoObstacle(_record, _scene.Source with { Objects = new() })
        );
        AssertSays(
            "volume data has been removed",
            ResumeRules.FindUndoObstacle(_record, _scene.Source with { Volumes = [VolumeOn(A)] })
        );
    }

    private static void AssertSays(string text, string? obstacle) =>
        Assert.Contains(text, obstacle, StringComparison.Ordinal);

    private string? ObstacleIn(ImportPhase phase) =>
        ResumeRules.FindObstacle(_record with { Phase = phase }, _scene.Source, _scene.Target);
}
