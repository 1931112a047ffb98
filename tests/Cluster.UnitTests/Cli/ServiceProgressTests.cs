using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Cli.Stacks;
using Cluster.Client.CommandLine;
using Cluster.Client.Services;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Cli;

public sealed class ServiceProgressTests
{
    private static readonly NodeRecord[] Nodes = [Records.Node(Records.M1, "m1").ToModel(), Records.Node(Records.W1, "w1").ToModel()];

    [Fact]
    public void Converges_when_every_slot_runs_the_current_template()
    {
        Assert.True(Progress(2, Task(1, 1, TaskState.Running), Task(2, 2, TaskState.Running)).IsConverged());
        Assert.False(Progress(2, Task(1, 1, TaskState.Running)).IsConverged());
        Assert.False(Progress(2, Task(1, 1, TaskState.Running), Task(2, 2, TaskState.Preparing)).IsConverged());
        Assert.False(Progress(1, Task(1, 1, TaskState.Running) with { Template = new Cluster.Model.Ids.TemplateId(9) }).IsConverged());
        Assert.True(Progress(0).IsConverged());
    }

    [Fact]
    public void Counts_only_the_newest_task_of_a_slot()
    {
        Assert.True(Progress(1, Task(1, 1, TaskState.Failed, TaskState.Shutdown), Task(2, 1, TaskState.Running)).IsConverged());
        Assert.False(Progress(1, Task(1, 1, TaskState.Running), Task(2, 1, TaskState.Ready, TaskState.Ready)).IsConverged());
    }

    [Fact]
    public void Is_not_there_while_what_is_not_wanted_still_runs()
    {
        Assert.False(Progress(1, Task(1, 1, TaskState.Running), Task(2, 2, TaskState.Running, TaskState.Remove)).IsConverged());
        Assert.False(Progress(1, Task(1, 1, TaskState.Running), Task(2, 2, TaskState.Running)).IsConverged());
        Assert.True(Progress(1, Task(1, 1, TaskState.Running), Task(2, 2, TaskState.Shutdown, TaskState.Shutdown)).IsConverged());
    }

    [Fact]
    public void Does_not_wait_for_what_is_on_a_node_that_is_down()
    {
        TaskRecord[] tasks =
            [Task(1, 1, TaskState.Running, TaskState.Shutdown), Task(2, 1, TaskState.Running) with { NodeId = NodeId.Parse(Records.M1) }];
        Assert.False(Progress(1, tasks).IsConverged());
        NodeRecord node = Records.Node(Records.W1, "w1").ToModel();
        NodeRecord down = node with { Status = node.Status with { State = Cluster.Model.States.NodeState.Down } };
        ServiceProgress progress = new(Records.Web(1).ToModel(), tasks, [down, Nodes[0]]);
        Assert.True(progress.IsConverged());

        // Nor is what it said last that it runs worth anything.
        Assert.False(new ServiceProgress(Records.Web(1).ToModel(), [Task(1, 1, TaskState.Running)], [down, Nodes[0]]).IsConverged());
        progress.Apply(new() { Node = node.ToProto() });
        Assert.False(progress.IsConverged());
        progress.Apply(new() { Node = node.ToProto(), Deleted = true });
        Assert.True(progress.IsConverged());
    }

    [Fact]
    public void Takes_an_ended_task_as_done_where_the_policy_does()
    {
        Service once = Records.Web(1);
        once.Spec.Restart = new RestartPolicy { Condition = RestartCondition.None };
        TaskRecord ended = Task(1, 1, TaskState.Complete, TaskState.Shutdown);
        Assert.True(new ServiceProgress(once.ToModel(), [ended], Nodes).IsConverged());
        Assert.False(Progress(1, ended).IsConverged());
    }

