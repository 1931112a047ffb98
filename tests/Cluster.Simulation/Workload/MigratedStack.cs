using System.Globalization;
using Cluster.Agent.Runtime;
using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Workload;

/// <summary>
/// A stack whose services wait for a migration: a replicated one, a global one, a scheduled job, and one that waits
/// only by way of another. People deploy numbered releases, repeat them, and roll back. Half of the migration's
/// attempts fail.
/// </summary>
internal sealed class MigratedStack(SimulationWorld world, Random random)
{
    public const string Migration = $"{Name}_migrate";

    private const string Name = "shop";
    private const string Web = $"{Name}_web";
    private const string ImagePrefix = "shop:";

    private int _release;

    public static int ReleaseOf(StoreSnapshot state, TaskRecord task) =>
        int.Parse(
            state.GetTemplate(task.Template)!.Container.Image[ImagePrefix.Length..],
            CultureInfo.InvariantCulture
        );

    public void Start() => world.Queue.Schedule(random.Between(2, 12), EndMigrations);

    public Operation Draw(StoreSnapshot view)
    {
        StackRecord? stack = view.FindStackByName(Name);
        if (stack is { Revision.Number: > 1 } && random.OneIn(5))
        {
            return new Operation(
                StackCommands.RollbackRequest.Operation,
                $"roll back stack {Name}",
                new RequestId(world.Ids.Next()),
                tx => WorkloadDriver.IdOf(StackCommands.Rollback(tx, stack.Id, 0, world.Ids), IdOf),
                IsThere
            );
        }

        if (stack is null || !random.OneIn(3))
        {
            _release++;
        }

        StackSpec spec = CreateSpec();
        return new Operation(
            StackCommands.DeployRequest.Operation,
            $"deploy release {_release} of stack {Name}",
            new RequestId(world.Ids.Next()),
            tx => WorkloadDriver.IdOf(StackCommands.Deploy(tx, spec, prune: true, world.Ids), IdOf),
            IsThere
        );
    }

    private static UInt128 IdOf(StackDeployment deployment) => deployment.Stack.Id.Value;

    private static bool IsThere(StoreView view, UInt128 id) => view.GetStack(new StackId(id)) is not null;

    private StackSpec CreateSpec()
    {
        ServiceSpec plain = new()
        {
            Name = Web,
            Labels = Labels.Empty.With(StackRecord.Label, Name),
            Container = new ContainerSpec { Image = ImagePrefix + _release.ToString(CultureInfo.InvariantCulture) },
            DependsOn = [new ServiceDependency(Migration, DependencyCondition.Completed)],
        };
        UpdatePolicy policy = new()
        {
            Parallelism = 0,
            FailureAction = random.OneIn(3) ? UpdateFailureAction.Rollback : UpdateFailureAction.Pause,
        };
        ServiceSpec migration = plain with
        {
            Name = Migration,
            Mode = ServiceMode.ReplicatedJob,
            DependsOn = [],
            Restart = new RestartPolicy { Condition = RestartCondition.None },
        };
        ServiceSpec report = plain with
        {
            Name = $"{Name}_report",
            Mode = ServiceMode.ReplicatedJob,
            Schedule = new JobSchedule { Cron = "*/30 * * * * *", Overlap = OverlapPolicy.Replace },
        };
        ServiceSpec worker = plain with
        {
            Name = $"{Name}_worker",
            DependsOn = [new ServiceDependency(Web, DependencyCondition.Healthy)],
        };
        ServiceSpec agent = plain with { Name = $"{Name}_agent", Mode = ServiceMode.Global, Update = policy };
        ServiceSpec web = plain with { Replicas = random.Next(0, 5), Update = policy };
        return new StackSpec { Name = Name, Services = [agent, migration, report, web, worker] };
    }

    private void EndMigrations()
    {
        StoreSnapshot state = world.History.Head;
        ServiceId? migration = state.FindServiceByName(Migration)?.Id;
        foreach (AgentNode node in world.Agents.Where(static node => node.IsRunning))
        {
            TaskId[] running = node
                .Machine.Containers.Where(static one => one.Value.State == RuntimeTaskState.Running)
                .Select(static one => one.Key)
                .Where(id => state.GetTask(id) is { } task && task.ServiceId == migration)
                .Order()
                .ToArray();
            foreach (TaskId task in running)
            {
                node.EndContainer(task, exitCode: random.Next(2), outOfMemory: false);
            }
        }

        Start();
    }
}
