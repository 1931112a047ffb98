using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Control;

/// <summary>Updates that let the old task run until the new one does.</summary>
public sealed class StartFirstTests : UpdateTests
{
    [Fact]
    public void Starts_the_new_task_first_and_stops_the_old_one_when_it_runs()
    {
        Start(2, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        TaskRecord task = Assert.Single(New());
        Assert.Equal(TaskState.Running, task.DesiredState);
        Assert.All(Old(), old => Assert.Equal(TaskState.Running, old.DesiredState));
        ControlInvariants.Check(Scene.State);
        Scene.Report(task, TaskState.Running);
        Scene.Advance(UpdatePolicy.DefaultMonitor);
        Assert.Equal([1], Old().Where(old => old.DesiredState == TaskState.Shutdown).Select(old => old.Slot));
        Finish();
        Assert.Equal(2, Scene.CurrentOf(Web).Count);
    }

    [Fact]
    public void Stops_the_old_task_first_where_the_new_one_fits_only_in_its_place()
    {
        PortSpec port = new(PortProtocol.Tcp, 80, 8080, PublishMode.Host);
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst }, spec => spec with { Ports = [port] });
        Scene.UpdateImage(Web, "lab/web:2");
        Finish();
        Assert.Equal((1, UpdateState.Completed), (New().Count, Service.Update!.State));
    }

    /// <summary>No node is left over, and each has the port already.</summary>
    [Theory]
    [InlineData(ServiceMode.Replicated)]
    [InlineData(ServiceMode.Global)]
    public void Exchanges_tasks_with_a_host_port_one_by_one_where_every_node_has_one(ServiceMode mode)
    {
        Scene.AddNode("w2");
        Scene.AddNode("w3");
        PortSpec port = new(PortProtocol.Tcp, 80, 8080, PublishMode.Host);
        int replicas = mode == ServiceMode.Global ? 1 : 3;
        Start(replicas, new UpdatePolicy { Order = UpdateOrder.StartFirst }, spec => spec with { Mode = mode, Ports = [port] });
        Scene.UpdateImage(Web, "lab/web:2");
        for (int i = 0; i < 100 && Service.Update!.IsGoingOn; i++)
        {
            Scene.Settle();
            Assert.True(Scene.TasksOf(Web).Count(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }) >= 2);
            Scene.AgentsObey();
            Scene.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal((3, UpdateState.Completed), (New().Count(task => task.Status.State == TaskState.Running), Service.Update!.State));
    }

    [Fact]
    public void Stops_the_old_task_as_soon_as_its_place_would_do()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst }, spec => spec with { Resources = Reserving(2) });
        ServiceId other = Scene.AddService("other", 1, spec => spec with { Resources = Reserving(4) });
        Scene.AgentsObey();
        Scene.Update(Web, spec => spec with { Resources = Reserving(7) });
        Scene.AgentsObey();
        Assert.Equal(TaskState.Running, Old().Single().DesiredState);
        Scene.Scale(other, 0);
        Finish();
        Assert.Equal((UpdateState.Completed, TaskState.Running), (Service.Update!.State, New().Single().Status.State));
    }

    /// <summary>Each node takes one. The first slot's new task fails elsewhere, so the second slot's is the one that runs there.</summary>
    [Fact]
    public void Stops_the_old_task_at_once_when_that_of_a_later_slot_has_made_the_room()
    {
        Start(2, new UpdatePolicy
        {
            Order = UpdateOrder.StartFirst, Parallelism = 2, FailureAction = UpdateFailureAction.Continue, Monitor = TimeSpan.FromMinutes(1),
        });
        Scene.Update(Web, spec => spec with
        {
            Container = spec.Container with { Image = "lab/web:2" }, Placement = spec.Placement with { MaxReplicasPerNode = 1 },
        });
        NodeId place = Scene.AddNode("w2");
        foreach ((int slot, TaskState state) in new[] { (1, TaskState.Failed), (2, TaskState.Running) })
        {
            Scene.Settle();
            Assert.All(Old(), old => Assert.Equal(TaskState.Running, old.DesiredState));
            TaskRecord task = New().Single(task => task.NodeId == place && task.IsCurrent());
            Assert.Equal(slot, task.Slot);
            Scene.Report(task, state);
        }

        Scene.Advance(UpdatePolicy.DefaultMonitor);
        Scene.AgentsObey();
        Assert.All(Old(), old => Assert.Equal(TaskState.Shutdown, old.ShownDesiredState));
    }

    [Fact]
    public void Lets_the_new_task_run_when_the_old_one_has_ended_by_itself()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst }, spec =>
            spec with { Restart = new RestartPolicy { Condition = RestartCondition.OnFailure } });
        Scene.Update(Web, spec => spec with { Resources = Reserving(64) });
        Scene.Settle();
        Assert.Equal(TaskState.Ready, New().Single().DesiredState);
        Scene.Report(Old().Single(), TaskState.Complete);
        Scene.Settle();
        Assert.Equal(TaskState.Running, New().Single().DesiredState);
    }

    [Fact]
    public void Lets_the_new_task_run_when_the_old_one_is_lost_and_not_restarted()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst }, spec =>
            spec with { Restart = new RestartPolicy { Condition = RestartCondition.None } });
        Scene.Update(Web, spec => spec with { Resources = Reserving(64) });
        Scene.Settle();
        Scene.SetState(Old().Single().NodeId, NodeState.Down);
        Scene.Settle();
        Assert.Equal(TaskState.Running, New().Single().DesiredState);
    }

    [Fact]
    public void Lets_the_new_task_run_when_the_old_one_is_given_up_without_a_node()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst, FailureAction = UpdateFailureAction.Continue });
        Scene.Update(Web, spec => spec with { Resources = Reserving(64) });
        Scene.Settle();
        Scene.SetState(Old().Single().NodeId, NodeState.Down);
        Scene.Advance(TimeSpan.FromMinutes(11));
        Assert.Equal(UpdateState.Completed, Service.Update!.State);
        Assert.Equal((Service.Template, TaskState.Running), (Scene.CurrentOf(Web).Single().Template, Scene.CurrentOf(Web).Single().DesiredState));
    }

    [Fact]
    public void Lets_the_old_task_run_again_when_the_new_one_has_ended_for_good()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst }, spec =>
            spec with { Resources = Reserving(8), Restart = new RestartPolicy { MaxAttempts = 1 } });
        NodeId place = Scene.AddNode("w2");
        Scene.AddService("other", 1, spec => spec with { Resources = Reserving(1) });
        Scene.AgentsObey();
        Scene.Update(Web, spec => spec with { Resources = Reserving(1) });
        Scene.Settle();
        Scene.Report(Assert.Single(New(), task => task.NodeId == place), TaskState.Failed);
        Scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(UpdateState.Paused, Service.Update!.State);
        TaskRecord drained = Old().Single();
        Scene.Drain(drained.NodeId);
        Scene.Settle();
        Scene.Report(drained, TaskState.Shutdown);
        Scene.Settle();
        Assert.Equal(TaskState.Ready, Old().Single(task => task.IsCurrent()).DesiredState);
        Scene.Report(New().Single(task => task.IsCurrent()), TaskState.Failed);
        Scene.Settle();
        TaskRecord waiting = Scene.CurrentOf(Web).Single();
        Assert.Equal((TaskState.Running, TaskState.Pending), (waiting.DesiredState, waiting.Status.State));
    }

    [Fact]
    public void Keeps_the_old_task_where_its_place_would_not_do_either_and_pauses_in_the_end()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        Scene.Update(Web, spec => spec with { Resources = new() { Reservations = new(64_000_000_000, 0) } });
        Scene.AgentsObey();
        Scene.Advance(TimeSpan.FromMinutes(9));
        Assert.Equal(TaskState.Running, Old().Single().DesiredState);
        Scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((TaskState.Running, UpdateState.Paused), (Old().Single().DesiredState, Service.Update!.State));
        Assert.Contains("within 10m0s: no suitable node", Service.Update.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Begins_anew_when_another_update_comes()
    {
        Start(2, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        TaskRecord second = New().Single();
        Scene.UpdateImage(Web, "lab/web:3");
        Scene.Settle();
        Assert.Equal(TaskState.Shutdown, Scene.Task(second.Id).DesiredState);
        Assert.Equal(3, Scene.CurrentOf(Web).Count);
        Finish();
        Assert.Equal((2, UpdateState.Completed), (Scene.CurrentOf(Web).Count, Service.Update!.State));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Has_no_two_tasks_in_a_slot_any_more_when_the_order_changes(bool isPaused)
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        TaskRecord first = New().Single();
        if (isPaused) Scene.Report(first, TaskState.Rejected);
        Scene.Settle();
        Scene.Update(Web, spec => spec with { Update = new() { Order = UpdateOrder.StopFirst } });
        Scene.Settle();
        Assert.Equal(TaskState.Shutdown, Scene.Task(first.Id).DesiredState);
        Assert.Equal(isPaused ? 1 : 2, Scene.CurrentOf(Web).Count);
        Assert.Equal(TaskState.Running, Old().Single().DesiredState);
        Finish();
        Assert.Equal(TaskState.Running, Scene.CurrentOf(Web).Single().Status.State);
    }
}
