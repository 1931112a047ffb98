using Cluster.Control;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>What the leader tells the nodes about the tasks of a node that it no longer hears.</summary>
public sealed class SilentNodeTests
{
    private readonly ControlScene _scene = new();
    private readonly NodeId _node;
    private ServiceId _web;
    private TaskId _task;

    public SilentNodeTests() => _node = _scene.AddNode("w1");

    private AssignmentSet Assignments => ClusterAssignments.Of(_scene.State).Of(_node);

    private TaskAssignment Assigned => Assignments.Tasks.Single(task => task.TaskId == _task);

    private TaskRecord Current => _scene.CurrentOf(_web).Single();

    private int Running => _scene.State.HealthOf(_scene.State.GetService(_web)!).Running;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Serves_without_a_gap_and_is_taken_back(bool hasVolume)
    {
        Start(hasVolume ? WithVolume : null);
        _scene.AddNode("w2");
        _scene.SetState(_node, NodeState.Down);
        AssertEndpoint(false, EndpointAbsence.ServesIfReachable);
        _scene.Advance(TimeSpan.FromMinutes(10));
        AssertEndpoint(false, EndpointAbsence.ServesIfReachable);
        Assert.Equal(0, Running);

        _scene.Loops.Rebuild(_scene.State);
        _scene.SetState(_node, NodeState.Ready);
        AssertEndpoint(true, EndpointAbsence.None);
        Assert.Equal(TaskState.Running, Assigned.DesiredState);
        _scene.AgentsObey();
        Assert.Equal((_task, 1), (Current.Id, Running));
    }

    [Theory]
    [InlineData(NodeState.Down, EndpointAbsence.Replaced)]
    [InlineData(NodeState.Ready, EndpointAbsence.None)]
    public void Stops_only_when_its_started_replacement_is_ready(NodeState state, EndpointAbsence absence)
    {
        Start();
        _scene.AddNode("w2");
        Become(NodeState.Down);
        _scene.Report(Current, TaskState.Starting);
        Become(state);
        Assert.NotEqual(_task, Current.Id);
        Assert.Equal((TaskState.Running, state == NodeState.Ready ? 1 : 0), (Assigned.DesiredState, Running));

        _scene.Report(Current, TaskState.Running);
        _scene.Settle();
        Assert.Equal(TaskState.Shutdown, Assigned.DesiredState);
        AssertEndpoint(false, absence);
    }

    [Theory]
    [InlineData(true, EndpointAbsence.ServesIfReachable)]
    [InlineData(false, EndpointAbsence.Replaced)]
    public void Serves_beside_its_starting_replacement_only_if_its_bind_mount_is_read_only(
        bool isReadOnly,
        EndpointAbsence absence
    )
    {
        Mount mount = new()
        {
            Type = MountType.Bind,
            Source = "/srv/data",
            Target = "/data",
            ReadOnly = isReadOnly,
        };
        Start(spec => spec with { Container = spec.Container with { Mounts = [mount] } });
        _scene.AddNode("w2");
        Become(NodeState.Down);
        _scene.Report(Current, TaskState.Starting);
        _scene.Settle();
        AssertEndpoint(false, absence);
    }

