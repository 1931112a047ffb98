using Cluster.Control.Dispatcher;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.Simulation;

/// <summary>A cluster with hundreds of agents and no faults, in which thousands of tasks are placed.</summary>
public sealed class BurstTests
{
    private const int Agents = 240;
    private const int FirstTasks = 2_000;
    private const int TasksPerStep = 150;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(5);

    /// <param name="nodesPerAgent">Each agent adds the pause of this many nodes to a batch.</param>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 100)]
    public void Replacement_endpoint_reaches_every_node_in_time_during_a_burst(int managers, int nodesPerAgent)
    {
        SimulationWorld world = StartCluster(managers, AssignmentBatcher.DefaultPausePerSession * nodesPerAgent);
        world.Workload.CreateService(
            Service("web", 1) with
            {
                Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)],
            }
        );
        RunUntil(world, () => RunningWebTask(world) is { } task && world.Agents.All(agent => RoutesTo(agent, task.Id)));
        TaskRecord failing = RunningWebTask(world)!;

        world.Workload.CreateService(Service("batch", FirstTasks));
        KeepCreating(world);
        RunUntil(world, () => world.History.Head.Tasks.Count(static task => !task.NodeId.IsNone) > FirstTasks);
        world.Agents.Single(agent => agent.Id == failing.NodeId).EndContainer(failing.Id, 1, outOfMemory: false);
        RunUntil(world, () => RunningWebTask(world) is { } task && task.Id != failing.Id);
        TaskId replacement = RunningWebTask(world)!.Id;
        int tasksBefore = world.History.Head.Tasks.Count();

        // The commit must also reach the followers, and each agent must apply its table.
        RunFor(world, DeliveryChecks.Bound + (40 * Latency));

        Assert.All(world.Agents, agent => Assert.True(RoutesTo(agent, replacement), $"{agent.Name} has no backend"));
        Assert.DoesNotContain(world.Agents, agent => RoutesTo(agent, failing.Id));
        Assert.True(world.History.Head.Tasks.Count() >= tasksBefore + (4 * TasksPerStep), "the burst ended too soon");
        Assert.True(world.Counts["check: delivery in time"] > FirstTasks / 2);
    }

    private static SimulationWorld StartCluster(int managers, TimeSpan pausePerSession)
    {
        SimulationWorld world = new(seed: 1, trace: null, plan =>
            plan with
            {
                Managers = managers,
                Seats = managers,
                Agents = Agents,
                PausePerSession = pausePerSession,
                LongestManagerLatency = Latency,
                LongestAgentLatency = Latency,
                LongestSync = Latency,
                MessageLoss = 0,
                AnswerLoss = 0,
                SnapshotEntries = int.MaxValue,
                MaxUncommittedBytes = 64 << 20,
                Cluster = new(),
                Loops = new(),
                Sequencer = new(),
                Machines = SimulatedFaults.None,
            }
        );
        world.StartCluster();
        RunUntil(world, () => world.Agents.All(static agent => agent.HasSession));
        return world;
    }

    private static ServiceSpec Service(string name, int replicas) =>
        new()
        {
            Name = name,
            Replicas = replicas,
            Container = new ContainerSpec { Image = "lab/web:1" },
            Restart = new RestartPolicy { Delay = TimeSpan.Zero },
        };

    private static void KeepCreating(SimulationWorld world)
    {
        world.Workload.CreateService(Service($"batch-{world.Queue.Elapsed.Ticks}", TasksPerStep));
        world.Queue.Schedule(Step, () => KeepCreating(world));
    }

    private static TaskRecord? RunningWebTask(SimulationWorld world) =>
        world
            .History.Head.Services.Where(static service => service.Spec.Name == "web")
            .SelectMany(service => world.History.Head.TasksOfService(service.Id))
            .FirstOrDefault(static task => task.Status.State == TaskState.Running);

    private static bool RoutesTo(AgentNode agent, TaskId task) =>
        agent.Machine.Table.Tasks.Any(endpoint => endpoint.Id == task && endpoint.TakesConnections);

    private static void RunUntil(SimulationWorld world, Func<bool> holds)
    {
        TimeSpan limit = world.Queue.Elapsed + TimeSpan.FromMinutes(3);
        while (!holds())
        {
            Assert.True(world.Queue.Elapsed < limit, "the simulated cluster does not get there");
            RunFor(world, Latency);
        }
    }

    private static void RunFor(SimulationWorld world, TimeSpan time)
    {
        ClusterTime end = world.Queue.Now + time;
        while (world.Queue.Step(end))
        {
            world.Trace.Step();
        }
    }
}
