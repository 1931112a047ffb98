using Cluster.Agent.Runtime;
using Cluster.Model;
using Cluster.Model.Health;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Agent;
using Cluster.UnitTests.Agent;
using Xunit;

namespace Cluster.UnitTests.Readiness;

/// <summary>What an agent reports about its checks to managers of feature level 4.</summary>
public sealed class AgentReadinessTests
{
    private static readonly HealthResult Sick = new(1, "no database");
    private static readonly HealthCheck Http = new() { Test = ["HTTP", "80/up"], Interval = TimeSpan.FromSeconds(5) };

    private readonly AgentScenario _scenario = new() { Manager = { FeatureLevel = FeatureLevels.Fourth } };

    private SimulatedContainer Container => _scenario.Machine.Containers[AssignmentBuilder.Id(1)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Readiness_delays_the_start_and_comes_and_goes_without_stopping_the_task(bool hasHealthCheck)
    {
        Start(hasHealthCheck ? Http : null, readiness: Http);
        Container.Readiness = Sick;
        AssertAfter(600, TaskState.Starting, TaskCause.NotReady);
        Assert.Equal("not ready: no database", _scenario.Status(1).Error);
        _scenario.RestartAgent();
        AssertAfter(30, TaskState.Starting, TaskCause.NotReady);

        Container.Readiness = HealthResult.Healthy;
        AssertAfter(6, TaskState.Running, TaskCause.Healthy);

        Container.Readiness = Sick;
        AssertAfter(9, TaskState.Running, TaskCause.Healthy);
        AssertAfter(600, TaskState.Running, TaskCause.NotReady);

        Container.Readiness = HealthResult.Healthy;
        AssertAfter(6, TaskState.Running, TaskCause.Healthy);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_restart_of_the_agent_does_not_change_the_readiness_for_a_moment(bool isReady)
    {
        Start(health: null, readiness: Http);
        _scenario.Run(10);
        Container.Readiness = isReady ? HealthResult.Healthy : Sick;
        _scenario.Run(20);

        _scenario.RestartAgent();
        for (int step = 0; step < 200; step++)
        {
            AssertAfter(0.1, TaskState.Running, isReady ? TaskCause.Healthy : TaskCause.NotReady);
        }

        Container.Readiness = isReady ? Sick : HealthResult.Healthy;
        AssertAfter(20, TaskState.Running, isReady ? TaskCause.NotReady : TaskCause.Healthy);
    }

    [Theory]
    [InlineData(TaskCause.NotReady)]
    [InlineData(TaskCause.AwaitingRestart)]
    public void Checks_continue_after_the_agent_has_lost_its_state(TaskCause failure)
    {
        bool isReadiness = failure == TaskCause.NotReady;
        Start(isReadiness ? null : Http, isReadiness ? Http : null);
        _scenario.Run(10);
        _scenario.RestartAgent(losesState: true);
        _scenario.Run(10);

        Container.Condition = Sick;
        AssertAfter(30, TaskState.Running, failure);
    }

    [Fact]
    public void An_unhealthy_task_is_stopped_only_when_the_leader_says_so()
    {
        BecomeUnhealthy();
        AssertAfter(300, TaskState.Running, TaskCause.AwaitingRestart);
        _scenario.RestartAgent();
        AssertAfter(300, TaskState.Running, TaskCause.AwaitingRestart);

        _scenario.Manager.Assign(_scenario.Manager.Assigned.Values.Single() with { RestartsIfUnhealthy = true });
        AssertAfter(15, TaskState.Failed, TaskCause.Unhealthy);
    }

    [Fact]
    public void An_unhealthy_task_can_recover_while_it_waits()
    {
        BecomeUnhealthy();
        AssertAfter(60, TaskState.Running, TaskCause.AwaitingRestart);

        Container.Condition = HealthResult.Healthy;
        AssertAfter(6, TaskState.Running, TaskCause.Healthy);
    }

    [Fact]
    public void An_unhealthy_task_does_not_wait_for_a_leader_that_has_not_heard_of_it()
    {
        BecomeUnhealthy();
        _scenario.Manager.Cut();
        _scenario.Run(90);

        Assert.NotEqual(RuntimeTaskState.Running, _scenario.ContainerState(1));
    }

    [Fact]
    public void A_task_that_was_never_healthy_does_not_wait()
    {
        Start(Http, readiness: null);
        Container.Condition = Sick;
        AssertAfter(30, TaskState.Failed, TaskCause.Unhealthy);
    }

    /// <summary>Returns before the first check.</summary>
    private void Start(HealthCheck? health, HealthCheck? readiness)
    {
        _scenario.Agent.Start();
        _scenario.Manager.Connect();
        _scenario.Run(1);
        _scenario.Manager.Assign(
            new AssignmentBuilder(1).With(spec => spec with { HealthCheck = health, Readiness = readiness }).Build()
        );
        while (_scenario.ContainerState(1) is null)
        {
            _scenario.Run(0.001);
        }
    }

    private void BecomeUnhealthy()
    {
        Start(Http, readiness: null);
        AssertAfter(10, TaskState.Running, TaskCause.Healthy);
        Container.Condition = Sick;
    }

    private void AssertAfter(double seconds, TaskState state, TaskCause cause)
    {
        _scenario.Run(seconds);
        Assert.Equal((state, cause), (_scenario.Status(1).State, _scenario.Status(1).Cause));
    }
}
