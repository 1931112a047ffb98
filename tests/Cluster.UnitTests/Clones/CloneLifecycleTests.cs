using Cluster.Api.Codec;
using Cluster.Backups.Catalog;
using Cluster.Control.Api;
using Cluster.Control.Clones;
using Cluster.Control.NodeFailures;
using Cluster.Control.Problems;
using Cluster.Model;
using Cluster.Model.Clones;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store.Snapshots;
using Cluster.Testing.Control;
using Xunit;
using static Cluster.UnitTests.Clones.CloneScene;

namespace Cluster.UnitTests.Clones;

/// <summary>A clone starts only on its data, stays out of alerts and backups, and expires.</summary>
public sealed class CloneLifecycleTests
{
    private const string Web = "services: { web: { image: 'web:1' } }";

    [Theory]
    [InlineData("replicas: 2", "prod_data", "prod_data", "try_data")]
    [InlineData("replicas: 2", "data-{{.Task.Slot}}", "data-#", "try__data-#")]
    [InlineData("replicas: 2", "{{.Service.Name}}-{{.Task.Slot}}", "prod_db-#", "try_db-#")]
    [InlineData("mode: global", "prod_data", "prod_data", "try_data")]
    public void Starts_each_task_on_its_copy_and_none_before_all_exist(
        string mode,
        string mounted,
        string original,
        string copy
    )
    {
        CloneScene scene = new(Database(mode, mounted));
        ControlScene control = scene.Control;
        control.AgentsObey();
        List<TaskRecord> tasks = [.. control.CurrentOf(scene["prod_db"].Id)];
        tasks.ForEach(task => scene.AddVolume(task.NodeId, InSlot(original, task)));
        scene.Create(Plain);

        foreach (TaskRecord task in tasks)
        {
            control.AgentsObey();
            AssertSays(
                "has no copy",
                control.Refuses(tx => CloneCommands.Start(tx, scene.Stack!.Id, new(), control.Ids))
            );
            AssertSays(
                "does not have its data yet",
                control.Refuses(tx => StackCommands.Deploy(tx, Read(Web, "try"), prune: false, control.Ids))
            );
            scene.AddVolume(task.NodeId, InSlot(copy, task));
        }

        scene.Start(new());
        control.AgentsObey();
        IReadOnlyList<TaskRecord> cloned = control.CurrentOf(scene["try_db"].Id);
        Assert.Equal(tasks.Select(PlaceOf).Order(), cloned.Select(PlaceOf).Order());
        Assert.All(cloned.Where(static task => task.SlotNode.IsNone), task =>
            Assert.Equal(InSlot(copy, task), Assert.Single(task.Volumes).Name)
        );

        static string InSlot(string name, TaskRecord task) =>
            name.Replace("#", $"{task.Slot}", StringComparison.Ordinal);
        static (int, NodeId) PlaceOf(TaskRecord task) => (task.SlotNode.IsNone ? task.Slot : 0, task.NodeId);
    }

    [Fact]
    public void Runs_a_backup_of_a_stack_that_is_gone_where_its_volume_was_restored()
    {
        CloneScene scene = new(Web);
        CloneContent saved = new(Read(Database("replicas: 1", "old_data"), "old"));
        scene.Create(new("old", "try") { Content = saved });
        scene.AddVolume(scene.Nodes[1], "try_data");

        scene.Start(saved);

        Assert.Equal(scene.Nodes[1], scene.Control.State.GetVolumeClaim(new("try_db", 1, "try_data"))!.NodeId);
    }

    [Theory]
    [InlineData("job:1", 0)]
    [InlineData("job:2", 1)]
    public void Runs_a_completed_job_again_only_if_it_changes(string image, int tasks)
    {
        CloneScene scene = new(Job("job:1"));
        scene.Control.AgentsObey();
        scene.Control.Report(scene.Control.TasksOf(scene["prod_job"].Id)[0], TaskState.Complete);
        scene.Control.Settle();

        scene.CreateAndStart(Plain with { Content = new(Changed: Read(Job(image), "try")) });
        scene.Control.AgentsObey();

        Assert.Equal(tasks, scene.Control.TasksOf(scene["try_job"].Id).Count);

        static string Job(string image) =>
            $$"""services: { job: { image: '{{image}}', deploy: { mode: replicated-job } } }""";
    }

