using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Import.Translation;
using Cluster.Model;
using Cluster.Model.Health;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Releases;

/// <summary>Each release gets one verdict, about the versions that it deployed.</summary>
public sealed class ReleaseVerdictTests
{
    private const string RollsBack = "deploy: {update_config: {failure_action: rollback}}";

    private readonly ReleaseScene _scene = new();

    private string WebImage => _scene.Service("web").Spec.Container.Image;

    [Fact]
    public void A_rollback_supersedes_a_hanging_release()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Deploy(Entry("web:2", Nowhere));
        Assert.Equal("Succeeded Deploying", _scene.History);

        _scene.Rollback();
        Assert.Equal(("Succeeded Superseded Succeeded", "web:1"), (_scene.History, WebImage));
    }

    [Fact]
    public void An_update_that_rolls_back_by_itself_fails_its_release()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Deploy(Entry("web:bad", RollsBack));

        Assert.Equal(("Succeeded Failed", "web:1"), (_scene.History, WebImage));
        Assert.Contains(Exit, _scene.Release.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_periodic_worker_neither_fails_a_release_nor_causes_a_warning()
    {
        string worker = Entry("worker:1", "deploy: {restart_policy: {delay: 5m}}");
        _scene.Problems.Crash = task => _scene.ImageOf(task) == "worker:1" && AgeOf(task) >= 10 ? "" : null;
        _scene.Deploy(Entry("web:1"), worker);
        _scene.Run(33 * 60);

        _scene.Deploy(Entry("web:2"), worker);
        Assert.Equal("Succeeded Succeeded", _scene.History);
        Assert.Empty(_scene.Release.Warnings);
    }

    [Fact]
    public void A_worker_that_finishes_within_the_monitor_period_can_be_updated()
    {
        const string Periodic = "deploy: {restart_policy: {delay: 5m}}";
        _scene.Problems.Crash = task => AgeOf(task) >= 3 ? "" : null;
        _scene.Deploy(Entry("worker:1", Periodic));
        _scene.Deploy(Entry("worker:2", Periodic));

        Assert.Equal("Succeeded Succeeded", _scene.History);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(Exit, false)]
    public void A_worker_that_is_moved_between_two_runs_keeps_its_health(string error, bool isUp)
    {
        _scene.Problems.Crash = _ => error;
        _scene.Deploy(Entry("worker:1", "deploy: {restart_policy: {delay: 5m}}"));
        _scene.Run(16 * 60);
        TaskRecord waiting = Assert.Single(_scene.Control.CurrentOf(_scene.Service("worker").Id));
        _scene.Control.SetNode(waiting.NodeId, static node =>
            node with
            {
                Spec = node.Spec with { Availability = NodeAvailability.Drain },
            }
        );
        _scene.Run();

        ServiceHealth health = _scene.Control.State.HealthOf(_scene.Service("worker"));
        Assert.NotEqual(waiting.NodeId, health.Slots[0].Current.NodeId);
        Assert.Equal((isUp, isUp), (health.IsUp, health.Slots[0].ExitsInRow == 0));
    }

    [Fact]
    public void A_global_service_that_loses_its_only_node_before_it_has_run_fails_the_release()
    {
        _scene.Control.AddNode("edge");
        _scene.Apply(
            _scene.Order(Entry("web:1", "deploy: {mode: global, placement: {constraints: [node.hostname==edge]}}"))
        );
        _scene.Control.Settle();
        TaskRecord task = Assert.Single(_scene.Control.State.Tasks);
        _scene.Control.SetNode(task.NodeId, static node =>
            node with
            {
                Status = node.Status with { State = NodeState.Down },
            }
        );
        _scene.Control.Settle();

        Assert.Equal(
            ("Failed", "service app_web: all its nodes are down or cannot start tasks: edge"),
            (_scene.History, _scene.Release.Reason)
        );
    }

    [Fact]
    public void A_broken_service_that_the_release_does_not_change_only_causes_a_warning()
    {
        _scene.Deploy(Entry("web:1"), Entry("worker:bad"));
        _scene.Run(300);
        _scene.Deploy(Entry("web:2"), Entry("worker:bad"));

        Assert.Equal("Failed Succeeded", _scene.History);
        Assert.Equal($"service app_worker is down: {Exit}", Assert.Single(_scene.Release.Warnings));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_imported_volume_survives_a_Docker_deployment_but_can_be_removed(bool isDocker)
    {
        Mount anonymous = new() { Type = MountType.Volume, Target = "/data" };
        Mount imported = new VolumeTranslator("app", new()).AddAnonymous("app_db", anonymous, ["abc"], new("db"));
        _scene.Deploy(Entry("db:1"));
        ServiceSpec sent = _scene.Service("db").Spec;
        ServiceSpec before = sent with { Container = sent.Container with { Mounts = [imported] } };
        _scene.Update(before);

        _scene.Update(sent, isDocker);

        ServiceSpec after = _scene.Service("db").Spec;
        string warnings = string.Concat(
            DeployRemarks.Of(_scene.Control.State, before, sent, after, seesAll: true).Warnings
        );
        Assert.Equal(isDocker, after.Container.Mounts.Contains(imported));
        Assert.Equal(isDocker, warnings.Contains("keeps the imported volume", StringComparison.Ordinal));
    }

    [Fact]
    public void A_restart_neither_changes_a_failed_verdict_nor_prunes()
    {
        _scene.Problems.Crash = task =>
            _scene.ImageOf(task) switch
            {
                "migrate:2" => "",
                "web:bad" => Exit,
                _ => null,
            };
        _scene.Deploy(Entry("web:1"), Entry("old:1"));
        _scene.Deploy(
            Entry("migrate:2", "deploy: {mode: replicated-job}"),
            Entry("web:bad", RollsBack + ", depends_on: {migrate: {condition: service_completed_successfully}}")
        );
        Assert.True(_scene.Release.PrunesLeftovers);

        _scene.Update(_scene.Service("web").Spec with { ForceUpdate = 1 });
        _scene.Run();

        Assert.Equal(("Succeeded Failed", "web:1"), (_scene.History, WebImage));
        Assert.False(_scene.Service("old").Removing);
    }

    [Fact]
    public void A_crash_loop_fails_a_new_stack_and_also_a_repetition_of_its_deployment()
    {
        _scene.Deploy(Entry("web:bad"));
        _scene.Run(180);
        Assert.Equal($"service app_web: its tasks keep exiting: {Exit}", _scene.Release.Reason);

        _scene.Deploy(Entry("web:bad"));
        _scene.Run(300);
        Assert.Equal("Failed Failed", _scene.History);
    }

    [Fact]
    public void A_pause_on_request_is_no_verdict()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Apply(_scene.Order(Entry("web:2")));
        _scene.Control.Do(tx => UpdateCommands.Pause(tx, _scene.Service("web").Id));
        _scene.Run(20 * 60);
        Assert.Equal("Succeeded Deploying", _scene.History);

        _scene.Control.Do(tx => UpdateCommands.Continue(tx, _scene.Service("web").Id));
        _scene.Run();
        Assert.Equal("Succeeded Succeeded", _scene.History);
    }

    [Fact]
    public void A_Docker_deployment_is_one_revision_which_a_rollback_undoes()
    {
        _scene.Deploy(Entry("api:1"), Entry("web:1"));
        _scene.Deploy(Entry("api:2"), Entry("web:2"));
        foreach (ServiceSpec spec in FileOf(Entry("api:3"), Entry("web:3")).Services)
        {
            _scene.Update(spec, isDocker: true);
            _scene.Run(8);
        }

        _scene.Run();
        Assert.Equal("Succeeded Succeeded Succeeded", _scene.History);
        Assert.Equal("api:3 web:3", string.Join(' ', _scene.Release.Images));

        _scene.Rollback();
        Assert.Equal(("api:2", "web:2"), (_scene.Service("api").Spec.Container.Image, WebImage));
    }

    [Fact]
    public void A_retry_gets_its_own_revision_and_changes_even_after_a_later_deployment()
    {
        DeployOrder order = _scene.Order(Entry("web:1"));
        StackDeployment first = _scene.Apply(order);
        _scene.Deploy(Entry("web:2"));

        StackDeployment again = StackCommands
            .DeployRequest.For(order.Request)
            .Replay(_scene.Control.State, first.Stack.Id.Value)
            .Value;

        Assert.NotEmpty(again.Changes);
        Assert.Equal(first.Changes, again.Changes);
        Assert.Equal((1, ReleaseState.Superseded), (again.Stack.Revision.Number, again.Stack.Release!.State));
    }

    [Fact]
    public void A_program_that_exits_until_its_database_takes_connections_is_deployed()
    {
        bool isDatabaseUp = false;
        _scene.Problems.Crash = task => _scene.ImageOf(task) == "web:1" && !isDatabaseUp ? Exit : null;
        _scene.Deploy(Entry("web:1"), Entry("db:1", Nowhere));
        _scene.Run(300);
        _scene.Control.AddNode("nowhere");
        _scene.Run(100);
        Assert.Equal("Deploying", _scene.History);

        isDatabaseUp = true;
        _scene.Run(330);
        Assert.Equal("Succeeded", _scene.History);
    }

    [Theory]
    [InlineData(ReleaseOrigin.Recovery, "web:bad")]
    [InlineData(ReleaseOrigin.Repair, "web:2")]
    public void A_failed_service_that_comes_up_makes_a_revision_to_roll_back_to(ReleaseOrigin origin, string image)
    {
        _scene.Deploy(Entry("web:bad"));
        _scene.Run(180);

        _scene.Problems.Crash = static _ => null;
        _scene.Update(FileOf(Entry(image)).Services[0]);
        _scene.Run(330);
        Assert.Equal(("Failed Succeeded", origin), (_scene.History, _scene.Release.Origin));

        _scene.Deploy(Entry("web:3"));
        _scene.Rollback();
        Assert.Equal((2, image), (_scene.Release.RestoredRevision, WebImage));
    }

    [Theory]
    [InlineData("web:2", "Succeeded Succeeded")]
    [InlineData("web:bad", "Succeeded Failed")]
    public void A_release_of_feature_level_three_ends_after_the_level_has_risen(string image, string history)
    {
        ReleaseScene older = new(FeatureLevels.Third);
        older.Deploy(Entry("web:1"));
        older.Apply(older.Order(Entry(image, RollsBack)));
        Assert.Empty(older.Release.Targets);

        older.Control.RaiseTo(FeatureLevels.Fourth);
        older.Run();
        Assert.Equal(history, older.History);
    }

    private double AgeOf(TaskRecord task) => (_scene.Control.Now - task.Status.Since).TotalSeconds;

    [Fact]
    public void An_unchanged_file_answers_for_an_update_in_progress()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Update(FileOf(Entry("web:2", Nowhere)).Services[0]);

        Assert.Empty(_scene.Apply(_scene.Order(Entry("web:2", Nowhere))).Changes);
        _scene.Run(700);
        Assert.Equal("Succeeded Failed", _scene.History);
    }
}
