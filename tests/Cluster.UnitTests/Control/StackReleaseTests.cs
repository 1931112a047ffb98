using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>The recorded outcomes of deployments, and the release that a rollback restores.</summary>
public sealed class StackReleaseTests
{
    private const string Broken = "broken";
    private const string Commit = "0123456789abcdef0123456789abcdef01234567";

    private ControlScene _scene = new();

    public StackReleaseTests() => _scene.AddNode();

    private StackRecord Stack => _scene.State.FindStackByName("app")!;

    private ServiceRecord Web => _scene.State.FindServiceByName("app_web")!;

    private IEnumerable<ReleaseState?> Outcomes =>
        RevisionHistory.Of(_scene.State, Stack).Select(static revision => revision.Release?.State);

    [Fact]
    public void Succeeds_only_after_the_tasks_have_run_for_a_moment()
    {
        Deploy(Service("web:1"));
        _scene.AgentsObey();
        Assert.Equal(ReleaseState.Deploying, Stack.Release!.State);

        _scene.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(ReleaseState.Succeeded, Stack.Release!.State);
    }

    [Fact]
    public void A_new_leader_records_the_outcome()
    {
        Deploy(Service("web:1"));
        _scene.AgentsObey();
        _scene.Loops.Rebuild(_scene.State);
        _scene.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(ReleaseState.Succeeded, Stack.Release!.State);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(RevisionHistory.Kept + 3)]
    public void Rolls_back_to_the_last_release_that_worked(int failures)
    {
        Release("web:0");
        Release("web:1");
        for (int i = 0; i < failures; i++)
        {
            Release($"{Broken}:{i}");
            Assert.Equal(ReleaseState.Failed, Stack.Release!.State);
        }

        RollBack();
        Assert.Equal("web:1", Web.Spec.Container.Image);
        Assert.Equal((ReleaseState.Succeeded, 2), (Stack.Release!.State, Stack.Release.RestoredRevision));

        // A second rollback must not bring a broken release back.
        RollBack();
        Assert.Equal("web:1", Web.Spec.Container.Image);
    }

    [Fact]
    public void Keeps_the_image_and_commit_of_a_release_that_rolled_back_by_itself()
    {
        Release("web:1", UpdateFailureAction.Rollback);
        Release($"{Broken}:1", UpdateFailureAction.Rollback);
        Assert.Equal("web:1", Web.Spec.Container.Image);
        StackRelease release = Stack.Release!;
        Assert.Equal((ReleaseState.Failed, Commit), (release.State, release.Commit));
        Assert.Equal([$"{Broken}:1"], release.Images);
        Assert.StartsWith("service app_web: rolled back", release.Reason, StringComparison.Ordinal);

        // Reverting the file changes no service, but the stack has a working release again.
        Release("web:1", UpdateFailureAction.Rollback);
        Assert.Equal([ReleaseState.Succeeded, ReleaseState.Failed, ReleaseState.Succeeded], Outcomes);
    }

