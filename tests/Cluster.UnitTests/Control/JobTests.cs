using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Services whose tasks are to end: each slot until it has succeeded once, and all again with each run.</summary>
public sealed class JobTests
{
    private readonly ControlScene _scene = new();
    private readonly List<NodeId> _nodes = [];

    public JobTests()
    {
        for (int i = 1; i <= 3; i++) _nodes.Add(_scene.AddNode($"w{i}"));
    }

    [Fact]
    public void Runs_each_task_once_and_no_more_at_a_time_than_it_may()
    {
        ServiceId job = Create(5, spec => spec with { MaxConcurrent = 2 });
        List<int> slots = [];
        for (int done = 0; done < 5; done++)
        {
            _scene.AgentsObey();
            IReadOnlyList<TaskRecord> running = _scene.CurrentOf(job);
            Assert.Equal(Math.Min(2, 5 - done), running.Count);
            Assert.Equal(new ServiceCounts(2, running.Count, done), Counts(job));
            slots.Add(running[0].Slot);
            _scene.Report(running[0], TaskState.Complete);
        }

        _scene.Advance(TimeSpan.FromDays(1));
        Assert.Equal([1, 2, 3, 4, 5], slots);
        Assert.Empty(_scene.CurrentOf(job));
        Assert.Equal(new ServiceCounts(2, 0, 5), Counts(job));
    }

    [Fact]
    public void Tries_again_what_has_failed_whatever_the_condition_says_of_what_succeeds()
    {
        ServiceId job = Create(1, spec => spec with { Restart = new RestartPolicy { Condition = RestartCondition.Any, MaxAttempts = 1 } });
        _scene.AgentsObey();
        TaskRecord first = _scene.CurrentOf(job).Single();
        _scene.Report(first, TaskState.Failed);
        _scene.Advance(RestartPolicy.DefaultDelay);
        _scene.AgentsObey();
        TaskRecord second = _scene.CurrentOf(job).Single();
        Assert.NotEqual(first.Id, second.Id);

        _scene.Report(second, TaskState.Failed);
        _scene.Advance(TimeSpan.FromDays(1));
        Assert.Empty(_scene.CurrentOf(job));
        Assert.Equal(new ServiceCounts(1, 0), Counts(job));
    }

    [Fact]
    public void Runs_again_when_it_is_changed_or_asked_to_and_first_stops_what_still_runs()
    {
        ServiceId job = Create(3, spec => spec with { MaxConcurrent = 2 });
        _scene.AgentsObey();
        _scene.Report(_scene.CurrentOf(job)[0], TaskState.Complete);
        _scene.AgentsObey();
        TaskRecord[] old = [.. _scene.CurrentOf(job)];
        Assert.Equal([2, 3], old.Select(task => task.Slot));

        _scene.UpdateImage(job, "lab/web:2");
        _scene.Settle();
        Assert.All(old, task => Assert.Equal(TaskState.Shutdown, _scene.Task(task.Id).DesiredState));
        Assert.All(_scene.CurrentOf(job), task => Assert.Equal(TaskState.Ready, task.DesiredState));
        _scene.AgentsObey();
        Assert.Equal(2, _scene.CurrentOf(job).Count);
        Finish(job);
        Assert.Equal(3, Counts(job).Completed);

        _scene.Update(job, spec => spec with { ForceUpdate = spec.ForceUpdate + 1 });
        Assert.Equal(0, Counts(job).Completed);
        Finish(job);
        Assert.Equal(3, Counts(job).Completed);
    }

    [Fact]
    public void Does_not_run_again_for_a_change_that_tasks_do_not_see()
    {
        ServiceId job = Create(2);
        Finish(job);
        _scene.Update(job, spec => spec with { Labels = Labels.Empty.With("team", "data") });
        _scene.AgentsObey();
        Assert.Empty(_scene.CurrentOf(job));

        _scene.Scale(job, 3);
        _scene.AgentsObey();
        Assert.Equal([3], _scene.CurrentOf(job).Select(task => task.Slot));
    }

    [Fact]
    public void Stops_with_a_lower_limit_what_is_too_much_before_it_begins_anew()
    {
        ServiceId job = Create(4);
        _scene.AgentsObey();
        _scene.Update(job, spec => spec with { MaxConcurrent = 1, ForceUpdate = 1 });
        _scene.AgentsObey();
        Assert.Single(_scene.CurrentOf(job));
        Finish(job);
        Assert.Equal(4, Counts(job).Completed);
    }

    [Fact]
    public void Of_all_nodes_runs_once_on_each_and_on_those_that_join()
    {
        ServiceId job = Create(1, spec => spec with { Mode = ServiceMode.GlobalJob });
        _scene.AgentsObey();
        Assert.Equal(_nodes, _scene.CurrentOf(job).Select(task => task.NodeId).Order());
        Finish(job);
        Assert.Equal(new ServiceCounts(3, 0, 3), Counts(job));

        _scene.Drain(_nodes[0]);
        _scene.AgentsObey();
        _scene.SetNode(_nodes[0], node => node with { Spec = node.Spec with { Availability = NodeAvailability.Active } });
        _scene.AgentsObey();
        Assert.Empty(_scene.CurrentOf(job));

        NodeId joined = _scene.AddNode("w4");
        _scene.AgentsObey();
        Assert.Equal([joined], _scene.CurrentOf(job).Select(task => task.NodeId));
        _scene.Update(job, spec => spec with { ForceUpdate = 1 });
        _scene.AgentsObey();
        Assert.Equal([.. _nodes, joined], _scene.CurrentOf(job).Select(task => task.NodeId).Order());
    }