    [Fact]
    public void Refuses_bad_requests()
    {
        CloneScene scene = new(Web);
        scene.CreateAndStart(Plain);
        scene.AddVolume(scene.Nodes[0], "old_data");
        ControlScene older = new(featureLevel: FeatureLevels.Second);

        AssertSays("stack prod already exists", scene.Refuses(new("prod", "prod")));
        AssertSays("volume old_data already exists", scene.Refuses(new("prod", "old")));
        AssertSays("is a clone itself", scene.Refuses(new("try", "next")));
        AssertSays("stack name 'a b'", scene.Refuses(new("prod", "a b")));
        AssertSays("ttl: use", scene.Refuses(new("prod", "next") { Ttl = TimeSpan.MinValue }));
        AssertSays("until all managers", older.Refuses(tx => CloneCommands.Create(tx, Plain, older.Ids)));
    }

    [Fact]
    public void Expires_under_a_new_leader_and_stays_listed_until_its_volumes_are_deleted()
    {
        CloneScene scene = new(Web);
        ControlScene control = scene.Control;
        StackRecord clone = scene
            .CreateAndStart(Plain with { Ttl = TimeSpan.FromMinutes(2), Routes = ["web=try.test"] })
            .Stack;
        Assert.Equal(clone, clone.ToProto().ToModel());
        control.AgentsObey();
        control.Loops.Rebuild(control.State);

        control.Advance(TimeSpan.FromMinutes(1));
        Assert.False(scene.Stack!.Removing);
        control.Advance(TimeSpan.FromMinutes(1));
        Assert.True(scene.Stack.Removing);
        control.AgentsObey();
        Assert.Equal(clone.Id, Assert.Single(CloneCleanup.FindDue(control.State)).Id);
        control.Do(tx => CloneCleanup.Finish(tx, clone.Id));
        control.Settle();

        Assert.Equal("prod", Assert.Single(control.State.Stacks).Name);
        Assert.Equal("prod_web", Assert.Single(control.State.Services).Spec.Name);
    }

    [Fact]
    public void Owns_only_volumes_with_its_prefix_and_its_id()
    {
        CloneNames names = new(new CloneScene(Web).Create(Plain).Stack);

        Assert.True(names.IsOwnVolume("try_data", names.VolumeLabels.Items));
        Assert.False(names.IsOwnVolume("kept", names.VolumeLabels.Items));
        Assert.False(names.IsOwnVolume("try_data", names.VolumeLabels.Without(CloneNames.OwnerLabel).Items));
    }

    [Fact]
    public void Has_no_problems()
    {
        CloneScene scene = new(
            "services: { web: { image: 'web:1', deploy: { placement: { constraints: [node.hostname==none] } } } }"
        );
        scene.CreateAndStart(Plain);
        ControlScene control = scene.Control;
        control.Advance(TimeSpan.FromMinutes(30));

        ProblemPass pass = new ProblemLoop(control.State).Run(control.State, control.Now, control.Now);

        Assert.Equal(
            ["prod"],
            pass.Problems.Select(static problem => problem.Stack).Where(static stack => stack.Length > 0).Distinct()
        );
    }

    [Fact]
    public void Its_loss_is_no_outage()
    {
        CloneScene scene = new(Web);
        ControlScene control = scene.Control;
        scene.CreateAndStart(Plain with { Content = new(Changed: Read(Database("replicas: 1", "prod_data"), "try")) });
        control.AgentsObey();
        NodeRecord node = control.State.GetNode(control.CurrentOf(scene["try_db"].Id)[0].NodeId)!;
        LeaderView leader = LeaderView.Capture(control.State, control.Now, [new(1, true, true)], new());

        FailureForecast forecast = FailureForecaster.Without(leader, [node], CancellationToken.None);

        Assert.Equal(ServiceEffect.Stops, forecast.Services[0].Effect);
        Assert.Equal(VolumeEffect.Unavailable, Assert.Single(forecast.Volumes).Effect);
        Assert.False(forecast.IsOutage);
    }

    [Fact]
    public void Is_neither_saved_nor_restored()
    {
        CloneScene scene = new(Web);
        scene.CreateAndStart(Plain);
        using MemoryStream content = new();
        StateWriter.Write(scene.Control.State, content, CancellationToken.None);
        NodeRecord survivor = scene.Control.State.GetNode(scene.Nodes[0])! with
        {
            Id = new NodeId(scene.Control.Ids.Next()),
        };

        survivor = survivor with { Certificate = survivor.Certificate with { PublicKeyDigest = [] } };
        scene.Control.Change(tx => RecoveryCommands.KeepOneManager(tx, survivor));

        Assert.Equal("prod_web", Assert.Single(new SavedState(content.ToArray(), "test").Services).Spec.Name);
        Assert.True(scene.Stack!.Removing);
        Assert.False(scene["prod_web"].Removing);
    }

    private static string Database(string mode, string volume) =>
        $$"""
            services: { db: { image: "db:1", volumes: ["data:/data"], deploy: { {{mode}} } } }
            volumes: { data: { name: "{{volume}}" } }
            """;
}
