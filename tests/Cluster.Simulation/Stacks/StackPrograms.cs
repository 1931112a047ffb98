using Cluster.Agent.Runtime;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Stacks;

/// <summary>Draws the versions of a stack, plays their containers, and knows which of those have really worked.</summary>
internal sealed class StackPrograms(SimulationWorld world, Random random)
{
    private const string Good = "good";
    private const string Crashing = "crashing";
    private const string Hanging = "hanging";
    private const string Migration = "migration";

    /// <summary>Crashes until it is restarted by hand, as if its database had been repaired by then.</summary>
    private const string Late = "late";

    private static readonly HealthCheck Check = new() { Test = ["CMD", "check"], Interval = TimeSpan.FromSeconds(3) };

    private readonly Dictionary<TaskId, string> _worked = [];
    private int _version;

    /// <summary>Whether a machine has completed the task's job, or has run its server with passing checks.</summary>
    public bool HasWorked(TaskId task, string image) => _worked.GetValueOrDefault(task) == image;

    /// <summary>Each version changes the web service, and some change the worker or the migration too.</summary>
    public StackSpec Draw(string stack)
    {
        _version++;
        ServiceSpec worker = new()
        {
            Name = $"{stack}_worker",
            Labels = Labels.Empty.With(StackRecord.Label, stack),
            Container = new() { Image = $"{Good}:{_version / 4}" },
        };
        ServiceSpec migration = worker with
        {
            Name = $"{stack}_migrate",
            Mode = ServiceMode.ReplicatedJob,
            Container = new() { Image = $"{Migration}:{_version / 6}" },
        };
        ServiceSpec web = worker with
        {
            Name = $"{stack}_web",
            Replicas = 2,
            Container = DrawContainer(),
            Update = new() { FailureAction = random.Pick(Enum.GetValues<UpdateFailureAction>()) },
        };
        return new() { Name = stack, Services = [migration, web, worker] };
    }

    public void Started(AgentNode node, TaskId task)
    {
        SimulatedContainer container = node.Machine.Containers[task];
        ContainerSpec spec = container.Plan.Container;
        string program = spec.Image.Split(':')[0];
        if (program == Migration)
        {
            ExitAfter(random.Between(1, 8), exitCode: 0);
            return;
        }

        if (program == Late)
        {
            program = IsRestarted(task) ? Good : Crashing;
        }

        if (program == Crashing)
        {
            ExitAfter(random.Between(0.1, 1), exitCode: 1);
        }

        // Without a check, a crash whose report is delayed looks like a program that runs.
        if (program == Good || spec is { HealthCheck: null, Readiness: null })
        {
            _worked[task] = spec.Image;
        }
        else
        {
            container.Condition = new(1, "not listening");
        }

        void ExitAfter(TimeSpan time, int exitCode) => world.Queue.Schedule(time, () => Exit(node, task, exitCode));
    }

    /// <summary>Fault injection also ends containers, and a job that it ends with 0 has completed.</summary>
    public void Completed(SimulatedContainer container)
    {
        string image = container.Plan.Container.Image;
        if (image.StartsWith(Migration, StringComparison.Ordinal))
        {
            _worked[container.Plan.TaskId] = image;
        }
    }

    private bool IsRestarted(TaskId id) =>
        world.History.Head.GetTask(id) is { } task && world.History.Head.GetTemplate(task.Template)!.ForceUpdate > 0;

    private static void Exit(AgentNode node, TaskId task, int exitCode)
    {
        if (node.Machine.Containers.GetValueOrDefault(task) is { State: RuntimeTaskState.Running })
        {
            node.EndContainer(task, exitCode, outOfMemory: false);
        }
    }

    private ContainerSpec DrawContainer()
    {
        string program = world.IsCalm ? Good : random.Pick([Good, Good, Good, Good, Crashing, Hanging, Late]);
        ContainerSpec container = new() { Image = $"{program}:{_version}" };
        if (program != Hanging && random.OneIn(3))
        {
            return container;
        }

        return random.OneIn(2)
            ? container with
            {
                Readiness = Check,
            }
            : container with
            {
                HealthCheck = Check with { StartPeriod = TimeSpan.FromHours(1) },
            };
    }
}
