using System.Text.Json.Nodes;
using Cluster.Import.Source;
using Cluster.Import.Translation;
using Xunit;
using static Cluster.UnitTests.Import.ImportScene;

namespace Cluster.UnitTests.Import;

public sealed class OldServiceTests
{
    private readonly ImportScene _scene = new();

    private JsonObject Spec => _scene.Service.ObjectAt("Spec");

    [Theory]
    [InlineData("""{"Replicated": {"Replicas": 3}}""")]
    [InlineData("""{"Global": {}}""")]
    public void Restores_the_spec_also_when_edits_are_repeated(string mode)
    {
        Spec["Mode"] = Json(mode);
        _scene.Constrain("node.id!=id-of-a");
        string original = Spec.ToJsonString();
        OldService old = OldService.Capture(_scene.Source, _scene.Service);

        old.Halt(Spec);
        old.Halt(Spec);
        old.Stop(Spec);
        old.Halt(Spec);
        old.Stop(Spec);
        Assert.Empty(Spec.ObjectsAt("EndpointSpec.Ports"));
        old.Restore(Spec, [A.Id, B.Id]);
        old.Restore(Spec, [A.Id, B.Id]);
        OldService.Unpin(Spec);

        Assert.Equal(original, Spec.ToJsonString());
    }

    [Fact]
    public void Halts_all_tasks_without_scaling_down_and_gives_the_update_settings_back()
    {
        const string Settings = """{"Parallelism":1,"Order":"start-first","FailureAction":"rollback"}""";
        Spec["UpdateConfig"] = Json(Settings);
        OldService old = OldService.Capture(_scene.Source, _scene.Service);

        old.Halt(Spec);
        old.Halt(Spec);
        Assert.True(OldService.IsStopped(_scene.Service));
        Assert.Equal("1", Spec.TextAt("Mode.Replicated.Replicas"));
        Assert.Equal(
            """{"Parallelism":0,"Order":"stop-first","FailureAction":"continue"}""",
            Spec["UpdateConfig"]!.ToJsonString()
        );

        old.Stop(Spec);
        Assert.Equal(Settings, Spec["UpdateConfig"]!.ToJsonString());
        Assert.Empty(Spec.TextsAt("TaskTemplate.Placement.Constraints"));
    }

    [Fact]
    public void Starts_a_task_from_the_image_of_its_files_on_the_node_that_has_it()
    {
        OldService old = OldService.Capture(_scene.Source, _scene.Service) with { DataNodes = [] };

        old.Stop(Spec);
        old.Restore(Spec, [A.Id, B.Id], new TaskImage(B.Id, "sha256:1"));

        Assert.Equal(["c1"], old.Containers);
        Assert.Equal("sha256:1", Spec.TextAt("TaskTemplate.ContainerSpec.Image"));
        Assert.Equal("NODE.ID!=id-of-a", Assert.Single(Spec.TextsAt("TaskTemplate.Placement.Constraints")));
    }

    [Fact]
    public void Leaves_a_finished_one_shot_service_alone()
    {
        _scene.Service.Remove("Endpoint");
        Assert.True(OldService.NeedsStop(_scene.Source, _scene.Service));

        Spec["TaskTemplate"]!["RestartPolicy"] = Json("""{"Condition": "none"}""");
        Assert.False(OldService.NeedsStop(_scene.Source, _scene.Service));
    }

    [Fact]
    public void Returns_a_task_to_its_node_and_its_anonymous_volume()
    {
        _scene.Mounts.Clear();
        OldService old = OldService.Capture(_scene.Source, _scene.Service);

        old.Stop(Spec);
        old.Restore(Spec, [A.Id, B.Id]);

        Assert.Equal("NODE.ID!=id-of-a", Assert.Single(Spec.TextsAt("TaskTemplate.Placement.Constraints")));
        Assert.Equal("""[{"Type":"volume","Target":"/data","Source":"data"}]""", _scene.Mounts.ToJsonString());
    }
}
