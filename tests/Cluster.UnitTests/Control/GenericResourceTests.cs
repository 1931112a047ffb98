using Cluster.Control.Dispatcher;
using Cluster.Control.Scheduler;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What nodes have beside processors and memory, and who gets it.</summary>
public sealed class GenericResourceTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void Gives_each_thing_to_one_task_and_takes_it_back()
    {
        NodeId named = Node("named", new GenericResource("gpu", 0, ["a", "b", "c"])), counted = Node("counted", new GenericResource("gpu", 3));
        _scene.AddNode("none");
        ServiceId web = _scene.AddService("web", 4, Wanting(2));
        _scene.AgentsObey();
        Assert.Equal(["gpu=2", "gpu=a,gpu=b"], _scene.CurrentOf(web).Where(Runs).Select(task => task.Generic.Single().ToString()).Order());
        Assert.Equal(
            "no suitable node (insufficient gpu on 3 nodes)", _scene.TasksOf(web).First(task => task.Status.State == TaskState.Pending).Status.Error);

        // A new leader knows it from the rows.
        _scene.Loops.Rebuild(_scene.State);
        ServiceId small = _scene.AddService("small", 2, Wanting(1));
        _scene.AgentsObey();
        Assert.Equal(["gpu=1", "gpu=c"], _scene.CurrentOf(small).Select(task => task.Generic.Single().ToString()).Order());
        ControlInvariants.Check(_scene.State);

        _scene.Scale(web, 0);
        _scene.AgentsObey();
        _scene.Scale(small, 6);
        _scene.AgentsObey();
        Assert.Equal(
            ["gpu=a", "gpu=b", "gpu=c"],
            _scene.CurrentOf(small).Where(task => task.NodeId == named).Select(task => task.Generic.Single().ToString()).Order());
        Assert.Equal(3, _scene.CurrentOf(small).Count(task => task.NodeId == counted));
        ControlInvariants.CheckCaches(_scene.Loops, _scene.State);
    }

    [Fact]
    public void Waits_until_a_node_declares_enough()
    {
        NodeId node = _scene.AddNode("w");
        ServiceId web = _scene.AddService("web", 1, Wanting(2));
        _scene.Settle();
        FilterReason reason = Assert.Single(Assert.Single(PlacementReport.Of(_scene.State, _scene.State.GetService(web)!)).Reasons);
        Assert.Equal(
            ("gpu", "its clusterd declares none", "start clusterd there with --generic-resource gpu=NUMBER, if it has any"),
            (reason.Filter, reason.Detail, reason.Remedy));
        Declare(node, new GenericResource("gpu", 1));
        _scene.Settle();
        reason = Assert.Single(Assert.Single(PlacementReport.Of(_scene.State, _scene.State.GetService(web)!)).Reasons);
        Assert.Equal("each task needs 2, but only 1 of 1 are free", reason.Detail);
        Declare(node, new GenericResource("gpu", 0, ["x", "y"]));
        _scene.Settle();
        Assert.Equal("gpu=x,gpu=y", _scene.CurrentOf(web).Single().Generic.Single().ToString());
    }

    /// <summary>The new task is to start beside the old one, and finds no place but that one's.</summary>
    [Fact]
    public void Gives_a_successor_what_the_task_before_had()
    {
        Node("w", new GenericResource("gpu", 0, ["a"]));
        ServiceId web = _scene.AddService(
            "web", 1, spec => Wanting(1)(spec) with { Update = new UpdatePolicy { Order = UpdateOrder.StartFirst, Monitor = TimeSpan.Zero } });
        _scene.AgentsObey();
        _scene.UpdateImage(web, "lab/web:2");
        _scene.AgentsObey();
        _scene.Advance(TimeSpan.FromSeconds(10));
        _scene.AgentsObey();
        TaskRecord task = _scene.CurrentOf(web).Single();
        Assert.Equal((_scene.State.GetService(web)!.Template, TaskState.Running), (task.Template, task.Status.State));
        Assert.Equal("gpu=a", task.Generic.Single().ToString());
        ControlInvariants.Check(_scene.State);
    }

    [Fact]
    public void Takes_in_no_node_that_declares_a_thing_twice()
    {
        NodeId node = _scene.AddNode("w");
        NodeDescription wrong = _scene.State.GetNode(node)!.Description with { Generic = [new GenericResource("gpu", 0, ["a", "a"])] };
        Assert.Equal(
            "generic resource 'gpu' has two of the same name",
            _scene.Refuses(t => NodeStatusUpdates.MarkReady(t, node, wrong, "192.0.2.1")).Message);
    }

    private static bool Runs(TaskRecord task) => task.Status.State == TaskState.Running;

    private static Func<ServiceSpec, ServiceSpec> Wanting(int gpus) =>
        spec => spec with { Resources = new ResourceRequirements { Generic = [new GenericResource("gpu", gpus)] } };

    private NodeId Node(string name, GenericResource has)
    {
        NodeId node = _scene.AddNode(name);
        Declare(node, has);
        return node;
    }

    private void Declare(NodeId node, GenericResource has) =>
        _scene.SetNode(node, row => row with { Description = row.Description with { Generic = [has] } });
}
