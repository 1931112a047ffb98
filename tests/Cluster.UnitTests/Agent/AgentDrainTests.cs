using Cluster.Agent.Tasks;
using Cluster.Model.States;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Agent;

/// <summary>What happens between the wish that a task ends and the signal to its container.</summary>
public sealed class AgentDrainTests
{
    private const int T = 1;

    [Fact]
    public void Lets_nobody_new_in_when_others_have_heard_and_stops_what_nobody_is_connected_to()
    {
        AgentScenario s = Running();
        SimulatedContainer container = Container(s);
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(0.4);
        Assert.Equal((false, TaskState.Running), (container.IsClosed, s.Reported(T)));
        s.Run(0.8);
        Assert.Equal((true, 1), (container.IsClosed, s.Agent.Counts["Stop"]));
        s.Run(5);
        Assert.Equal((TaskState.Shutdown, 143), (s.Status(T).State, s.Status(T).ExitCode!.Value));
    }

    [Fact]
    public void Stops_at_once_what_nobody_finds()
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(AssignmentBuilder.Task(T));
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(0.3);
        Assert.Equal((1, false), (s.Agent.Counts["Stop"], s.Agent.Counts.ContainsKey("Drain")));
    }

    [Fact]
    public void Waits_for_connections_and_says_so()
    {
        AgentScenario s = Running(TimeSpan.FromMinutes(1));
        Container(s).OpenConnections = 3;
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(30);
        Assert.Equal((TaskState.Running, "draining, open connections: 3"), (s.Status(T).State, s.Status(T).Message));
        Assert.False(s.Status(T).DrainingSince.IsNone);
        Assert.False(s.Agent.Counts.ContainsKey("Stop"));
        Container(s).OpenConnections = 0;
        s.Run(5);
        Assert.Equal((TaskState.Shutdown, "shut down"), (s.Status(T).State, s.Status(T).Message));
        Assert.True(s.Status(T).DrainingSince.IsNone);
    }

    [Theory]
    [InlineData(null, 2.5, 4)]
    [InlineData(20, 20, 22)]
    [InlineData(0, 0, 0.5)]
    public void Waits_no_longer_than_the_service_says(int? seconds, double least, double most)
    {
        AgentScenario s = Running(seconds is { } given ? TimeSpan.FromSeconds(given) : null);
        Container(s).OpenConnections = 1;
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(least);
        Assert.False(s.Agent.Counts.ContainsKey("Stop"));
        s.Run(most - least);
        Assert.Equal(1, s.Agent.Counts["Stop"]);
    }

    [Theory]
    [InlineData(null, true, false, 118)]
    [InlineData(null, true, true, 118)]
    [InlineData(null, false, false, 2)]
    [InlineData(20, true, false, 20)]
    public void Waits_for_a_request_in_progress_by_default_if_another_task_serves(int? period, bool hasAlternative, bool isRestarted, double seconds)
    {
        AgentScenario s = Running(period is { } given ? TimeSpan.FromSeconds(given) : null);
        Container(s).OpenConnections = 1;
        Container(s).Clients = new([new(Id: 1, ReceivedBytes: 9, SentBytes: 0, TimeSpan.Zero, TimeSpan.Zero)], hasAlternative);
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(seconds / 2);
        if (isRestarted) s.RestartAgent();
        s.Run(seconds / 2);
        Assert.False(s.Agent.Counts.ContainsKey("Stop"));
        s.Run(4);
        Assert.Equal(1, s.Agent.Counts["Stop"]);
    }

    [Fact]
    public void Goes_on_waiting_after_a_restart_and_not_from_the_beginning()
    {
        AgentScenario s = Running(TimeSpan.FromSeconds(60));
        Container(s).OpenConnections = 1;
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(40);
        s.RestartAgent();
        s.Run(10);
        Assert.Equal((TaskState.Running, false), (s.Reported(T), s.Agent.Counts.ContainsKey("Stop")));
        s.Run(25);
        Assert.Equal(TaskState.Shutdown, s.Reported(T));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Stays_closed_when_the_nodes_networks_are_brought_in_line(bool isRestarted)
    {
        AgentScenario s = WithHostPort(TimeSpan.FromMinutes(1));
        Container(s).OpenConnections = 1;
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(5);
        if (isRestarted) s.RestartAgent();
        else s.Agent.Give(AgentEvent.NetworksDoubted.Instance);
        s.Run(5);
        Assert.Equal((TaskState.Running, 0), (s.Reported(T), s.Machine.Networks[AssignmentBuilder.Id(T)].HostPorts.Count));
    }

    [Fact]
    public void Is_not_opened_again_while_it_is_being_stopped()
    {
        AgentScenario s = WithHostPort(drain: TimeSpan.Zero);
        s.Agent.Faults = new SimulatedFaults { Slow = 1 };
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(1);
        s.Agent.Faults = SimulatedFaults.None;
        s.Agent.Give(AgentEvent.NetworksDoubted.Instance);
        s.Run(5);
        Assert.Equal((TaskState.Running, 0), (s.Reported(T), s.Machine.Networks[AssignmentBuilder.Id(T)].HostPorts.Count));
    }

    [Fact]
    public void Ends_with_its_container()
    {
        AgentScenario s = Running(TimeSpan.FromMinutes(1));
        Container(s).OpenConnections = 1;
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(5);
        s.Exit(T, 0);
        s.Run(2);
        Assert.Equal((TaskState.Complete, false), (s.Reported(T), s.Agent.Counts.ContainsKey("Stop")));
        Assert.Null(s.ContainerState(T));
    }

    [Fact]
    public void A_node_in_trouble_stops_it_all_the_same()
    {
        AgentScenario s = Running();
        s.Agent.Faults = new SimulatedFaults { Temporary = 1 };
        s.Manager.Desire(AssignmentBuilder.Id(T), TaskState.Shutdown);
        s.Run(11);
        Assert.False(s.Agent.Counts.ContainsKey("Stop"));
        s.Run(2);
        Assert.True(s.Agent.Counts.ContainsKey("Stop"));
    }

    private static AgentScenario Running(TimeSpan? drain = null)
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(new AssignmentBuilder(T).On(s.AnyNetwork()).With(c => c with { DrainPeriod = drain }).Build());
        Assert.Equal(TaskState.Running, s.Reported(T));
        return s;
    }

    private static AgentScenario WithHostPort(TimeSpan drain)
    {
        AgentScenario s = AgentScenario.Connected();
        s.AssignAndRun(new AssignmentBuilder(T).Port(8080).With(c => c with { DrainPeriod = drain }).Build());
        return s;
    }

    private static SimulatedContainer Container(AgentScenario s) => s.Machine.Containers[AssignmentBuilder.Id(T)];
}
