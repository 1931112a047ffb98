using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Services that wait for others: when they start, are updated and end.</summary>
public sealed class DependencyTests
{
    private readonly ControlScene _scene = new();

    public DependencyTests() => _scene.AddNode();

    [Theory]
    [InlineData(DependencyCondition.Started, TaskState.Starting)]
    [InlineData(DependencyCondition.Healthy, TaskState.Running)]
    [InlineData(DependencyCondition.Completed, TaskState.Complete)]
    public void Is_prepared_and_starts_when_the_other_is_so_far(DependencyCondition condition, TaskState enough)
    {
        ServiceId web = Web(condition);
        ServiceId db = _scene.AddService("db", 1, spec => spec with { Restart = new() { Condition = RestartCondition.OnFailure } });
        _scene.Settle();
        Assert.Equal((TaskState.Ready, TaskState.Pending), (Only(web).DesiredState, Only(web).Status.State));
        foreach (TaskState state in (TaskState[])[TaskState.Preparing, TaskState.Starting, TaskState.Running, TaskState.Complete])
        {
            _scene.Report(_scene.TasksOf(db)[0], state);
            _scene.Settle();
            Assert.Equal(state >= enough ? TaskState.Running : TaskState.Ready, Only(web).DesiredState);
        }
    }

    [Fact]
    public void Does_not_wait_for_one_that_is_not_there_or_when_it_is_restarted()
    {
        ServiceId web = Web(DependencyCondition.Healthy);
        _scene.AgentsObey();
        Assert.Equal(TaskState.Running, Only(web).Status.State);
        _scene.AddService("db", 0);
        _scene.Report(Only(web), TaskState.Failed);
        _scene.Advance(RestartPolicy.DefaultDelay);
        Assert.Equal(TaskState.Running, Only(web).DesiredState);
    }

    [Fact]
    public void Takes_no_place_from_who_is_waited_for_and_does_not_wait_when_there_are_to_be_more()
    {
        ResourceRequirements all = new() { Reservations = new(8_000_000_000, 0) };
        ServiceId web = _scene.AddService("web", 1, spec => spec with { DependsOn = [new("db", DependencyCondition.Completed)], Resources = all });
        ServiceId db = _scene.AddService("db", 1, spec => spec with { Mode = ServiceMode.ReplicatedJob, Resources = all });
        _scene.AgentsObey();
        _scene.Report(Only(db), TaskState.Complete);
        _scene.AgentsObey();
        Assert.Equal(TaskState.Running, Only(web).Status.State);

        _scene.Update(db, spec => spec with { ForceUpdate = 1 });
        _scene.Scale(web, 2);
        _scene.Settle();
        Assert.All(_scene.CurrentOf(web), task => Assert.Equal(TaskState.Running, task.DesiredState));
    }

    [Fact]
    public void Does_not_wait_for_a_job_that_is_done_or_for_nothing()
    {
        ServiceId job = _scene.AddService("db", 1, spec => spec with { Mode = ServiceMode.ReplicatedJob });
        _scene.AgentsObey();
        _scene.Report(Only(job), TaskState.Complete);
        ServiceId web = Web(DependencyCondition.Healthy);
        _scene.Settle();
        Assert.Equal(TaskState.Running, Only(web).DesiredState);

        _scene.AddService("none", 0);
        ServiceId other = _scene.AddService("other", 1, spec => spec with { DependsOn = [new("none", DependencyCondition.Completed)] });
        _scene.Settle();
        Assert.Equal(TaskState.Running, Only(other).DesiredState);
    }

    [Fact]
    public void Is_updated_when_the_update_of_the_other_is_complete()
    {
        ServiceId db = _scene.AddService("db", 1), web = Web(DependencyCondition.Healthy);
        _scene.AgentsObey();
        TaskRecord old = Only(web);
        _scene.UpdateImage(db, "lab/web:2");
        _scene.UpdateImage(web, "lab/web:2");
        _scene.AgentsObey();
        Assert.Equal(old, Only(web));
        _scene.Advance(UpdatePolicy.DefaultMonitor + TimeSpan.FromSeconds(1));
        _scene.AgentsObey();
        Assert.NotEqual(old.Id, Only(web).Id);
        Assert.Equal(TaskState.Running, Only(web).Status.State);
    }

    [Fact]
    public void Ends_first_when_both_are_removed()
    {
        ServiceId db = _scene.AddService("db", 1), web = Web(DependencyCondition.Started);
        _scene.AgentsObey();
        _scene.Do(t => ServiceCommands.Remove(t, db));
        _scene.Do(t => ServiceCommands.Remove(t, web));
        _scene.Do(t => ServiceCommands.Remove(t, db));
        _scene.Settle();
        _scene.AgentsObey();
        Assert.Empty(_scene.State.Services);
    }

