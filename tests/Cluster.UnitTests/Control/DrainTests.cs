using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>How drained nodes become empty.</summary>
public sealed class DrainTests : UpdateTests
{
    [Fact]
    public void A_drained_task_runs_until_its_successor_does_where_that_is_to_start_first()
    {
        Start(2, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        NodeId drained = Scene.CurrentOf(Web)[0].NodeId, other = Scene.AddNode("w2");
        Scene.Drain(drained);
        Scene.Settle();
        TaskRecord[] next = [.. Scene.CurrentOf(Web).Where(task => task.NodeId == other)];
        Assert.Equal((2, 2), (next.Length, Running()));
        Assert.All(next, task => Assert.Equal(TaskState.Running, task.DesiredState));
        foreach (TaskRecord task in next) Scene.Report(task, TaskState.Running);
        Scene.Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(4, Running());
        Scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(next.Select(task => task.Id), Scene.CurrentOf(Web).Select(task => task.Id));
        Scene.AgentsObey();
        Assert.DoesNotContain(Scene.TasksOf(Web), task => task.NodeId == drained && !task.Status.State.IsTerminal());
    }

    [Theory]
    [InlineData(UpdateOrder.StopFirst, 0)]
    [InlineData(UpdateOrder.StartFirst, 30)]
    public void A_drained_node_becomes_empty_although_no_other_can_take_its_tasks(UpdateOrder order, int seconds)
    {
        Start(1, new UpdatePolicy { Order = order });
        Scene.Drain(Scene.CurrentOf(Web).Single().NodeId);
        Scene.Settle();
        Assert.Equal(order == UpdateOrder.StartFirst, Running() == 1);
        Scene.Advance(TimeSpan.FromSeconds(seconds));
        Assert.Equal(0, Running());
    }

    [Fact]
    public void A_drained_task_goes_at_once_when_its_service_is_to_stop_first_now()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        Scene.Drain(Scene.CurrentOf(Web).Single().NodeId);
        Scene.Settle();
        Assert.Equal(1, Running());
        Scene.Update(Web, spec => spec with { Update = new() });
        Scene.Settle();
        Assert.Equal(0, Running());
    }

    /// <summary>The successor is on a node that is drained as well, when the old task has just ended by itself.</summary>
    [Fact]
    public void Leaves_nothing_on_either_of_two_drained_nodes()
    {
        Start(1, new UpdatePolicy());
        TaskRecord old = Scene.CurrentOf(Web).Single();
        NodeId second = Scene.AddNode("w2");
        Scene.Drain(old.NodeId);
        Scene.Settle();
        TaskRecord next = Scene.CurrentOf(Web).Single(task => task.NodeId == second);
        Scene.Report(next, TaskState.Ready);
        NodeId third = Scene.AddNode("w3");
        Scene.Drain(second);
        Scene.AgentsObey();
        Assert.Equal((third, TaskState.Running), (Scene.CurrentOf(Web).Single().NodeId, Scene.CurrentOf(Web).Single().Status.State));
    }

    [Fact]
    public void An_update_waits_for_a_task_that_leaves_a_drained_node()
    {
        Start(1, new UpdatePolicy { Order = UpdateOrder.StartFirst });
        NodeId drained = Scene.CurrentOf(Web).Single().NodeId, other = Scene.AddNode("w2");
        Scene.Drain(drained);
        Scene.Settle();
        Scene.Report(Scene.CurrentOf(Web).Single(task => task.NodeId == other), TaskState.Running);
        Scene.UpdateImage(Web, "lab/web:2");
        Scene.Settle();
        ControlInvariants.Check(Scene.State);
        Assert.Empty(New());
        Finish();
        TaskRecord task = Scene.CurrentOf(Web).Single();
        Assert.Equal((UpdateState.Completed, other, Service.Template), (Service.Update!.State, task.NodeId, task.Template));
    }

    [Fact]
    public void A_drained_node_becomes_empty_although_the_successors_fail()
    {
        Start(1, new UpdatePolicy());
        TaskRecord old = Scene.CurrentOf(Web).Single();
        NodeId other = Scene.AddNode("w2");
        Scene.Drain(old.NodeId);
        for (int minute = 0; minute < 10; minute++)
        {
            Scene.Settle();
            Assert.Equal(TaskState.Running, Scene.Task(old.Id).DesiredState);
            foreach (TaskRecord task in Scene.CurrentOf(Web).Where(task => task.NodeId == other))
                Scene.Report(task, TaskState.Rejected, "No such image");
            Scene.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(TaskState.Shutdown, Scene.Task(old.Id).DesiredState);
    }

    [Fact]
    public void A_task_stays_when_its_node_is_active_again_before_the_successor_is_ready()
    {
        Start(2, new UpdatePolicy());
        TaskRecord[] before = [.. Scene.CurrentOf(Web)];
        Scene.AddNode("w2");
        Scene.Drain(before[0].NodeId);
        Scene.Settle();
        Assert.Equal(4, Scene.CurrentOf(Web).Count);
        Scene.SetNode(before[0].NodeId, node => node with { Spec = node.Spec with { Availability = NodeAvailability.Active } });
        Scene.Settle();
        Assert.Equal(before, Scene.CurrentOf(Web));
    }
}
