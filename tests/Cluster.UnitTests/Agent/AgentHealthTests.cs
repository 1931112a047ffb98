using Cluster.Agent.Runtime;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Agent;

/// <summary>When the agent checks a container's health, and what it makes of the results.</summary>
public sealed class AgentHealthTests
{
    private const int T = 1;
    private static readonly HealthResult Sick = new(1, "connection refused");

    private static readonly HealthCheck EveryTenSeconds = new() { Test = ["CMD", "answer", "0"], Interval = TimeSpan.FromSeconds(10), Retries = 3 };

    private static readonly HealthCheck NeverHealthy = EveryTenSeconds with { Test = ["CMD", "answer", "7"] };

    [Fact]
    public void A_task_is_running_after_the_first_success()
    {
        AgentScenario s = Starting(NeverHealthy);
        Assert.Equal((TaskState.Starting, "health: starting"), (s.Status(T).State, s.Status(T).Message));
        Assert.NotEqual(0, s.Status(T).Pid);
        Container(s).Condition = HealthResult.Healthy;
        s.Run(5);
        Assert.Equal((TaskState.Running, "healthy"), (s.Status(T).State, s.Status(T).Message));
        int checks = Container(s).Checks;
        s.Run(100);
        Assert.Equal(checks + 10, Container(s).Checks);
    }

    [Fact]
    public void Who_is_healthy_soon_is_running_soon()
    {
        AgentScenario s = Starting(EveryTenSeconds, seconds: 2);
        Assert.Equal((TaskState.Running, 1), (s.Status(T).State, Container(s).Checks));
    }

    /// <summary>Without a health check, what listens on its published ports is ready for who comes; what never does is not waited for.</summary>
    [Theory]
    [InlineData(3, 0, 5)]
    [InlineData(int.MaxValue, 30, 35)]
    public void A_task_is_running_when_its_ports_are_open_or_after_half_a_minute(int looks, int fewestSeconds, int mostSeconds)
    {
        AgentScenario s = AgentScenario.Connected();
        s.Manager.Assign(AssignmentBuilder.Task(T));
        while (s.ContainerState(T) is null) s.Run(0.001);
        Container(s).LooksUntilOpen = looks;
        while (s.Reported(T) != TaskState.Starting || s.Status(T).Pid == 0) s.Run(0.001);
        Assert.Equal("started, listens on no published port yet", s.Status(T).Message);
        ClusterTime begin = s.Queue.Now;
        while (s.Reported(T) == TaskState.Starting) s.Run(0.1);
        Assert.InRange((s.Queue.Now - begin).TotalSeconds, fewestSeconds, mostSeconds);
        Assert.Equal((TaskState.Running, "started", looks > 3), (s.Status(T).State, s.Status(T).Message, s.Status(T).Error.Length > 0));
        Assert.NotEqual(0, s.Status(T).Pid);
    }

    [Fact]
    public void Failures_in_a_row_end_a_task_that_ran()
    {
        AgentScenario s = Starting(EveryTenSeconds);
        s.Run(10);
        Container(s).Condition = Sick;
        s.Run(20);
        Container(s).Condition = HealthResult.Healthy;
        s.Run(10);
        Assert.Equal(TaskState.Running, s.Reported(T));
        Container(s).Condition = Sick;
        s.Run(35);
        Cluster.Model.Objects.TaskStatus status = s.Status(T);
        Assert.Equal((TaskState.Failed, "unhealthy: connection refused", 143), (status.State, status.Error, status.ExitCode!.Value));
        Assert.Null(s.ContainerState(T));
    }

    [Fact]
    public void A_task_that_never_gets_healthy_fails_and_says_why_it_does_not_run_before()
    {
        AgentScenario s = Starting(NeverHealthy);
        s.Run(20);
        Assert.Equal((TaskState.Starting, "the health check failed with exit code 7"), (s.Status(T).State, s.Status(T).Error));
        s.Run(20);
        Assert.Equal((TaskState.Failed, "unhealthy: the health check failed with exit code 7"), (s.Status(T).State, s.Status(T).Error));
    }