    /// <summary>Swarm notes these attempts by node and looks them up without it, so it never gives up.</summary>
    [Fact]
    public void Of_all_nodes_gives_up_where_it_has_failed_as_often_as_it_may()
    {
        ServiceId job = Create(1, spec => spec with { Mode = ServiceMode.GlobalJob, Restart = new RestartPolicy { MaxAttempts = 2 } });
        for (int attempt = 0; attempt < 3; attempt++)
        {
            _scene.AgentsObey();
            _scene.Report(_scene.CurrentOf(job).Single(task => task.NodeId == _nodes[1]), TaskState.Failed);
            _scene.Advance(RestartPolicy.DefaultDelay);
        }

        _scene.Advance(TimeSpan.FromDays(1));
        _scene.AgentsObey();
        Assert.Equal([_nodes[0], _nodes[2]], _scene.CurrentOf(job).Select(task => task.NodeId).Order());
    }

    /// <summary>In Swarm they stay until the job runs again.</summary>
    [Fact]
    public void Keeps_few_of_the_tasks_that_have_failed()
    {
        ServiceId job = Create(1);
        for (int attempt = 0; attempt < 20; attempt++)
        {
            _scene.AgentsObey();
            _scene.Report(_scene.CurrentOf(job).Single(), TaskState.Failed);
            _scene.Advance(RestartPolicy.DefaultDelay);
        }

        Assert.InRange(_scene.TasksOf(job).Count, 2, 6);
    }

    [Fact]
    public void Moves_from_a_node_that_is_lost_unless_it_had_succeeded()
    {
        ServiceId job = Create(3);
        _scene.AgentsObey();
        IReadOnlyList<TaskRecord> tasks = _scene.CurrentOf(job);
        _scene.Report(tasks[0], TaskState.Complete);
        foreach (TaskRecord task in tasks.Take(2)) _scene.SetState(task.NodeId, NodeState.Down);
        _scene.AgentsObey();
        Assert.Equal([2, 3], _scene.CurrentOf(job).Select(task => task.Slot));
        Assert.All(_scene.CurrentOf(job), task => Assert.Equal(tasks[2].NodeId, task.NodeId));
    }

    [Fact]
    public void Does_not_wait_for_what_is_lost_with_its_node()
    {
        ServiceId job = Create(3, spec => spec with { MaxConcurrent = 1 });
        _scene.AgentsObey();
        _scene.SetState(_scene.CurrentOf(job)[0].NodeId, NodeState.Down);
        Finish(job);
        Assert.Equal(3, Counts(job).Completed);
    }

    /// <summary>Each new leader goes by the rows alone, also by those that the one before had not finished.</summary>
    [Theory]
    [InlineData(ServiceMode.ReplicatedJob)]
    [InlineData(ServiceMode.GlobalJob)]
    public void Runs_each_task_once_though_the_leader_changes_all_the_time(ServiceMode mode)
    {
        ServiceId job = Create(mode == ServiceMode.GlobalJob ? 1 : 3, spec => spec with { Mode = mode });
        HashSet<TaskId> ran = [];
        for (int i = 0; i < 20; i++)
        {
            _scene.Loops.Rebuild(_scene.State);
            _scene.Pass();
            _scene.Loops.Rebuild(_scene.State);
            _scene.AgentsObey();
            ran.UnionWith(_scene.TasksOf(job).Select(task => task.Id));
            if (i % 5 == 4 && _scene.CurrentOf(job) is [var next, ..]) _scene.Report(next, TaskState.Complete);
        }

        Assert.Equal(3, ran.Count);
        Assert.Equal(3, Counts(job).Completed);
    }

    [Fact]
    public void Cannot_go_back()
    {
        ServiceId job = Create(1);
        _scene.UpdateImage(job, "lab/web:2");
        ulong version = _scene.State.GetService(job)!.Meta.Version;
        Assert.Contains("is a job", _scene.Refuses(t => ServiceCommands.Rollback(t, job, version)).Message, StringComparison.Ordinal);
    }

    private ServiceId Create(int replicas, Func<ServiceSpec, ServiceSpec>? change = null)
    {
        ServiceId id = _scene.AddService(
            "job", replicas, spec => (change ?? (same => same))(spec with { Mode = ServiceMode.ReplicatedJob }));
        _scene.Settle();
        return id;
    }

    private ServiceCounts Counts(ServiceId job) => ServiceCounts.Of(_scene.State, _scene.State.GetService(job)!);

    /// <summary>All tasks succeed, as they come.</summary>
    private void Finish(ServiceId job)
    {
        _scene.AgentsObey();
        while (_scene.CurrentOf(job) is { Count: > 0 } running)
        {
            foreach (TaskRecord task in running) _scene.Report(task, TaskState.Complete);
            _scene.AgentsObey();
        }
    }
}
