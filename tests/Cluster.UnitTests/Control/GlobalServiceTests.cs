using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>One task on each node that fits; everything else as for replicated services.</summary>
public sealed class GlobalServiceTests
{
    private readonly ControlScene _scene = new();
    private readonly List<NodeId> _nodes = [];
    private readonly ServiceId _agent;

    public GlobalServiceTests()
    {
        for (int i = 1; i <= 3; i++) _nodes.Add(_scene.AddNode($"w{i}"));
        _agent = Create("agent");
    }

    private ServiceRecord Service => _scene.State.GetService(_agent)!;

    [Fact]
    public void Has_one_task_on_each_node_that_is_named_after_it()
    {
        Assert.Equal(_nodes, Places());
        Assert.All(_scene.CurrentOf(_agent), task => Assert.Equal(task.NodeId, task.SlotNode));
        Assert.All(_scene.CurrentOf(_agent), task => Assert.Equal($"agent.{task.NodeId}.{task.Id}", TaskName.Of("agent", task)));
        Assert.Equal(new ServiceCounts(3, 3), ServiceCounts.Of(_scene.State, Service));
    }

    [Fact]
    public void Follows_nodes_that_join_are_drained_and_come_back()
    {
        NodeId joined = _scene.AddNode("w4");
        _scene.AgentsObey();
        Assert.Equal([.. _nodes, joined], Places());

        _scene.Drain(_nodes[0]);
        _scene.AgentsObey();
        Assert.Equal([_nodes[1], _nodes[2], joined], Places());

        SetAvailability(_nodes[0], NodeAvailability.Active);
        _scene.Do(t => NodeCommands.Remove(t, joined, force: true));
        _scene.AgentsObey();
        Assert.Equal(_nodes, Places());
    }

    [Fact]
    public void Follows_constraints_and_labels()
    {
        _scene.Update(_agent, spec => spec with { Placement = new() { Constraints = ["node.labels.disk==ssd"] } });
        _scene.AgentsObey();
        Assert.Equal(_nodes, Places());

        _scene.SetNode(_nodes[1], n => n with { Spec = n.Spec with { Labels = Labels.Empty.With("disk", "ssd") } });
        Finish();
        _scene.AgentsObey();
        Assert.Equal([_nodes[1]], Places());

        _scene.SetNode(_nodes[1], n => n with { Spec = n.Spec with { Labels = Labels.Empty } });
        _scene.AgentsObey();
        Assert.Empty(Places());
    }

    [Fact]
    public void Runs_on_where_no_node_meets_a_new_constraint()
    {
        _scene.Update(_agent, spec => spec with { Placement = new() { Constraints = ["node.labels.disk==sdd"] } });
        _scene.Advance(TimeSpan.FromMinutes(11));
        _scene.AgentsObey();
        Assert.Equal(_nodes, Places());
        Assert.Equal((UpdateState.Paused, "paused: no node meets the placement constraints"), (Service.Update!.State, Service.Update.Message));
        _scene.Rollback(_agent);
        Finish();
        Assert.Equal((UpdateState.RollbackCompleted, 3), (Service.Update!.State, _scene.TasksOf(_agent).Count));
    }

    [Fact]
    public void Keeps_the_task_of_a_node_that_is_down()
    {
        TaskRecord[] before = [.. _scene.CurrentOf(_agent)];
        _scene.SetState(_nodes[2], NodeState.Down);
        _scene.Advance(_scene.State.Cluster!.Spec.OrphanAfter + TimeSpan.FromHours(1));
        Assert.Equal(new ServiceCounts(2, 2), ServiceCounts.Of(_scene.State, Service));
        _scene.SetState(_nodes[2], NodeState.Ready);
        _scene.AgentsObey();
        Assert.Equal(before, _scene.TasksOf(_agent));
    }

    [Fact]
    public void Restarts_a_task_on_its_node_after_the_delay()
    {
        TaskRecord failed = _scene.CurrentOf(_agent)[1];
        _scene.Report(failed, TaskState.Failed);
        _scene.Settle();
        TaskRecord next = _scene.CurrentOf(_agent)[1];
        Assert.Equal((failed.SlotNode, TaskState.Ready), (next.NodeId, next.DesiredState));
        _scene.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(TaskState.Running, _scene.Task(next.Id).DesiredState);
    }

    [Fact]
    public void Gives_up_on_the_node_where_it_has_failed_as_often_as_it_may()
    {
        ServiceId limited = Create("limited", spec => spec with { Restart = new RestartPolicy { MaxAttempts = 2, Delay = TimeSpan.Zero } });
        for (int attempt = 0; attempt < 3; attempt++)
        {
            _scene.Report(_scene.CurrentOf(limited).Single(task => task.NodeId == _nodes[1]), TaskState.Failed);
            _scene.Advance(TimeSpan.FromMinutes(1));
            _scene.AgentsObey();
        }

        _scene.Advance(TimeSpan.FromDays(1));
        Assert.Equal([_nodes[0], _nodes[2]], _scene.CurrentOf(limited).Select(task => task.NodeId));
    }

