using Cluster.Api.Codec;
using Cluster.Control.Dispatcher;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Doctor;

/// <summary>What the control plane does with nodes that cannot start tasks, or lack a cgroup controller.</summary>
public sealed class StuckTaskTests
{
    private const string Obstacle = "the disk of /var/lib/cluster is full";

    private readonly ControlScene _scene = new();

    [Theory]
    [InlineData(TaskState.Assigned, true)]
    [InlineData(TaskState.Preparing, true)]
    [InlineData(TaskState.Ready, true)]
    [InlineData(TaskState.Starting, false)]
    [InlineData(TaskState.Running, false)]
    public void Moves_only_tasks_that_have_no_process_and_does_not_wait_for_their_node(TaskState state, bool moves)
    {
        NodeId broken = _scene.AddNode("w1");
        ServiceId web = _scene.AddService("web", 1, spec =>
            spec with
            {
                Restart = spec.Restart with { Condition = RestartCondition.None },
            }
        );
        _scene.Settle();
        if (state != TaskState.Assigned)
        {
            _scene.Report(Assert.Single(_scene.CurrentOf(web)), state);
        }

        NodeId healthy = _scene.AddNode("w2");
        SetObstacle(broken, Obstacle);

        TaskRecord current = Assert.Single(_scene.CurrentOf(web));
        Assert.Equal((moves ? healthy : broken, TaskState.Running), (current.NodeId, current.DesiredState));
    }

    [Fact]
    public void A_task_waits_until_its_only_node_has_recovered()
    {
        NodeId node = _scene.AddNode("w1");
        SetObstacle(node, Obstacle);
        ServiceId web = _scene.AddService("web", 1);
        _scene.Settle();
        Assert.Equal(TaskState.Pending, Assert.Single(_scene.CurrentOf(web)).Status.State);

        SetObstacle(node, "");
        Assert.Equal(node, Assert.Single(_scene.CurrentOf(web)).NodeId);
    }

    [Fact]
    public void An_update_whose_new_task_is_stuck_ends_on_another_node()
    {
        _scene.AddNode("w1");
        ServiceId web = _scene.AddService("web", 1);
        _scene.AgentsObey();
        _scene.AddNode("w2");
        _scene.UpdateImage(web, "web:2");
        _scene.Settle();
        TaskRecord next = _scene.CurrentOf(web).Single(task => task.Status.State == TaskState.Assigned);
        _scene.AddNode("w3");
        SetObstacle(next.NodeId, Obstacle);

        // The stuck task is never reported again.
        for (int second = 0; second < 30; second++)
        {
            foreach (TaskRecord task in _scene.TasksOf(web).Where(task => task.Id != next.Id && !task.NodeId.IsNone))
            {
                _scene.Report(task, ControlScene.AgentGoal(task));
            }

            _scene.Advance(TimeSpan.FromSeconds(1));
        }

        TaskRecord current = Assert.Single(_scene.CurrentOf(web));
        Assert.Equal((TaskState.Running, next.Template), (current.Status.State, current.Template));
        Assert.NotEqual(next.NodeId, current.NodeId);
        Assert.Equal(UpdateState.Completed, _scene.State.GetService(web)!.Update!.State);
    }

    [Fact]
    public void A_global_service_keeps_its_task_and_gets_none_on_a_new_node_until_that_has_recovered()
    {
        NodeId first = _scene.AddNode("w1");
        NodeId second = _scene.AddNode("w2");
        SetObstacle(second, Obstacle);
        ServiceId agent = _scene.AddService("agent", 1, spec => spec with { Mode = ServiceMode.Global });
        _scene.Settle();
        TaskRecord task = Assert.Single(_scene.CurrentOf(agent));

        SetObstacle(first, Obstacle);
        Assert.Equal(task.Id, Assert.Single(_scene.CurrentOf(agent)).Id);
        SetObstacle(second, "");
        Assert.Equal(2, _scene.CurrentOf(agent).Count);
    }

    [Fact]
    public void A_memory_limit_needs_the_controller_and_a_reservation_does_not()
    {
        NodeId node = _scene.AddNode("pi", new Resources(4_000_000_000, 1L << 30));
        Report(_scene, node, description => description with { MissingControllers = ["memory"] });
        Resources memory = new(0, 32 << 20);
        ServiceId limited = _scene.AddService("limited", 1, spec =>
            spec with
            {
                Resources = new() { Limits = memory },
            }
        );
        ServiceId reserving = _scene.AddService("reserving", 1, spec =>
            spec with
            {
                Resources = new() { Reservations = memory },
            }
        );
        _scene.Settle();

        Assert.Equal(node, Assert.Single(_scene.CurrentOf(reserving)).NodeId);
        Assert.Contains(
            "no cgroup controller",
            Assert.Single(_scene.CurrentOf(limited)).Status.Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Stores_neither_below_the_third_feature_level()
    {
        ControlScene scene = new(featureLevel: FeatureLevels.Second);
        NodeId node = scene.AddNode();
        Report(scene, node, description =>
            description with
            {
                TaskObstacle = Obstacle,
                MissingControllers = ["memory"],
            }
        );

        NodeDescription stored = scene.State.GetNode(node)!.Description;
        Assert.Empty(stored.TaskObstacle);
        Assert.Empty(stored.MissingControllers);
    }

    private void SetObstacle(NodeId node, string obstacle) =>
        Report(_scene, node, description => description with { TaskObstacle = obstacle });

    private static void Report(ControlScene scene, NodeId node, Func<NodeDescription, NodeDescription> change)
    {
        NodeRecord before = scene.State.GetNode(node)!;
        NodeDescription sent = change(before.Description).ToProto().ToModel();
        scene.Do(transaction => NodeStatusUpdates.MarkReady(transaction, node, sent, before.Status.Address));
        scene.Settle();
    }
}