    [Fact]
    public void Fails_a_first_release_whose_tasks_keep_exiting_and_refuses_to_return_to_it()
    {
        Release($"{Broken}:1");
        Assert.Equal("service app_web: its tasks keep exiting: exit status 1", Stack.Release!.Reason);

        Release($"{Broken}:2");
        ClusterError error = _scene.Refuses(t => StackCommands.Rollback(t, Stack.Id, 0, _scene.Ids));
        Assert.Contains("--to REVISION", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Gives_a_new_site_time_to_respond_after_its_database_has_started()
    {
        ServiceSpec site = Service("web:1") with { Routes = [new RouteSpec { Host = "web.test" }] };
        Deploy(site, Service("db:1") with { Name = "app_db" });
        _scene.Settle();
        TaskRecord task = _scene.TasksOf(Web.Id).Single();
        _scene.Report(task, TaskState.Running);
        FailProbes(seconds: 120);
        _scene.AgentsObey();
        FailProbes(seconds: 50);
        Assert.Equal(ReleaseState.Deploying, Stack.Release!.State);

        FailProbes(seconds: 20);
        Assert.StartsWith("service app_web: it has served no request", Stack.Release!.Reason, StringComparison.Ordinal);

        void FailProbes(int seconds)
        {
            TaskLoadReport probe = new(task.Id, null, default, 0) { Probe = 500 };
            LoadReport report = new([new ServiceLoadReport(Web.Id, TimeSpan.FromSeconds(1), 0, [probe])]);
            for (int second = 0; second < seconds; second++)
            {
                _scene.Loops.TakeLoad(_scene.State, task.NodeId, report, _scene.Now);
                _scene.Advance(TimeSpan.FromSeconds(1));
            }
        }
    }

    [Fact]
    public void Skips_a_release_that_was_replaced_before_it_had_an_outcome()
    {
        Release("web:1");
        Deploy(Service("web:2"));
        Release($"{Broken}:1");
        Assert.Equal([ReleaseState.Succeeded, ReleaseState.Superseded, ReleaseState.Failed], Outcomes);

        RollBack();
        Assert.Equal("web:1", Web.Spec.Container.Image);
    }

    [Fact]
    public void Does_not_restore_a_failed_service_update_with_the_release_that_it_followed()
    {
        Release("web:1");
        _scene.UpdateImage(Web.Id, $"{Broken}:1");
        RunTasks();
        Release($"{Broken}:2");

        RollBack();
        Assert.Equal("web:1", Web.Spec.Container.Image);
    }

    [Fact]
    public void Ignores_a_broken_service_that_is_no_longer_in_the_file()
    {
        Deploy(Service("web:1"), Service($"{Broken}:1") with { Name = "app_old" });
        RunTasks();
        Release("web:2");
        Assert.Equal([ReleaseState.Failed, ReleaseState.Succeeded], Outcomes);
    }

    [Fact]
    public void Records_nothing_until_all_managers_can_read_it()
    {
        _scene = new(featureLevel: FeatureLevels.Second);
        _scene.AddNode();
        Release("web:1");
        Release("web:2");
        Assert.Equal([null, null], Outcomes);

        _scene.RaiseTo(FeatureLevels.Third);
        Release($"{Broken}:1");
        Release($"{Broken}:2");
        RollBack();
        Assert.Equal("web:2", Web.Spec.Container.Image);
    }

    [Fact]
    public void Refuses_a_commit_that_is_no_hash()
    {
        StackSpec spec = new() { Name = "app", Services = [Service("web:1")] };
        ClusterError error = _scene.Refuses(t => StackCommands.Deploy(t, spec, prune: false, _scene.Ids, "main"));
        Assert.StartsWith("commit: ", error.Message, StringComparison.Ordinal);
    }

    private static ServiceSpec Service(string image, UpdateFailureAction onFailure = UpdateFailureAction.Pause)
    {
        ServiceSpec spec = new()
        {
            Name = "app_web",
            Labels = Labels.Empty.With(StackRecord.Label, "app"),
            Container = new ContainerSpec { Image = image },
        };
        return spec with { Update = spec.Update with { FailureAction = onFailure } };
    }

    private void Deploy(params ServiceSpec[] services)
    {
        StackSpec spec = new() { Name = "app", Services = [.. services] };
        _scene.Do(t => StackCommands.Deploy(t, spec, prune: false, _scene.Ids, Commit));
    }

    private void Release(string image, UpdateFailureAction onFailure = UpdateFailureAction.Pause)
    {
        Deploy(Service(image, onFailure));
        RunTasks();
    }

    private void RollBack()
    {
        _scene.Do(t => StackCommands.Rollback(t, Stack.Id, 0, _scene.Ids));
        RunTasks();
    }

    /// <summary>Lets some minutes pass, in which the tasks of broken images exit as soon as they have started.</summary>
    private void RunTasks()
    {
        for (int i = 0; i < 40; i++)
        {
            _scene.AgentsObey();
            foreach (TaskRecord task in _scene.State.Tasks.Where(IsRunningBrokenImage).ToArray())
            {
                _scene.Report(task, TaskState.Failed, "exit status 1");
            }

            _scene.Advance(TimeSpan.FromSeconds(5));
        }
    }

    private bool IsRunningBrokenImage(TaskRecord task) =>
        task.Status.State == TaskState.Running
        && _scene.State.GetTemplate(task.Template)!.Container.Image.StartsWith(Broken, StringComparison.Ordinal);
}