    [Fact]
    public void Is_updated_after_it_was_taken_back()
    {
        Start();
        Become(NodeState.Down);
        _scene.UpdateImage(_web, "lab/web:2");
        _scene.Advance(TimeSpan.FromMinutes(1));
        Become(NodeState.Ready);
        AssertEndpoint(true, EndpointAbsence.None);
        for (int i = 0; i < 3; i++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.Equal((_scene.State.GetService(_web)!.Template, true), (Current.Template, Current.IsReady));
    }

    [Fact]
    public void Costs_no_attempt_and_no_delay_if_its_node_has_rebooted()
    {
        Start(spec => spec with { Restart = new() { MaxAttempts = 1 } });
        Become(NodeState.Down);
        Become(NodeState.Ready);
        _scene.Report(Current, TaskState.Failed);
        _scene.AgentsObey();
        Assert.True(Current.IsReady);
        Assert.Null(_scene.State.GetRestartHistory(new(_web, 1)));
    }

    [Fact]
    public void Stops_serving_when_its_node_is_drained()
    {
        Start();
        Become(NodeState.Down);
        _scene.Drain(_node);
        _scene.Settle();
        AssertEndpoint(false, EndpointAbsence.Replaced);
    }

    [Fact]
    public void Stops_serving_when_its_data_belongs_to_another_node()
    {
        Start(WithVolume);
        NodeId other = _scene.AddNode("w2");
        _scene.Drain(other);
        Become(NodeState.Down);
        _scene.Change(tx => tx.Put(tx.VolumeClaimsOfService("web").Single() with { NodeId = other }));
        _scene.Settle();
        AssertEndpoint(false, EndpointAbsence.Replaced);
    }

    [Theory]
    [InlineData(FeatureLevels.Third, ServiceMode.Replicated)]
    [InlineData(FeatureLevels.Fourth, ServiceMode.ReplicatedJob)]
    public void Jobs_and_older_clusters_are_left_to_the_leader(int level, ServiceMode mode)
    {
        _scene.RaiseTo(level);
        Start(spec => spec with { Mode = mode, Ports = [] });
        Assert.Null(Assigned.Restart);
        Become(NodeState.Down);
        Assert.Equal(TaskState.Shutdown, Assigned.DesiredState);
    }

    [Fact]
    public void Leader_and_node_share_the_attempts()
    {
        Start(spec =>
            spec with
            {
                Restart = new() { MaxAttempts = 3, Delay = TimeSpan.Zero },
            }
        );
        _scene.Report(Current, TaskState.Failed);
        _scene.AgentsObey();
        _task = Current.Id;
        Assert.Equal((3, 1), (Assigned.Restart!.MaxAttempts, Assigned.UsedAttempts));

        ReportedTaskStatus failed = new(
            _task,
            new() { State = TaskState.Failed, LocalRestarts = new(2, _scene.Now, "crash") }
        );
        _scene.Change(tx => TaskStatusUpdates.Apply(tx, _node, [failed]));
        _scene.Settle();
        Assert.Empty(_scene.CurrentOf(_web));
    }

    [Theory]
    [InlineData(3, 2, 0, 0)]
    [InlineData(10, 5, 0, 0)]
    [InlineData(5, 3, 10, 30)]
    [InlineData(100, 60, 5, 300)]
    public void Replaces_tasks_in_turns_when_most_nodes_fall_silent(
        int total,
        int silent,
        int firstDelay,
        int lastDelay
    )
    {
        NodeId[] nodes = [_node, .. Enumerable.Range(2, total - 1).Select(i => _scene.AddNode($"w{i}"))];
        _web = _scene.AddService("web", total);
        _scene.AgentsObey();
        NodeSupervisor supervisor = new((_, change) => _scene.Change(change), _ => { });
        supervisor.LeadershipChanged(leads: true, _scene.State, _scene.Now);

        // The heartbeats are spread over their period. The last of the silent nodes are sent from 5 s to 9 s.
        for (int second = 0; second < 25; second++)
        {
            IEnumerable<NodeId> heard = nodes.Where((_, i) => i % 5 == second % 5 && (second < 10 || i >= silent));
            supervisor.Take(
                [.. heard.Select(id => new SessionReport(id, 1, TimeSpan.FromSeconds(5), default, null))],
                _scene.State,
                _scene.Now
            );
            supervisor.Tick(_scene.State, _scene.Now);
            _scene.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(silent, _scene.State.Nodes.Count(node => node.Status.State == NodeState.Down));
        double[] delays = [.. _scene.CurrentOf(_web).Where(task => !task.IsReady).Select(DelayOf)];
        Assert.Equal((silent, firstDelay, lastDelay), (delays.Length, (int)delays.Min(), (int)delays.Max()));
        _scene.Advance(TimeSpan.FromSeconds(lastDelay));
        _scene.AgentsObey();
        Assert.Equal(total, Running);

        static double DelayOf(TaskRecord task) =>
            task.StartAfter.IsNone ? 0 : (task.StartAfter - ControlScene.Start).TotalSeconds - 20;
    }

    [Theory]
    [InlineData(true, 30)]
    [InlineData(false, 0)]
    public void Waits_for_a_node_that_still_answers_probes(bool answers, int delaySeconds)
    {
        Start();
        NodeId other = _scene.AddNode("w2");
        NodeSupervisor supervisor = new((_, change) => _scene.Change(change), _ => { })
        {
            ListAnsweringNodes = () => answers ? [_node] : [],
        };
        supervisor.LeadershipChanged(leads: true, _scene.State, _scene.Now);
        while (_scene.State.GetNode(_node)!.Status.State != NodeState.Down)
        {
            _scene.Advance(TimeSpan.FromSeconds(1));
            supervisor.Take([new(other, 1, TimeSpan.FromSeconds(5), default, null)], _scene.State, _scene.Now);
            supervisor.Tick(_scene.State, _scene.Now);
        }

        _scene.Settle();
        for (int second = 0; second < delaySeconds; second++)
        {
            Assert.Equal(TaskState.Ready, Current.DesiredState);
            _scene.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal((other, TaskState.Running), (Current.NodeId, Current.DesiredState));
    }

    [Fact]
    public void The_first_node_that_returns_does_not_get_the_tasks_of_those_that_follow()
    {
        NodeId[] nodes = [_node, _scene.AddNode("w2"), _scene.AddNode("w3")];
        _scene.AddNode("m1");
        _web = _scene.AddService("web", 3, static spec =>
            spec with
            {
                Placement = new() { Constraints = ["node.hostname!=m1"] },
            }
        );
        _scene.AgentsObey();
        TaskRecord[] before = [.. _scene.CurrentOf(_web)];
        Array.ForEach(nodes, node => _scene.SetState(node, NodeState.Down));
        _scene.Advance(TimeSpan.FromMinutes(1));

        foreach (NodeId node in nodes[..2])
        {
            _scene.SetState(node, NodeState.Ready);
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(7));
        }

        _scene.AgentsObey();
        IEnumerable<TaskId> kept = before.Where(task => task.NodeId != nodes[2]).Select(static task => task.Id);
        IEnumerable<TaskId> ready = _scene.CurrentOf(_web).Where(static task => task.IsReady).Select(task => task.Id);
        Assert.Equal(kept.Order(), ready.Order());

        // The third node stays down.
        _scene.Advance(TimeSpan.FromSeconds(6));
        _scene.AgentsObey();
        Assert.Equal(3, Running);
    }

    private static ServiceSpec WithVolume(ServiceSpec spec) =>
        spec with
        {
            Container = spec.Container with
            {
                Mounts =
                [
                    new()
                    {
                        Type = MountType.Volume,
                        Source = "data",
                        Target = "/data",
                    },
                ],
            },
        };

    private void Start(Func<ServiceSpec, ServiceSpec>? change = null)
    {
        change ??= static spec => spec;
        _web = _scene.AddService("web", 1, spec =>
            change(spec with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)] })
        );
        _scene.AgentsObey();
        _task = Current.Id;
    }

    private void Become(NodeState state)
    {
        _scene.SetState(_node, state);
        _scene.Settle();
    }

    private void AssertEndpoint(bool takesConnections, EndpointAbsence absence)
    {
        TaskEndpoint endpoint = Assignments
            .Items.Select(item => item.Content)
            .OfType<TaskEndpoint>()
            .Single(one => one.Id == _task);
        Assert.Equal((takesConnections, absence), (endpoint.TakesConnections, endpoint.Absence));
    }
}
