using Cluster.Control.Api;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What outlives a change of its service: tasks that run, and those that are remembered.</summary>
public sealed class LastingTaskTests : UpdateTests
{
    [Theory]
    [InlineData(5, 1)]
    [InlineData(0, 0)]
    public void What_was_scaled_away_is_kept_as_others_that_have_ended(int limit, int kept)
    {
        Scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { TaskHistoryLimit = limit } }));
        Start(2, new UpdatePolicy());
        NodeId node = Scene.CurrentOf(Web)[0].NodeId;
        Scene.Scale(Web, 0);
        Scene.AgentsObey();
        Assert.Equal((2 * kept, 0), (Scene.TasksOf(Web).Count, Scene.CurrentOf(Web).Count));
        Assert.All(Scene.TasksOf(Web), task => Assert.Equal((TaskState.Shutdown, TaskState.Shutdown), (task.ShownDesiredState, task.Status.State)));

        // Its node has its logs as long as the task is assigned to it.
        Assert.Equal(2 * kept, ClusterAssignments.Of(Scene.State).Of(node).Tasks.Count());
        Scene.Scale(Web, 2);
        Scene.AgentsObey();
        Assert.Equal([1, 2], Scene.CurrentOf(Web).Select(task => task.Slot));
        Assert.Equal(2 + (2 * kept), Scene.TasksOf(Web).Count);
        Scene.Do(t => ServiceCommands.Remove(t, Web));
        Scene.AgentsObey();
        Assert.Equal((0, 0), (Scene.State.ServiceCount, Scene.State.TaskCount));
    }

    [Fact]
    public void The_next_task_of_a_slot_waits_only_until_what_was_scaled_away_has_ended()
    {
        Start(1, new UpdatePolicy());
        TaskRecord old = Scene.CurrentOf(Web).Single();
        Scene.Scale(Web, 0);
        Scene.Settle();
        Scene.Scale(Web, 1);
        Scene.Settle();
        Fail(Scene.CurrentOf(Web).Single(), "it broke");
        Scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(TaskState.Ready, Scene.CurrentOf(Web).Single().DesiredState);
        Scene.Report(old, TaskState.Shutdown);
        Scene.Settle();
        Assert.Equal(TaskState.Running, Scene.CurrentOf(Web).Single().DesiredState);
    }

    [Fact]
    public void A_new_grace_period_counts_for_tasks_that_run()
    {
        TaskRecord before = StartWithNewGracePeriod();
        Scene.Settle();
        Assert.Equal(TimeSpan.FromSeconds(60), Assigned(before).StopPeriods!.Grace);
    }

    [Fact]
    public void A_new_grace_period_replaces_no_task()
    {
        TaskRecord before = StartWithNewGracePeriod();
        Scene.AgentsObey();
        Assert.Equal(before, Scene.CurrentOf(Web).Single());
        Assert.Null(Service.Update);

        // It counts also for those that an update ends, and going back makes no other containers either.
        Scene.UpdateImage(Web, "lab/web:nosuch");
        Refuse("lab/web:nosuch");
        Assert.Equal(TimeSpan.FromSeconds(60), Assigned(before).StopPeriods!.Grace);
        Scene.Rollback(Web);
        Finish();
        Assert.Equal((before.Id, UpdateState.RollbackCompleted), (Scene.CurrentOf(Web).Single().Id, Service.Update!.State));
    }

    [Fact]
    public void Goes_back_to_what_last_ran_well_however_many_updates_have_failed_since()
    {
        Start(1, new UpdatePolicy());
        ServiceSpec good = Service.Spec;
        foreach (string image in new[] { "lab/web:nosuch", "lab/broken:9" })
        {
            Scene.UpdateImage(Web, image);
            Refuse(image);
            Assert.Equal((UpdateState.Paused, good), (Service.Update!.State, Service.PreviousSpec));
        }

        Assert.Equal((good, null), (Scene.Rollback(Web).Spec, Service.PreviousSpec));
        Finish();
        Scene.Update(Web, spec => spec with
        {
            Container = spec.Container with { Image = "lab/web:nosuch" }, Update = spec.Update with { FailureAction = UpdateFailureAction.Rollback },
        });
        Refuse("lab/web:nosuch");
        Assert.Equal((UpdateState.RollbackCompleted, good), (Service.Update!.State, Service.Spec));
    }

    /// <summary>The task that has run since before the change, from 2 s to 60 s.</summary>
    private TaskRecord StartWithNewGracePeriod()
    {
        Start(1, new UpdatePolicy(), spec => spec with { Container = spec.Container with { StopGracePeriod = TimeSpan.FromSeconds(2) } });
        TaskRecord before = Scene.CurrentOf(Web).Single();
        Scene.Update(Web, spec => spec with { Container = spec.Container with { StopGracePeriod = TimeSpan.FromSeconds(60) } });
        return before;
    }

    private TaskAssignment Assigned(TaskRecord task) => ClusterAssignments.Of(Scene.State).Of(task.NodeId).Tasks.Single(one => one.TaskId == task.Id);
}
