using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Priorities and pressure. Every node has 16 GiB.</summary>
public sealed class PreemptionTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void Gives_the_room_to_the_higher_priority_after_a_node_has_failed()
    {
        NodeId lost = _scene.AddNode("a");
        ServiceId low = Add("low", 1, gibibytes: 8, priority: -1);
        ServiceId high = Add("high", 1, gibibytes: 8, priority: 1);
        _scene.AddNode("b", new(8_000_000_000, 10L << 30));
        _scene.SetState(lost, NodeState.Down);
        Rest();
        Assert.Equal((0, 1), (CountRunning(low), CountRunning(high)));
        Assert.DoesNotContain(_scene.State.Tasks, static task => task.WasPreempted);
    }

    [Fact]
    public void Stops_the_fewest_tasks_of_the_lowest_priority_and_returns_them_when_there_is_room()
    {
        _scene.AddNode();
        ServiceId middle = Add("middle", 2, gibibytes: 2, priority: 0);
        ServiceId low = Add("low", 6, gibibytes: 2, priority: -5);
        ServiceId free = Add("free", 1, gibibytes: 0, priority: -9);
        ServiceId high = Add("high", 1, gibibytes: 5, priority: 5);

        Assert.Equal([2, 3, 1, 1], ((ServiceId[])[middle, low, free, high]).Select(CountRunning));
        Assert.Equal(3, _scene.State.Tasks.Count(static task => task.WasPreempted));
        ControlInvariants.Check(_scene.State);

        _scene.Scale(high, 0);
        Rest();
        Assert.Equal(6, CountRunning(low));
    }

    [Fact]
    public void Keeps_the_room_from_replacements_while_the_victims_stop_one_by_one()
    {
        _scene.AddNode();
        ServiceId low = Add("low", 4, gibibytes: 4, priority: 0);
        ServiceId high = _scene.AddService("high", 1, Reserving(12, priority: 1));
        _scene.Settle();
        foreach (TaskRecord victim in _scene.TasksOf(low).Where(static task => task.WasPreempted))
        {
            _scene.Report(victim, TaskState.Shutdown);
            _scene.Loops.Rebuild(_scene.State);
            _scene.Settle();
        }

        Assert.False(_scene.CurrentOf(high).Single().NodeId.IsNone);
        Assert.Equal(3, _scene.TasksOf(low).Count(static task => task.WasPreempted));
    }

    [Theory]
    [InlineData(0, 8)] // an equal priority
    [InlineData(5, 17)] // no victims would be enough
    public void Stops_nothing_without_the_right_or_without_effect(int priority, int gibibytes)
    {
        _scene.AddNode();
        ServiceId first = Add("first", 2, gibibytes: 8, priority: 0);
        Add("unrelated", 1, gibibytes: 0, priority: -1);
        ServiceId second = Add("second", 1, gibibytes, priority);
        Assert.Equal((2, 0), (CountRunning(first), CountRunning(second)));
        Assert.Equal(2, _scene.TasksOf(first).Count);
    }

    [Fact]
    public void Obeys_the_limit_on_unavailable_members()
    {
        foreach (string name in (string[])["a", "b", "c"])
        {
            _scene.AddNode(name);
        }

        MemberPolicy members = new() { Group = "db" };
        ServiceId db = _scene.AddService("db", 3, spec => Reserving(10, priority: 0)(spec) with { Members = members });
        Rest();
        ServiceId high = Add("high", 3, gibibytes: 10, priority: 1);
        Assert.Equal((2, 1), (CountRunning(db), CountRunning(high)));

        // A member that crashes keeps its place, because one is unavailable already.
        _scene.Report(_scene.CurrentOf(db).First(static task => !task.NodeId.IsNone), TaskState.Failed);
        Rest();
        Assert.Equal((2, 1), (CountRunning(db), CountRunning(high)));

        _scene.Update(db, spec => spec with { Members = members with { MaxUnavailable = 2 } });
        Rest();
        Assert.Equal((1, 2), (CountRunning(db), CountRunning(high)));
    }

    [Fact]
    public void Does_not_preempt_for_an_update_that_fits_in_its_own_place()
    {
        _scene.AddNode();
        ServiceId low = Add("low", 1, gibibytes: 8, priority: 0);
        ServiceId high = Add("high", 1, gibibytes: 8, priority: 1);
        _scene.UpdateImage(high, "lab/web:2");
        Rest();
        Assert.Equal(UpdateState.Completed, _scene.State.GetService(high)!.Update!.State);
        Assert.Single(_scene.TasksOf(low));
    }

    [Fact]
    public void Preempts_for_an_update_that_needs_more()
    {
        _scene.AddNode();
        ServiceId low = Add("low", 2, gibibytes: 4, priority: 0);
        ServiceId high = Add("high", 1, gibibytes: 8, priority: 1);
        _scene.Update(high, Reserving(12, priority: 1));
        Rest();
        Assert.Equal(UpdateState.Completed, _scene.State.GetService(high)!.Update!.State);
        Assert.Equal((1, 1), (CountRunning(low), CountRunning(high)));
    }

    [Fact]
    public void Spares_jobs_and_tasks_that_would_not_return()
    {
        _scene.AddNode();
        RestartPolicy never = new() { Condition = RestartCondition.None };
        _scene.AddService("once", 1, spec => Reserving(8, priority: 0)(spec) with { Restart = never });
        _scene.AddService("job", 1, spec =>
            Reserving(8, priority: 0)(spec) with
            {
                Mode = ServiceMode.ReplicatedJob,
                Restart = never,
            }
        );
        Rest();
        Assert.Equal(0, CountRunning(Add("high", 1, gibibytes: 8, priority: 1)));
    }

    [Fact]
    public void Changes_a_priority_without_replacing_the_tasks()
    {
        _scene.AddNode();
        ServiceId first = Add("first", 1, gibibytes: 10, priority: 0);
        ServiceId second = Add("second", 1, gibibytes: 10, priority: 0);
        TaskId waiting = _scene.CurrentOf(second).Single().Id;
        _scene.Update(first, Reserving(10, priority: -1));
        Rest();
        Assert.Equal((0, TaskState.Running), (CountRunning(first), _scene.Task(waiting).Status.State));
    }

    [Fact]
    public void Refuses_a_priority_out_of_range_or_before_the_upgrade()
    {
        ServiceSpec spec = new()
        {
            Name = "web",
            Container = new() { Image = "lab/web:1" },
        };
        Assert.Equal(
            "priority 1001 is not allowed: -1000 to 1000",
            _scene.Refuses(t => ServiceCommands.Create(t, Reserving(0, 1001)(spec), _scene.Ids)).Message
        );
        ControlScene old = new(featureLevel: FeatureLevels.Third);
        ClusterError early = old.Refuses(t => ServiceCommands.Create(t, Reserving(0, 1)(spec), old.Ids));
        Assert.StartsWith("a service cannot have a priority until", early.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Uses_a_node_under_pressure_only_if_no_other_has_room()
    {
        NodeId strained = _scene.AddNode("a");
        NodeId calm = _scene.AddNode("b");
        NodePressure pressure = new(PressureKind.Memory, "a task of service leak was evicted");
        _scene.SetNode(strained, node => node with { Description = node.Description with { Pressure = [pressure] } });
        ServiceId web = Add("web", 2, gibibytes: 8, priority: 0);
        Assert.All(_scene.CurrentOf(web), task => Assert.Equal(calm, task.NodeId));
        Assert.Equal(strained, _scene.CurrentOf(Add("more", 1, gibibytes: 8, priority: 0)).Single().NodeId);
    }

    private static Func<ServiceSpec, ServiceSpec> Reserving(long gibibytes, int priority) =>
        spec =>
            spec with
            {
                Resources = new() { Reservations = new(0, gibibytes << 30) },
                Placement = new() { Priority = priority },
            };

    private ServiceId Add(string name, int replicas, int gibibytes, int priority)
    {
        ServiceId service = _scene.AddService(name, replicas, Reserving(gibibytes, priority));
        Rest();
        return service;
    }

    private int CountRunning(ServiceId service) =>
        _scene.CurrentOf(service).Count(static task => task.Status.State == TaskState.Running);

    private void Rest()
    {
        for (int step = 0; step < 5; step++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(11));
        }
    }
}
