using Cluster.Control;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

public sealed class TaskReaperTests
{
    [Fact]
    public void Keeps_as_many_ended_tasks_of_a_slot_as_the_limit_says()
    {
        (ControlScene scene, ServiceId web) = WithHistory(9);
        Assert.Equal(5, scene.TasksOf(web).Count(t => t.Status.State.IsTerminal()));
        Assert.Single(scene.CurrentOf(web));
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(0, 0)]
    [InlineData(-1, 5)]
    public void Applies_a_changed_limit_to_what_is_there(int limit, int kept)
    {
        (ControlScene scene, ServiceId web) = WithHistory(9);
        scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster!.Spec with { TaskHistoryLimit = limit } }));
        scene.Settle();
        Assert.Equal(kept, scene.TasksOf(web).Count(t => t.Status.State.IsTerminal()));
    }

    [Fact]
    public void Gives_up_tasks_of_a_node_that_has_been_down_for_a_day_and_frees_their_ports()
    {
        ControlScene scene = new();
        NodeId lost = scene.AddNode();
        ServiceId web = scene.AddService("web", 1, s => s with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] });
        scene.AgentsObey();
        TaskRecord old = scene.CurrentOf(web).Single();
        scene.SetState(lost, NodeState.Down);
        scene.Advance(TimeSpan.FromHours(23));
        Assert.Equal(TaskState.Running, scene.Task(old.Id).Status.State);
        Assert.Single(scene.State.PortClaims);
        scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(TaskState.Orphaned, scene.Task(old.Id).Status.State);
        Assert.Empty(scene.State.PortClaims);
    }

    [Fact]
    public void Gives_up_all_tasks_of_a_lost_node_in_steps_and_leaves_those_that_had_ended()
    {
        ControlScene scene = new(options: new ControlLoopOptions { MaxRows = 20 });
        NodeId lost = scene.AddNode();
        ServiceId web = scene.AddService("web", 300, s => s with { Restart = new RestartPolicy { Condition = RestartCondition.None } });
        scene.AgentsObey();
        foreach (TaskRecord task in scene.CurrentOf(web).Take(100)) scene.Report(task, TaskState.Complete);
        scene.Settle();
        scene.SetState(lost, NodeState.Down);
        scene.Advance(TimeSpan.FromHours(1));
        TaskRecord[] ended = [.. scene.TasksOf(web).Where(task => task.Status.State == TaskState.Complete)];
        scene.Advance(TimeSpan.FromDays(1));
        Assert.Equal(100, ended.Length);
        Assert.Equal(ended, ended.Select(task => scene.Task(task.Id)));
        Assert.Equal(200, scene.TasksOf(web).Count(task => task.Status.State == TaskState.Orphaned));
    }

    /// <summary>The old task is kept for the node's return; the new one that an update had begun there is not.</summary>
    [Fact]
    public void Gives_up_what_a_global_service_had_on_a_lost_node_as_soon_as_it_is_not_to_return()
    {
        ControlScene scene = new();
        NodeId lost = scene.AddNode(), other = scene.AddNode();
        scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster!.Spec with { OrphanAfter = TimeSpan.FromSeconds(10) } }));
        UpdatePolicy atOnce = new() { Order = UpdateOrder.StartFirst, Parallelism = 0 };
        ServiceId agents = scene.AddService("agents", 1, s => s with { Mode = ServiceMode.Global, Update = atOnce });
        scene.AgentsObey();
        TaskRecord old = scene.CurrentOf(agents).Single(task => task.NodeId == lost);
        scene.UpdateImage(agents, "other:2");
        scene.Settle();
        TaskRecord begun = scene.TasksOf(agents).Single(task => task.NodeId == lost && task.Id != old.Id);
        scene.SetState(lost, NodeState.Down);
        scene.Advance(TimeSpan.FromSeconds(20));
        scene.AgentsObey();
        scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(UpdateState.Completed, scene.State.GetService(agents)!.Update!.State);
        Assert.Equal(TaskState.Running, scene.Task(old.Id).Status.State);
        Assert.Equal(TaskState.Orphaned, scene.Task(begun.Id).Status.State);
    }

    [Fact]
    public void Deletes_at_once_what_was_never_sent_to_a_node()
    {
        ControlScene scene = new();
        ServiceId web = scene.AddService("web", 3);
        scene.Settle();
        scene.Scale(web, 1);
        scene.Settle();
        Assert.Single(scene.TasksOf(web));
    }

    [Fact]
    public void Deletes_the_restart_counts_of_a_slot_that_is_gone()
    {
        ControlScene scene = new();
        scene.AddNode();
        ServiceId web = scene.AddService("web", 1, s => s with { Restart = new RestartPolicy { MaxAttempts = 5 } });
        scene.AgentsObey();
        scene.Report(scene.CurrentOf(web).Single(), TaskState.Failed);
        scene.AgentsObey();
        Assert.Single(scene.State.RestartHistories);
        scene.Scale(web, 0);
        scene.AgentsObey();
        Assert.Empty(scene.State.RestartHistories);
    }

    private static (ControlScene Scene, ServiceId Service) WithHistory(int restarts)
    {
        ControlScene scene = new();
        scene.AddNode();
        ServiceId web = scene.AddService("web", 1, s => s with { Restart = new RestartPolicy { Delay = TimeSpan.Zero } });
        for (int i = 0; i < restarts; i++)
        {
            scene.AgentsObey();
            scene.Advance(TimeSpan.FromSeconds(11));
            scene.Report(scene.CurrentOf(web).Single(), TaskState.Failed);
        }

        scene.AgentsObey();
        return (scene, web);
    }
}