    [Fact]
    public void Failures_in_the_start_period_do_not_count()
    {
        AgentScenario s = Starting(
            NeverHealthy with { StartPeriod = TimeSpan.FromMinutes(2), StartInterval = TimeSpan.FromSeconds(2) });
        s.Run(110);
        Assert.Equal(TaskState.Starting, s.Reported(T));
        Assert.InRange(Container(s).Checks, 50, 60);
        Container(s).Condition = HealthResult.Healthy;
        s.Run(3);
        Assert.Equal((TaskState.Running, ""), (s.Status(T).State, s.Status(T).Error));
        Container(s).Condition = Sick; // from the first success on they count, whatever is left of the period
        s.Run(35);
        Assert.Equal(TaskState.Failed, s.Reported(T));
    }

    [Fact]
    public void A_check_that_does_not_end_has_failed()
    {
        AgentScenario s = Starting(EveryTenSeconds with { Retries = 1, Timeout = TimeSpan.FromSeconds(2) });
        Container(s).Condition = new HealthResult(null, "");
        s.Run(15);
        Assert.Equal("unhealthy: the health check timed out after 2s", s.Status(T).Error);
    }

    [Fact]
    public void Trouble_of_the_node_is_no_failure_of_the_container()
    {
        AgentScenario s = Starting(EveryTenSeconds);
        s.Run(10);
        s.Agent.Faults = new SimulatedFaults { Temporary = 1 };
        s.Run(200);
        Assert.Equal((TaskState.Running, RuntimeTaskState.Running), (s.Reported(T), s.ContainerState(T)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Checks_go_on_after_a_restart_of_the_agent(bool losesState)
    {
        AgentScenario s = Starting(NeverHealthy);
        s.RestartAgent(losesState);
        s.Run(4);
        Assert.Equal(TaskState.Starting, s.Reported(T));
        Container(s).Condition = HealthResult.Healthy;
        s.Run(10);
        Assert.Equal(TaskState.Running, s.Reported(T));
        s.RestartAgent(losesState);
        s.Run(5);
        Assert.Equal(TaskState.Running, s.Reported(T));
        Container(s).Condition = Sick;
        s.Run(40);
        Assert.Equal((TaskState.Failed, "unhealthy: connection refused"), (s.Status(T).State, s.Status(T).Error));
    }

    [Fact]
    public void A_verdict_outlives_the_agent()
    {
        AgentScenario s = Starting(NeverHealthy with { Retries = 1 });
        Container(s).Condition = Sick;
        s.Agent.Faults = new SimulatedFaults { Slow = 1 };
        while (s.Status(T).Message != "unhealthy") s.Run(1);
        Assert.Equal((TaskState.Starting, RuntimeTaskState.Running), (s.Reported(T), s.ContainerState(T)));
        s.KillAgent();
        s.Exit(T, 0);
        s.Agent.Faults = SimulatedFaults.None;
        s.RestartAgent();
        s.Run(10);
        Assert.Equal((TaskState.Failed, "unhealthy: connection refused"), (s.Status(T).State, s.Status(T).Error));
    }

    [Fact]
    public void Ends_with_its_container()
    {
        AgentScenario s = Starting(EveryTenSeconds);
        s.Exit(T, 0);
        s.Run(5);
        Assert.Equal(TaskState.Complete, s.Reported(T));
        int checks = s.Agent.Counts["Check"];
        s.Run(60);
        Assert.Equal(checks, s.Agent.Counts["Check"]);
    }

    private static AgentScenario Starting(HealthCheck check, int seconds = 8)
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(new AssignmentBuilder(T).With(c => c with { HealthCheck = check }).Build(), seconds);
        return s;
    }

    private static SimulatedContainer Container(AgentScenario s) => s.Machine.Containers[AssignmentBuilder.Id(T)];
}
