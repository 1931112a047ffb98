using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Control;

/// <summary>In which order and how fast slots are exchanged.</summary>
public sealed class UpdaterTests : UpdateTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(0, 4)]
    public void Exchanges_as_many_slots_at_a_time_as_the_policy_says(int parallelism, int exchanged)
    {
        Start(4, new UpdatePolicy { Parallelism = parallelism });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Assert.Equal(exchanged, New().Count);
        Assert.All(New(), task => Assert.Equal((TaskState.Ready, TaskState.Assigned), (task.DesiredState, task.Status.State)));

        // The next ones only when these run.
        foreach (TaskRecord task in New()) Scene.Report(task, TaskState.Ready);
        Scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(exchanged, New().Count);
        Assert.Equal(exchanged, Old().Count(task => task.DesiredState == TaskState.Shutdown));
    }

    [Fact]
    public void Is_complete_when_the_last_task_has_run_for_the_monitored_time()
    {
        Start(3, new UpdatePolicy { Monitor = TimeSpan.FromSeconds(7) });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.AgentsObey();
        Assert.All(Scene.CurrentOf(Web), task => Assert.Equal((Service.Template, TaskState.Running), (task.Template, task.Status.State)));
        Assert.Equal((3, UpdateState.Updating), (Scene.CurrentOf(Web).Count, Service.Update!.State));
        Scene.Advance(TimeSpan.FromSeconds(6));
        Assert.Equal(UpdateState.Updating, Service.Update!.State);
        Scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((UpdateState.Completed, Scene.Now), (Service.Update!.State, Service.Update.CompletedAt));
        Assert.False(Scene.Pass());
    }

    [Fact]
    public void Waits_the_delay_between_slots()
    {
        Start(3, new UpdatePolicy { Delay = TimeSpan.FromSeconds(10) });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.AgentsObey();
        Assert.Single(New());
        Scene.Advance(TimeSpan.FromSeconds(9));
        Assert.Single(New());
        Scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(2, New().Count);
    }

    [Fact]
    public void Does_not_wait_for_further_slots_that_fit_nowhere()
    {
        UpdatePolicy policy = new() { FailureAction = UpdateFailureAction.Rollback };
        Start(1, policy, spec => spec with { Placement = new() { MaxReplicasPerNode = 1 } });
        Scene.Update(Web, spec => spec with { Replicas = 2, Container = spec.Container with { Image = "lab/web:2" } });
        Finish();
        Assert.Equal(UpdateState.Completed, Service.Update!.State);
        Assert.Equal([TaskState.Running, TaskState.Pending], New().Select(task => task.Status.State).Order().Reverse());
    }

    [Fact]
    public void Updates_at_once_what_does_not_run()
    {
        Web = Scene.AddService("web", 3);
        Scene.Settle();
        Assert.All(Scene.CurrentOf(Web), task => Assert.Contains("no suitable node", task.Status.Error, StringComparison.Ordinal));
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Assert.All(Scene.CurrentOf(Web), task => Assert.Equal(Service.Template, task.Template));
        Assert.Equal(UpdateState.Completed, Service.Update!.State);

        // Rejected ones too: a wrong image is mended in one step.
        Scene.AddNode();
        Scene.Settle();
        foreach (TaskRecord task in Scene.CurrentOf(Web)) Scene.Report(task, TaskState.Rejected);
        Scene.UpdateImage(Web, "lab/web:3");
        Scene.Settle();
        Assert.Equal(3, New().Count);
    }

    [Fact]
    public void Is_complete_at_once_without_replicas()
    {
        Start(0, new UpdatePolicy());
        Scene.UpdateImage(Web, "lab/web:2");
        Assert.True(Scene.Pass());
        Assert.Equal(UpdateState.Completed, Service.Update!.State);
    }

    [Fact]
    public void Takes_slots_that_do_not_run_before_those_that_do()
    {
        Start(3, new UpdatePolicy());
        Fail(Scene.CurrentOf(Web)[1], "by chance");
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Assert.Equal(2, New().Single().Slot);
    }

    [Fact]
    public void Runs_ended_tasks_anew()
    {
        Start(2, new UpdatePolicy(), spec => spec with { Restart = new RestartPolicy { Condition = RestartCondition.None } });
        foreach (TaskRecord task in Scene.CurrentOf(Web)) Scene.Report(task, TaskState.Complete);
        Scene.Settle();
        Assert.Empty(Scene.CurrentOf(Web));
        Scene.Update(Web, spec => spec with { ForceUpdate = spec.ForceUpdate + 1 });
        Scene.Settle();
        Assert.Equal([1, 2], Scene.CurrentOf(Web).Select(task => task.Slot));
        foreach (TaskRecord task in Scene.CurrentOf(Web)) Scene.Report(task, TaskState.Complete);
        Scene.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal((UpdateState.Completed, 0), (Service.Update!.State, Scene.CurrentOf(Web).Count));
    }

    [Fact]
    public void Forgets_what_a_slot_remembers_when_it_gets_a_task_again()
    {
        Scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { TaskHistoryLimit = 0 } }));
        Start(1, new UpdatePolicy(), spec => spec with { Restart = new RestartPolicy { Condition = RestartCondition.None } });
        Scene.Report(Scene.CurrentOf(Web).Single(), TaskState.Complete);
        Scene.Settle();
        Assert.Single(Scene.TasksOf(Web));
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Assert.Equal(Service.Template, Assert.Single(Scene.TasksOf(Web)).Template);
    }

    [Fact]
    public void Goes_on_where_the_leader_before_stopped()
    {
        Start(4, new UpdatePolicy { Delay = TimeSpan.FromSeconds(3) });
        Scene.UpdateImage(Web, "lab/web:2");
        for (int i = 0; i < 40 && Service.Update!.IsGoingOn; i++)
        {
            Scene.Loops.Rebuild(Scene.State);
            Scene.AgentsObey();
            Assert.True(Scene.CurrentOf(Web).Count(task => task.Status.State == TaskState.Running) >= 3);
            Scene.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(UpdateState.Completed, Service.Update!.State);
    }

    [Fact]
    public void Finishes_in_steps_when_a_pass_may_write_little()
    {
        ControlScene scene = new(options: new ControlLoopOptions { MaxRows = 20 });
        scene.AddNode();
        ServiceId web = scene.AddService("web", 40, spec => spec with { Update = new UpdatePolicy { Parallelism = 0, Monitor = TimeSpan.Zero } });
        scene.AgentsObey();
        scene.UpdateImage(web, "lab/web:2");
        scene.AgentsObey();
        Assert.Equal(UpdateState.Completed, scene.State.GetService(web)!.Update!.State);
        Assert.Equal(40, scene.CurrentOf(web).Count(task => task.Status.State == TaskState.Running));
    }
}