    [Fact]
    public void Gives_up_when_nothing_follows_a_task_that_failed()
    {
        TaskRecord failed = Task(1, 1, TaskState.Failed, TaskState.Shutdown);
        Assert.Same(failed, Progress(1, failed).GivenUp());
        Assert.Null(Progress(1, Task(1, 1, TaskState.Failed)).GivenUp());
        Assert.Null(Progress(1, failed, Task(2, 1, TaskState.Ready, TaskState.Ready)).GivenUp());

        // With the policy 'any', also one that succeeded is missed.
        TaskRecord complete = Task(1, 1, TaskState.Complete, TaskState.Shutdown);
        Assert.Same(complete, Progress(1, complete).GivenUp());
        Service once = Records.Web(1);
        once.Spec.Restart = new RestartPolicy { Condition = RestartCondition.None };
        Assert.Null(new ServiceProgress(once.ToModel(), [complete], Nodes).GivenUp());
        once.Update = new Cluster.Api.V1.UpdateStatus { State = UpdateState.Updating };
        Assert.Null(new ServiceProgress(once.ToModel(), [failed], Nodes).GivenUp());
    }

    [Fact]
    public void Ignores_changes_that_are_older_than_the_list()
    {
        TaskRecord running = Task(5, 1, TaskState.Running);
        ServiceProgress progress = Progress(1, running);
        progress.Apply(new() { Task = (running with { Meta = running.Meta with { Version = 3 }, Status = new() }).ToProto() });
        Assert.True(progress.IsConverged());
        progress.Apply(new() { Task = (running with { Meta = running.Meta with { Version = 6 }, Status = new() }).ToProto() });
        Assert.False(progress.IsConverged());
        progress.Apply(new() { Task = running.ToProto(), Deleted = true });
        Assert.Empty(progress.Slots());
    }

    /// <summary>As after a rollback of an update that starts the new task first.</summary>
    [Fact]
    public void A_task_that_was_given_up_for_the_one_before_does_not_count()
    {
        ServiceProgress progress = Progress(1, Task(1, 1, TaskState.Running), Task(2, 1, TaskState.Rejected, TaskState.Shutdown));
        Assert.Null(progress.GivenUp());
        Assert.True(progress.IsConverged());
    }

    [Fact]
    public void Redraws_on_a_terminal()
    {
        StringWriter screen = new();
        ProgressDisplay display = new(Terminal(screen, 80), isQuiet: false);
        display.Show(Progress(1, Task(1, 1, TaskState.Starting)));
        display.Show(Progress(1, Task(1, 1, TaskState.Running)));
        Assert.Contains("1/1: starting  [=================>   ]", screen.ToString(), StringComparison.Ordinal);
        Assert.Contains(
            "\e[2A\e[2Koverall progress: 1 out of 1 tasks\n\e[2K1/1: running   [====================>]", screen.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Keeps_lines_within_the_terminal()
    {
        StringWriter screen = new();
        TaskRecord broken = Records.Task(1, 1, TaskState.Pending, error: "it broke\nin a way that takes long to tell").ToModel();
        new ProgressDisplay(Terminal(screen, 40), isQuiet: false).Show(Progress(1, broken));
        new StackDisplay(Terminal(screen, 40), isQuiet: false).AddService().Show(Progress(1, broken));
        Assert.Equal(
            "\e[2Koverall progress: 0 out of 1 tasks\n\e[2K1/1: it broke in a way that takes long…\n\e[2Kweb: 0 out of 1 tasks, it broke in a w…\n",
            screen.ToString());
    }

    [Fact]
    public void Shows_no_command_to_the_terminal_that_an_error_holds()
    {
        TaskRecord broken = Records.Task(1, 1, TaskState.Pending, error: "no\e[3A").ToModel();
        foreach (bool isTerminal in new[] { true, false })
        {
            StringWriter screen = new();
            CliContext context = new() { RawOutput = TextWriter.Null, RawError = screen, IsTerminal = isTerminal };
            new ProgressDisplay(context, isQuiet: false).Show(Progress(1, broken));
            new StackDisplay(context, isQuiet: false).AddService().Show(Progress(1, broken));
            Assert.DoesNotContain("\e[3A", screen.ToString(), StringComparison.Ordinal);
            Assert.Equal(3, screen.ToString().Split(@"no\u001b[3A").Length);
        }
    }

    private static CliContext Terminal(StringWriter screen, int width) =>
        new() { RawOutput = TextWriter.Null, RawError = screen, IsTerminal = true, Width = () => width };

    private static ServiceProgress Progress(int replicas, params TaskRecord[] tasks) => new(Records.Web(replicas).ToModel(), tasks, Nodes);

    private static TaskRecord Task(int number, int slot, TaskState state, TaskState desired = TaskState.Running) =>
        Records.Task(number, slot, state, desired).ToModel();
}
