using Cluster.Agent.Runtime;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Agent;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Agent;

/// <summary>What a node does with a container that exits while it cannot reach a leader.</summary>
public sealed class LocalRestartTests
{
    private static readonly TaskId Id = AssignmentBuilder.Id(1);
    private readonly AgentScenario _scenario = AgentScenario.Connected();

    private int Starts => _scenario.Machine.Starts[Id];

    private TaskStatus Local => _scenario.Agent.Core.StatusOf(Id)!;

    [Fact]
    public void Leaves_the_restart_to_a_leader_that_responds()
    {
        Assign(new() { Delay = TimeSpan.Zero });
        Exit(137, thenSeconds: 0.1);
        Assert.Equal((TaskState.Failed, 137), (_scenario.Status(1).State, _scenario.Status(1).ExitCode));
        _scenario.Run(60);
        Assert.Equal(1, Starts);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Restarts_after_the_delay_and_reports_it_later(bool hasSession)
    {
        Assign(new(), new AssignmentBuilder(1).On(_scenario.AnyNetwork()));
        _scenario.Manager.HasLeader = false;
        if (!hasSession)
        {
            _scenario.Manager.Cut();
        }

        Exit(1, thenSeconds: 4.9);
        Assert.Equal(1, Starts);
        for (int i = 0; i < 3000 && Starts == 1; i++)
        {
            Assert.False(Local.IsReady);
            Assert.Contains(Id, _scenario.Machine.Networks);
            _scenario.Run(0.001);
        }

        _scenario.Run(1);
        Reconnect();
        TaskStatus reported = _scenario.Status(1);
        Assert.True(reported.IsReady);
        Assert.Equal((1, "task: non-zero exit (1)"), (reported.LocalRestarts!.Count, reported.LocalRestarts.Reason));
        Assert.Equal(_scenario.Machine.Containers[Id].Pid, reported.Pid);
    }

    [Fact]
    public void Ends_the_task_when_a_leader_returns_during_the_delay()
    {
        Assign(new() { Delay = TimeSpan.FromMinutes(1) });
        _scenario.Manager.Cut();
        Exit(3, thenSeconds: 30);
        Reconnect();
        _scenario.Run(60);
        Assert.Equal((1, TaskState.Failed, 3), (Starts, _scenario.Status(1).State, _scenario.Status(1).ExitCode));
    }

    [Theory]
    [InlineData(RestartCondition.Any, 0, 2)]
    [InlineData(RestartCondition.OnFailure, 0, 1)]
    [InlineData(RestartCondition.OnFailure, 1, 2)]
    [InlineData(RestartCondition.None, 1, 1)]
    public void Follows_the_condition(RestartCondition condition, int exitCode, int starts)
    {
        Assign(new() { Condition = condition });
        _scenario.Manager.Cut();
        Exit(exitCode, thenSeconds: 60);
        Assert.Equal(starts, Starts);
    }

    [Theory]
    [InlineData(0, 0, 4)]
    [InlineData(0, 2, 2)]
    [InlineData(30, 2, 6)]
    public void Counts_attempts_across_restarts_of_the_agent(int windowSeconds, int used, int starts)
    {
        Assign(new() { MaxAttempts = 3, Window = TimeSpan.FromSeconds(windowSeconds) }, usedAttempts: used);
        for (int i = 0; i < 5; i++)
        {
            _scenario.KillAgent();
            _scenario.Agent.Start();
            Exit(1, thenSeconds: 60);
        }

        Assert.Equal(starts, Starts);
    }

    [Fact]
    public void Doubles_the_delay_after_a_quick_failure()
    {
        Assign(new());
        _scenario.Manager.Cut();
        foreach (int delay in new[] { 5, 10, 20 })
        {
            Exit(1, thenSeconds: delay - 0.1);
            Assert.False(Local.IsReady);
            _scenario.Run(3);
            Assert.True(Local.IsReady);
        }
    }

    [Fact]
    public void Restarts_an_unhealthy_container_which_is_ready_only_after_a_check()
    {
        HealthCheck check = new()
        {
            Test = ["CMD", "answer", "0"],
            Interval = TimeSpan.FromSeconds(5),
            Retries = 2,
        };
        _scenario.Manager.FeatureLevel = Cluster.Model.FeatureLevels.Fourth;
        Reconnect();
        Assign(new(), new AssignmentBuilder(1).With(spec => spec with { HealthCheck = check }));
        _scenario.Manager.Cut();
        HealthResult sick = new(1, "hangs");
        _scenario.Machine.Containers[Id].Condition = sick;
        for (int i = 0; i < 900 && Starts == 1; i++)
        {
            _scenario.Run(0.1);
        }

        _scenario.Machine.Containers[Id].Condition = sick;
        _scenario.Run(4);
        Assert.Equal(TaskCause.Restarting, Local.Cause);
        _scenario.Run(60);
        Assert.Equal((3, true, "unhealthy: hangs"), (Starts, Local.IsReady, Local.LocalRestarts!.Reason));
    }

    [Theory]
    [InlineData(0, false, TaskState.Running)]
    [InlineData(0, true, TaskState.Failed)]
    [InlineData(1, false, TaskState.Failed)]
    public void After_a_reboot_restarts_only_global_tasks_without_secrets(int slot, bool hasSecret, TaskState state)
    {
        AssignmentBuilder task = new AssignmentBuilder(1).Slot(slot);
        Assign(new(), hasSecret ? task.With(spec => spec with { Secrets = [_scenario.AnyFile()] }) : task);
        _scenario.KillAgent();
        _scenario.Machine.Restart();
        _scenario.Agent.Start();
        _scenario.Run(40);
        Assert.Equal((state, state == TaskState.Running ? 2 : 1), (Local.State, Starts));
    }

    private void Assign(RestartPolicy policy, AssignmentBuilder? task = null, int usedAttempts = 0)
    {
        TaskAssignment assignment = (task ?? new(1)).Build();
        _scenario.AssignAndRun(assignment with { Restart = policy, UsedAttempts = usedAttempts });
    }

    private void Exit(int code, double thenSeconds)
    {
        _scenario.Exit(1, code);
        _scenario.Run(thenSeconds);
    }

    private void Reconnect()
    {
        _scenario.Manager.Cut();
        _scenario.Run(0.1);
        _scenario.Manager.HasLeader = true;
        _scenario.Manager.Connect();
        _scenario.Run(1);
    }
}
