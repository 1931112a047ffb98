using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Control;

/// <summary>What becomes of an update whose new tasks fail.</summary>
public sealed class UpdateFailureTests : UpdateTests
{
    [Fact]
    public void Pauses_when_a_new_task_fails_and_leaves_the_rest_as_it_is()
    {
        Start(3, new UpdatePolicy());
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Rejected, "no such image");
        Scene.AgentsObey();
        Scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(3, Scene.CurrentOf(Web).Count(task => task.Template != Service.Template && task.Status.State == TaskState.Running));
        Assert.Equal((UpdateState.Paused, 1), (Service.Update!.State, Service.Update.Failures));
        Assert.Contains("could not run on its node: no such image", Service.Update.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Counts_the_failure_of_a_slot_that_was_scaled_down_before()
    {
        Scene.RaiseTo(Cluster.Model.FeatureLevels.Second);
        Start(2, new UpdatePolicy());
        Scene.Scale(Web, 1);
        Scene.AgentsObey();
        Scene.Advance(TimeSpan.FromMinutes(1));
        int slot = Scene.TasksOf(Web).Single(task => task.IsKept).Slot;
        Scene.Update(Web, spec => spec with { Replicas = 2, Container = spec.Container with { Image = "lab/web:2" } });
        Scene.Settle();
        Scene.Report(New().Single(task => task.Slot == slot), TaskState.Rejected, "no such image");
        Assert.Equal(1, Service.Update!.Failures);
    }

    /// <summary>Such as one whose node never gets done with its image.</summary>
    [Theory]
    [InlineData(TaskState.Preparing)]
    [InlineData(TaskState.Starting)]
    public void Pauses_when_a_new_task_does_not_come_to_run(TaskState state)
    {
        Start(2, new UpdatePolicy());
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), state);
        Scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(UpdateState.Paused, Service.Update!.State);
        Assert.Contains("did not start running within 10m", Service.Update.Message, StringComparison.Ordinal);
        Assert.Equal(state == TaskState.Preparing ? 2 : 1, Old().Count(task => task.DesiredState == TaskState.Running));
    }

    [Fact]
    public void Nobody_is_late_whom_no_manager_could_hear()
    {
        Start(1, new UpdatePolicy { FailureAction = UpdateFailureAction.Rollback, Order = UpdateOrder.StartFirst });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Sleep(TimeSpan.FromHours(1));
        Scene.Loops.Rebuild(Scene.State);
        Scene.Settle();
        Finish();
        Assert.Equal(UpdateState.Completed, Service.Update!.State);
    }

    [Fact]
    public void Waits_for_a_new_task_as_long_as_the_policy_says()
    {
        Start(2, new UpdatePolicy { ProgressDeadline = TimeSpan.FromMinutes(1), Order = UpdateOrder.StartFirst });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Advance(TimeSpan.FromSeconds(59));
        Assert.Equal(UpdateState.Updating, Service.Update!.State);
        Scene.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(UpdateState.Paused, Service.Update!.State);
        Assert.Contains("did not start running within 1m0s", Service.Update.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_time_in_which_the_old_task_finishes_its_requests_does_not_count()
    {
        Start(2, new UpdatePolicy { ProgressDeadline = TimeSpan.FromSeconds(30) });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Ready);
        Scene.Settle();
        TaskRecord old = Scene.State.TasksOfService(Web).Single(task => task.DesiredState == TaskState.Shutdown);
        Scene.Change(transaction => transaction.Put(old with { Status = old.Status with { DrainingSince = transaction.Now } }));
        Scene.Advance(TimeSpan.FromSeconds(100));
        Scene.Report(old, TaskState.Shutdown);
        Scene.Settle();
        Scene.Advance(TimeSpan.FromSeconds(29));
        Assert.Equal(UpdateState.Updating, Service.Update!.State);
        Scene.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(UpdateState.Paused, Service.Update!.State);
    }

    [Fact]
    public void Restarts_what_fails_meanwhile_from_the_template_that_it_had()
    {
        Start(3, new UpdatePolicy());
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Rejected);
        Scene.Settle();
        TaskRecord old = Scene.CurrentOf(Web)[2];
        Scene.Report(old, TaskState.Failed);
        Scene.Settle();
        TaskRecord next = Scene.CurrentOf(Web)[2];
        Assert.NotEqual(old.Id, next.Id);
        Assert.Equal(old.Template, next.Template);
        Assert.All(Scene.CurrentOf(Web), task => Assert.Equal(old.Template, task.Template));
    }

    [Fact]
    public void Goes_on_after_a_pause_when_the_same_spec_is_given_again()
    {
        Start(2, new UpdatePolicy());
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Rejected);
        Scene.Settle();
        Assert.Equal(UpdateState.Paused, Service.Update!.State);
        Assert.Equal((UpdateState.Updating, 0), (Scene.Update(Web, spec => spec).Update!.State, Service.Update.Failures));
        Finish();
        Assert.Equal(UpdateState.Completed, Service.Update.State);
    }

    [Fact]
    public void Rolls_back_when_the_policy_says_so()
    {
        Start(3, new UpdatePolicy { FailureAction = UpdateFailureAction.Rollback });
        ServiceSpec first = Service.Spec;
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Running);
        Scene.Settle();
        Fail(New().Single(task => task.Status.State == TaskState.Running), "it broke");
        Scene.Settle();
        Assert.Equal((first, null, UpdateState.RollbackStarted), (Service.Spec, Service.PreviousSpec, Service.Update!.State));
        Finish();
        Assert.Equal(UpdateState.RollbackCompleted, Service.Update.State);
        Assert.Contains("it broke", Service.Update.Message, StringComparison.Ordinal);
        Assert.All(Scene.CurrentOf(Web), task => Assert.Equal((Service.Template, TaskState.Running), (task.Template, task.Status.State)));
    }

    [Fact]
    public void Goes_back_by_a_policy_of_its_own()
    {
        UpdatePolicy back = new() { Parallelism = 2, Delay = TimeSpan.FromSeconds(10), Monitor = TimeSpan.FromSeconds(3) };
        Start(5, new UpdatePolicy(), spec => spec with { Rollback = back });
        Scene.UpdateImage(Web, "lab/web:2");
        Finish();
        Scene.Rollback(Web);
        Scene.AgentsObey();
        Assert.Equal(2, New().Count(task => task.Status.State == TaskState.Running));
        Scene.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(2, New().Count(task => task.DesiredState <= TaskState.Running));
        Scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(4, New().Count(task => task.DesiredState <= TaskState.Running));
    }

    /// <summary>By that of the update it would stop a task first, be complete after 5 s, and pause at the first failure.</summary>
    [Theory]
    [InlineData(UpdateFailureAction.Pause, UpdateState.RollbackPaused)]
    [InlineData(UpdateFailureAction.Continue, UpdateState.RollbackCompleted)]
    public void Goes_back_with_an_order_a_patience_and_limits_of_its_own(UpdateFailureAction action, UpdateState end)
    {
        UpdatePolicy back = new()
        {
            Order = UpdateOrder.StartFirst, Monitor = TimeSpan.FromMinutes(1), MaxFailureRatio = 0.25, FailureAction = action,
        };
        Start(4, new UpdatePolicy(), spec => spec with { Rollback = back });
        Scene.UpdateImage(Web, "lab/web:2");
        Finish();
        Scene.Rollback(Web);
        Scene.Settle();
        Assert.Equal(4, Old().Count(task => task.DesiredState == TaskState.Running));
        for (int i = 0; i < 6; i++)
        {
            Scene.AgentsObey();
            Scene.Advance(TimeSpan.FromSeconds(5));
        }

        for (int failures = 1; failures <= 2; failures++)
        {
            Assert.Equal((UpdateState.RollbackStarted, failures - 1), (Service.Update!.State, Service.Update.Failures));
            Fail(New().First(task => task.Status.State == TaskState.Running), "it broke");
            Scene.Settle();
        }

        Finish();
        Assert.Equal((end, 2), (Service.Update!.State, Service.Update.Failures));
    }

    [Fact]
    public void Pauses_a_rollback_that_fails_too()
    {
        Start(2, new UpdatePolicy { FailureAction = UpdateFailureAction.Rollback });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Ready);
        Scene.Settle();
        Scene.Report(Old().Single(task => task.DesiredState == TaskState.Shutdown), TaskState.Shutdown);
        Scene.Settle();
        Fail(New().Single(), "it broke");
        Scene.Settle();
        Assert.Equal(UpdateState.RollbackStarted, Service.Update!.State);
        Scene.Report(New().Single(task => task.Status.State == TaskState.Assigned), TaskState.Rejected);
        Scene.Settle();
        Assert.Equal(UpdateState.RollbackPaused, Service.Update!.State);
    }

    [Fact]
    public void Lets_as_many_slots_fail_as_the_ratio_allows()
    {
        Start(4, new UpdatePolicy { MaxFailureRatio = 0.25 });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Rejected);
        Scene.Settle();
        Assert.Equal((UpdateState.Updating, 2), (Service.Update!.State, New().Select(task => task.Slot).Distinct().Count()));

        // The same slot again is no other failure.
        Scene.Advance(TimeSpan.FromSeconds(6));
        Scene.Report(New().Single(task => task is { Slot: 1, Status.State: TaskState.Assigned }), TaskState.Rejected);
        Scene.Settle();
        Assert.Equal((UpdateState.Updating, 1), (Service.Update!.State, Service.Update.Failures));
        Scene.Report(New().Single(task => task is { Slot: 2, Status.State: TaskState.Assigned }), TaskState.Rejected);
        Scene.Settle();
        Assert.Equal((UpdateState.Paused, 2), (Service.Update!.State, Service.Update.Failures));
    }

    [Fact]
    public void Ends_although_everything_fails_when_it_is_to_continue()
    {
        Start(3, new UpdatePolicy { FailureAction = UpdateFailureAction.Continue, Order = UpdateOrder.StartFirst });
        Scene.UpdateImage(Web, "lab/web:2");
        for (int i = 0; i < 20; i++)
        {
            Scene.Settle();
            foreach (TaskRecord task in New().Where(task => task.Status.State == TaskState.Assigned)) Scene.Report(task, TaskState.Rejected);
            Scene.Advance(TimeSpan.FromSeconds(30));
        }

        Assert.Equal((UpdateState.Paused, 3), (Service.Update!.State, Service.Update.Failures));
        Assert.Contains("3 of 3 tasks keep running unchanged", Service.Update.Message, StringComparison.Ordinal);
        Assert.Equal(3, Old().Count(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }));
    }

    [Fact]
    public void Does_not_count_a_task_that_fails_after_the_monitored_time()
    {
        Start(3, new UpdatePolicy { Delay = TimeSpan.FromMinutes(5), Monitor = TimeSpan.FromSeconds(5) });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.AgentsObey();
        Scene.Advance(TimeSpan.FromSeconds(6));
        Fail(New().Single(), "much later");
        Scene.Settle();
        Assert.Equal((UpdateState.Updating, 0), (Service.Update!.State, Service.Update.Failures));
    }

    [Fact]
    public void Starts_nothing_while_the_old_task_is_being_stopped()
    {
        Start(1, new UpdatePolicy { FailureAction = UpdateFailureAction.Continue }, spec =>
            spec with { Restart = new RestartPolicy { Delay = TimeSpan.Zero } });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();

        // What was prepared ahead of time fails before the old one has ended.
        Scene.Report(New().Single(), TaskState.Ready);
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Rejected);
        Scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(TaskState.Ready, Scene.CurrentOf(Web).Single().DesiredState);
        Scene.Report(Old().Single(), TaskState.Shutdown);
        Scene.Settle();
        Assert.Equal(TaskState.Running, Scene.CurrentOf(Web).Single().DesiredState);
    }
}