    [Fact]
    public void Of_two_that_go_together_the_other_runs_on_until_the_one_has_ended()
    {
        ServiceId db = _scene.AddService("db", 1, spec => spec with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)] });
        ServiceId web = Web(DependencyCondition.Started);
        _scene.AgentsObey();
        _scene.Change(t =>
        {
            ServiceCommands.Remove(t, db, isWithOthers: true);
            ServiceCommands.Remove(t, web, isWithOthers: true);
        });
        _scene.Settle();
        Assert.Equal((TaskState.Running, TaskState.Remove), (_scene.TasksOf(db)[0].DesiredState, _scene.TasksOf(web)[0].DesiredState));
        Assert.False(_scene.State.GetService(db)!.PublishedPorts.IsEmpty);
        _scene.AgentsObey();
        Assert.Empty(_scene.State.Services);
    }

    [Theory]
    [InlineData(UpdateFailureAction.Pause)]
    [InlineData(UpdateFailureAction.Rollback)]
    public void One_that_is_pruned_runs_on_until_nobody_needs_it_any_more(UpdateFailureAction action)
    {
        Deploy("1", new UpdatePolicy { FailureAction = action }, "db");
        ServiceId db = _scene.State.FindServiceByName("app_db")!.Id, web = _scene.State.FindServiceByName("app_web")!.Id;
        _scene.AgentsObey();
        Deploy("2", new UpdatePolicy { FailureAction = action });
        _scene.Settle();
        Assert.Equal(TaskState.Running, _scene.TasksOf(db).Single().DesiredState);
        _scene.Report(_scene.CurrentOf(web).Single(task => task.DesiredState == TaskState.Ready), TaskState.Rejected);
        _scene.Settle();
        Assert.Equal(TaskState.Running, Only(db).DesiredState);
        if (action == UpdateFailureAction.Rollback)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromMinutes(1));
            Assert.Equal((UpdateState.RollbackCompleted, TaskState.Running), (_scene.State.GetService(web)!.Update!.State, Only(db).DesiredState));
        }

        Deploy("3", new UpdatePolicy());
        for (int i = 0; i < 3; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.Null(_scene.State.GetService(db));
        Assert.Equal(TaskState.Running, Only(web).Status.State);
    }

    /// <summary>Its task has been told to go, and would not come back for the other one.</summary>
    [Fact]
    public void One_that_ends_already_is_not_kept_for_who_goes_back_to_needing_it()
    {
        ServiceId db = _scene.AddService("db", 1), web = Web(DependencyCondition.Started);
        _scene.AgentsObey();
        _scene.Update(web, spec => spec with { DependsOn = [] });
        _scene.AgentsObey();
        _scene.Do(t => ServiceCommands.Remove(t, db));
        _scene.Settle();
        Assert.Equal(TaskState.Remove, _scene.TasksOf(db).Single().DesiredState);
        _scene.Rollback(web);
        _scene.AgentsObey();
        Assert.Null(_scene.State.GetService(db));
    }

    [Fact]
    public void Cannot_wait_for_itself_by_way_of_others()
    {
        Web(DependencyCondition.Started);
        ServiceSpec db = new() { Name = "db", DependsOn = [new("web", DependencyCondition.Started)], Container = new() { Image = "lab/web:1" } };
        Assert.Contains(
            "would wait for itself", _scene.Refuses(t => ServiceCommands.Create(t, db, _scene.Ids)).Message, StringComparison.Ordinal);
    }

    private ServiceId Web(DependencyCondition condition) =>
        _scene.AddService("web", 1, spec => spec with { DependsOn = [new ServiceDependency("db", condition)] });

    /// <summary>A stack of a service web, and of another one that it depends on.</summary>
    private void Deploy(string tag, UpdatePolicy policy, params string[] others)
    {
        Labels labels = Labels.Empty.With(StackRecord.Label, "app");
        ServiceSpec web = new()
        {
            Name = "app_web",
            Labels = labels,
            Container = new ContainerSpec { Image = "lab/web:" + tag },
            Update = policy,
            DependsOn = [.. others.Select(static other => new ServiceDependency("app_" + other, DependencyCondition.Started))],
        };
        StackSpec stack = new() { Name = "app", Services = [web, .. others.Select(other => web with { Name = "app_" + other, DependsOn = [] })] };
        _scene.Do(t => StackCommands.Deploy(t, stack, prune: true, _scene.Ids));
    }

    private TaskRecord Only(ServiceId service) => _scene.CurrentOf(service).Single();
}