    [Fact]
    public void Says_for_each_node_why_it_has_no_room()
    {
        _scene.SetNode(_nodes[0], n => n with { Description = n.Description with { Resources = new(1_000_000_000, 1L << 30) } });
        ServiceId large = Create("large", spec => spec with
        {
            Resources = new ResourceRequirements { Reservations = new(2_000_000_000, 0) },
            Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)],
        });
        Assert.Equal([_nodes[1], _nodes[2]], _scene.CurrentOf(large).Where(task => !task.NodeId.IsNone).Select(task => task.NodeId));
        TaskRecord waiting = _scene.CurrentOf(large).Single(task => task.NodeId.IsNone);
        Assert.Equal((_nodes[0], "no suitable node (insufficient resources on 1 node)"), (waiting.SlotNode, waiting.Status.Error));

        ServiceId second = Create("second", spec => spec with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] });
        Assert.Equal(
            ["", "no suitable node (host port 8080/tcp in use on 1 node)", "no suitable node (host port 8080/tcp in use on 1 node)"],
            _scene.CurrentOf(second).Select(task => task.Status.Error));
        _scene.SetNode(_nodes[0], n => n with { Description = n.Description with { Resources = new(8_000_000_000, 1L << 30) } });
        _scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal("no suitable node (host port 8080/tcp in use on 1 node)", _scene.Task(waiting.Id).Status.Error);
    }

    [Fact]
    public void Is_updated_node_by_node_and_rolled_back()
    {
        _scene.UpdateImage(_agent, "lab/web:2");
        _scene.Settle();
        Assert.Single(_scene.CurrentOf(_agent), task => task.Template == Service.Template);
        Finish();
        Assert.Equal(_nodes, Places());
        Assert.All(_scene.CurrentOf(_agent), task => Assert.Equal(Service.Template, task.Template));

        _scene.Rollback(_agent);
        Finish();
        Assert.Equal((UpdateState.RollbackCompleted, "lab/web:1"), (Service.Update!.State, Service.Spec.Container.Image));
        Assert.All(_scene.CurrentOf(_agent), task => Assert.Equal(Service.Template, task.Template));
    }

    [Theory]
    [InlineData(UpdateOrder.StopFirst)]
    [InlineData(UpdateOrder.StartFirst)]
    public void An_update_does_not_wait_for_nodes_that_are_away_and_goes_on_when_they_are_back(UpdateOrder order)
    {
        _scene.SetState(_nodes[0], NodeState.Down);
        SetAvailability(_nodes[1], NodeAvailability.Pause);
        TaskRecord[] kept = [.. _scene.CurrentOf(_agent).Take(2)];
        _scene.Update(_agent, s => s with { ForceUpdate = 1, Update = s.Update with { Order = order } });
        Finish();
        Assert.Equal(UpdateState.Completed, Service.Update!.State);
        Assert.Equal(kept, _scene.CurrentOf(_agent).Take(2));

        _scene.SetState(_nodes[0], NodeState.Ready);
        SetAvailability(_nodes[1], NodeAvailability.Active);
        _scene.Settle();
        Assert.Equal(UpdateState.Updating, Service.Update!.State);
        Finish();
        Assert.Equal(_nodes, Places());
        Assert.All(_scene.CurrentOf(_agent), task => Assert.Equal(Service.Template, task.Template));
    }

    /// <summary>Else a node in wrong hands could undo what all others have got, by coming late.</summary>
    [Fact]
    public void What_fails_on_a_node_that_comes_back_takes_nothing_from_the_others()
    {
        _scene.SetState(_nodes[0], NodeState.Down);
        _scene.Update(_agent, s => s with { ForceUpdate = 1, Update = s.Update with { FailureAction = UpdateFailureAction.Rollback } });
        Finish();
        TemplateId updated = Service.Template;
        _scene.SetState(_nodes[0], NodeState.Ready);
        _scene.Settle();
        TaskRecord late = _scene.CurrentOf(_agent).Single(task => task.SlotNode == _nodes[0] && task.Template == updated);
        _scene.Report(late, TaskState.Rejected, "no space left on device");
        _scene.Settle();
        Assert.Equal(1, Service.Update!.Failures);
        Finish();
        Assert.Equal((UpdateState.Paused, updated), (Service.Update!.State, Service.Template));
        Assert.Equal(_nodes, Places());
    }

    [Fact]
    public void Waits_for_the_old_task_where_a_node_is_wanted_again()
    {
        _scene.Drain(_nodes[0]);
        _scene.Settle();
        SetAvailability(_nodes[0], NodeAvailability.Active);
        _scene.Settle();
        Assert.Single(_scene.TasksOf(_agent), task => task.SlotNode == _nodes[0]);
        _scene.AgentsObey();
        Assert.Equal(_nodes, Places());
    }

    [Fact]
    public void Leaves_nothing_when_it_is_removed()
    {
        _scene.Do(t => ServiceCommands.Remove(t, _agent));
        _scene.AgentsObey();
        Assert.Equal((0, 0), (_scene.State.ServiceCount, _scene.State.TaskCount));
    }

    private ServiceId Create(string name, Func<ServiceSpec, ServiceSpec>? change = null)
    {
        ServiceId id = _scene.AddService(name, 1, spec => (change is null ? spec : change(spec)) with { Mode = ServiceMode.Global });
        _scene.AgentsObey();
        return id;
    }

    private IEnumerable<NodeId> Places() =>
        _scene.CurrentOf(_agent).Where(task => task.Status.State == TaskState.Running).Select(task => task.NodeId).Order();

    private void SetAvailability(NodeId id, NodeAvailability availability) =>
        _scene.SetNode(id, n => n with { Spec = n.Spec with { Availability = availability } });

    private void Finish()
    {
        for (int i = 0; i < 100 && Service.Update!.IsGoingOn; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
