using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Control;

/// <summary>What runs is stopped only for what can take its place.</summary>
public sealed class TaskHandoverTests : UpdateTests
{
    private static readonly PortSpec HostPort = new(PortProtocol.Tcp, 80, 8080, PublishMode.Host);

    [Fact]
    public void Stops_a_task_when_its_successor_is_prepared()
    {
        Start(1, new UpdatePolicy());
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Preparing);
        Scene.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(TaskState.Running, Old().Single().DesiredState);
        Scene.Report(New().Single(), TaskState.Ready);
        Scene.Settle();
        Assert.Equal((TaskState.Shutdown, TaskState.Ready), (Old().Single().DesiredState, New().Single().DesiredState));
        Finish();
        Assert.Equal((UpdateState.Completed, 1), (Service.Update!.State, Scene.CurrentOf(Web).Count));
    }

    [Fact]
    public void The_name_of_a_slot_means_the_running_task_while_its_successor_waits()
    {
        Start(1, new UpdatePolicy());
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Assert.Single(New());
        Assert.Equal(Old().Single().Id, Lookup.Task(Scene.State, $"{Service.Spec.Name}.1").Value.Id);
    }

    [Theory]
    [InlineData(UpdateOrder.StopFirst, UpdateFailureAction.Pause, UpdateState.Paused)]
    [InlineData(UpdateOrder.StopFirst, UpdateFailureAction.Continue, UpdateState.Paused)]
    [InlineData(UpdateOrder.StopFirst, UpdateFailureAction.Rollback, UpdateState.RollbackCompleted)]
    [InlineData(UpdateOrder.StartFirst, UpdateFailureAction.Pause, UpdateState.Paused)]
    [InlineData(UpdateOrder.StartFirst, UpdateFailureAction.Rollback, UpdateState.RollbackCompleted)]
    public void Stops_nothing_for_an_image_that_nobody_has(UpdateOrder order, UpdateFailureAction action, UpdateState end)
    {
        Start(2, new UpdatePolicy { Order = order, FailureAction = action });
        TaskRecord[] before = [.. Scene.CurrentOf(Web)];
        Scene.UpdateImage(Web, "lab/web:nosuch");
        Refuse("lab/web:nosuch");
        Assert.Equal(end, Service.Update!.State);
        Assert.Equal(
            before.Select(task => task.Id), Scene.CurrentOf(Web).Where(task => task.Status.State == TaskState.Running).Select(task => task.Id));
    }

    /// <summary>The new task has room only in the place of the old one, so another one finds out first whether its image is to be had.</summary>
    [Theory]
    [InlineData(ServiceMode.Replicated)]
    [InlineData(ServiceMode.Global)]
    public void Stops_nothing_for_an_image_that_nobody_has_where_only_the_old_task_makes_room(ServiceMode mode)
    {
        Start(1, new UpdatePolicy(), spec => spec with { Mode = mode, Ports = [HostPort], Resources = Reserving(6) });
        TaskRecord before = Scene.CurrentOf(Web).Single();
        Scene.UpdateImage(Web, "lab/web:nosuch");
        Refuse("lab/web:nosuch");
        Assert.Equal(UpdateState.Paused, Service.Update!.State);
        Assert.Contains("No such image", Service.Update.Message, StringComparison.Ordinal);
        Assert.Equal(before, Scene.Task(before.Id));

        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Assert.Equal(TaskState.Running, Scene.Task(before.Id).DesiredState);
        Finish();
        Assert.Equal((UpdateState.Completed, TaskState.Running), (Service.Update!.State, Scene.CurrentOf(Web).Single().Status.State));
        Assert.Equal([HostPort.PublishedPort], Scene.CurrentOf(Web).Single().HostPorts.Select(port => port.PublishedPort));
    }

    [Fact]
    public void Keeps_the_task_that_runs_until_its_successor_has_shown_that_it_works()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Scene.Report(New().Single(), TaskState.Running);
        Scene.Advance(TimeSpan.FromMilliseconds(36));
        Assert.Equal(TaskState.Running, Old().Single().DesiredState);
        Fail(New().Single(), "it broke");
        Scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((UpdateState.Paused, TaskState.Running), (Service.Update!.State, Old().Single().DesiredState));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Does_not_wait_for_more_from_a_successor_that_has_answered(bool isHealthy)
    {
        PortSpec anyPort = HostPort with { PublishedPort = 0 };
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst }, spec => isHealthy ? spec : spec with { Ports = [anyPort] });
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        TaskStatus running = new() { State = TaskState.Running, Message = isHealthy ? TaskStatus.Healthy : "started" };
        Scene.Change(t => TaskStatusUpdates.Apply(t, New().Single().NodeId, [new(New().Single().Id, running)]));
        Scene.Settle();
        Assert.Equal(TaskState.Shutdown, Old().Single().DesiredState);
    }

    /// <summary>Another one might take the second task of a slot for a mistake.</summary>
    [Fact]
    public void Stops_first_as_before_while_a_manager_is_of_the_first_release()
    {
        Start(1, new UpdatePolicy());
        Scene.Change(t => t.Put(t.Cluster! with { FeatureLevel = FeatureLevels.First }));
        TaskRecord old = Scene.CurrentOf(Web).Single();
        Scene.AddNode("w2");
        Scene.Drain(old.NodeId);
        Scene.Settle();
        Assert.Equal((TaskState.Shutdown, 1), (Scene.Task(old.Id).DesiredState, Scene.CurrentOf(Web).Count));
        Scene.AgentsObey();
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        Assert.Equal(Service.Template, Scene.CurrentOf(Web).Single().Template);
        Scene.AgentsObey();
        Scene.Scale(Web, 0);
        Scene.AgentsObey();
        Assert.Empty(Scene.TasksOf(Web));
    }
}
