using Cluster.Control.Dispatcher;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Control;

public sealed class DispatchTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void Takes_reports_of_the_nodes_own_tasks_only_and_only_states_that_are_the_agents()
    {
        (NodeId node, TaskRecord task) = Assigned();
        NodeId other = _scene.AddNode();
        _scene.Change(t =>
        {
            Assert.Equal(1, TaskStatusUpdates.Apply(t, other, [Says(task, TaskState.Running)]).Refused);
            foreach (TaskState state
                in new[] { TaskState.New, TaskState.Pending, TaskState.Assigned, TaskState.Remove, TaskState.Orphaned, (TaskState)300 })
            {
                Assert.Equal(1, TaskStatusUpdates.Apply(t, node, [Says(task, state)]).Refused);
            }

            Assert.Equal(1, TaskStatusUpdates.Apply(t, node, [new(new TaskId(999), new TaskStatus { State = TaskState.Running })]).Ignored);
            Assert.True(t.IsEmpty);
        });
    }

    [Fact]
    public void Never_goes_backwards_and_writes_a_repeated_report_once()
    {
        (NodeId node, TaskRecord task) = Assigned();
        _scene.Change(t => Assert.Equal(1, TaskStatusUpdates.Apply(t, node, [Says(task, TaskState.Running)]).Applied));
        _scene.Change(t =>
        {
            Assert.Equal(2, TaskStatusUpdates.Apply(t, node, [Says(task, TaskState.Running), Says(task, TaskState.Preparing)]).Ignored);
            Assert.True(t.IsEmpty);
        });
        _scene.Change(t => Assert.Equal(1, TaskStatusUpdates.Apply(t, node, [Says(task, TaskState.Complete)]).Applied));
        _scene.Change(t => Assert.Equal(1, TaskStatusUpdates.Apply(t, node, [Says(task, TaskState.Failed)]).Ignored));
        Assert.Equal(TaskState.Complete, _scene.Task(task.Id).Status.State);
    }

    [Fact]
    public void Keeps_the_process_of_a_running_task_when_a_report_does_not_name_it()
    {
        (NodeId node, TaskRecord task) = Assigned();
        Report(TaskState.Running, pid: 1016);
        Report(TaskState.Running, pid: 0);
        Assert.Equal(1016, _scene.Task(task.Id).Status.Pid);
        Report(TaskState.Complete, pid: 0);
        Assert.Equal(0, _scene.Task(task.Id).Status.Pid);

        void Report(TaskState state, int pid) =>
            _scene.Change(t => TaskStatusUpdates.Apply(t, node, [new(task.Id, new TaskStatus { State = state, Pid = pid })]));
    }

    [Fact]
    public void Gives_back_ports_when_a_task_ends_and_cuts_long_texts()
    {
        (NodeId node, TaskRecord task) = Assigned();
        Assert.Single(_scene.State.PortClaims);
        _scene.Change(
            t => TaskStatusUpdates.Apply(t, node, [new(task.Id, new TaskStatus { State = TaskState.Failed, Error = new string('x', 5_000) })]));
        Assert.Empty(_scene.State.PortClaims);
        Assert.Equal(TaskStatusUpdates.MaxText, _scene.Task(task.Id).Status.Error.Length);
    }

    [Fact]
    public void Keeps_no_characters_of_a_report_that_terminals_obey()
    {
        (NodeId node, TaskRecord task) = Assigned();
        _scene.Change(t => TaskStatusUpdates.Apply(
            t, node, [new(task.Id, new TaskStatus { State = TaskState.Failed, Message = "no\r", Error = "\u001b]0;x\a\u009b2Jé\n\tat a" })]));
        Assert.Equal(("no\uFFFD", "\uFFFD]0;x\uFFFD\uFFFD2Jé\n\tat a"), (_scene.Task(task.Id).Status.Message, _scene.Task(task.Id).Status.Error));
    }

    private (NodeId Node, TaskRecord Task) Assigned()
    {
        NodeId node = _scene.AddNode();
        ServiceId web = _scene.AddService("web", 1, s => s with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] });
        _scene.Settle();
        return (node, _scene.TasksOf(web).Single());
    }

    private static ReportedTaskStatus Says(TaskRecord task, TaskState state) => new(task.Id, new TaskStatus { State = state });
}
