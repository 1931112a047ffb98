using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Constraints that change while tasks run.</summary>
public sealed class MisplacedTaskTests : UpdateTests
{
    [Theory]
    [InlineData(UpdateOrder.StopFirst)]
    [InlineData(UpdateOrder.StartFirst)]
    public void Stops_nothing_for_a_mistake_in_the_constraints(UpdateOrder order)
    {
        Start(3, new UpdatePolicy { Order = order });
        Scene.Update(Web, spec => spec with { Placement = new() { Constraints = ["node.labels.disk==sdd"] } });
        Scene.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(3, Running());
        Scene.Advance(TimeSpan.FromMinutes(6));
        Assert.Equal((3, UpdateState.Paused), (Running(), Service.Update!.State));
        Assert.Contains("constraints not satisfied", Service.Update.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(UpdateOrder.StopFirst, false)]
    [InlineData(UpdateOrder.StopFirst, true)]
    [InlineData(UpdateOrder.StartFirst, false)]
    [InlineData(UpdateOrder.StartFirst, true)]
    public void Changes_constraints_slot_by_slot(UpdateOrder order, bool isAfterAMistake)
    {
        Start(3, new UpdatePolicy { Order = order });
        if (isAfterAMistake)
        {
            Scene.Update(Web, spec => spec with { Placement = new() { Constraints = ["node.labels.disk==sdd"] } });
            Scene.Advance(TimeSpan.FromMinutes(11));
        }

        NodeId ssd = Scene.AddNode("w2", labels: Labels.Empty.With("disk", "ssd"));
        Scene.Update(Web, spec => spec with { Placement = new() { Constraints = ["node.labels.disk==ssd"] } });
        for (int i = 0; i < 100 && Service.Update is not { State: UpdateState.Completed }; i++)
        {
            Scene.Settle();
            Assert.True(Running() >= 2);
            Scene.AgentsObey();
            Scene.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(UpdateState.Completed, Service.Update!.State);
        Assert.All(Scene.CurrentOf(Web), task => Assert.Equal((ssd, TaskState.Running), (task.NodeId, task.Status.State)));
    }

    [Fact]
    public void Is_complete_at_once_when_a_mistake_in_the_constraints_is_corrected()
    {
        Start(3, new UpdatePolicy());
        TaskRecord[] before = [.. Scene.CurrentOf(Web)];
        Scene.Update(Web, spec => spec with { Placement = new() { Constraints = ["node.labels.disk==sdd"] } });
        Scene.Advance(TimeSpan.FromMinutes(5));
        Scene.Update(Web, spec => spec with { Placement = new() });
        Finish();
        Assert.Equal(UpdateState.Completed, Service.Update!.State);
        Assert.Equal(before, Scene.CurrentOf(Web));
    }

    [Fact]
    public void Moves_tasks_slot_by_slot_when_a_label_is_gone_and_keeps_them_while_there_is_no_other_place()
    {
        NodeId was = Scene.AddNode("w0", labels: Labels.Empty.With("disk", "ssd"));
        Start(3, new UpdatePolicy(), spec => spec with { Placement = new() { Constraints = ["node.labels.disk==ssd"] } });
        ServiceSpec spec = Service.Spec;
        Scene.SetNode(was, node => node with { Spec = node.Spec with { Labels = Labels.Empty } });
        Scene.Advance(TimeSpan.FromMinutes(30));
        Assert.Equal((3, UpdateState.Paused), (Running(), Service.Update!.State));

        // As it was: there is nothing to do any more.
        Scene.SetNode(was, node => node with { Spec = node.Spec with { Labels = Labels.Empty.With("disk", "ssd") } });
        Scene.Settle();
        Assert.Equal((3, UpdateState.Completed, spec), (Scene.CurrentOf(Web).Count, Service.Update!.State, Service.Spec));

        NodeId now = Scene.AddNode("w9", labels: Labels.Empty.With("disk", "ssd"));
        Scene.SetNode(was, node => node with { Spec = node.Spec with { Labels = Labels.Empty } });
        Scene.Settle();
        Assert.Single(Scene.CurrentOf(Web), task => task.NodeId == now);
        Finish();
        Assert.All(Scene.CurrentOf(Web), task => Assert.Equal((now, TaskState.Running), (task.NodeId, task.Status.State)));
    }
}
