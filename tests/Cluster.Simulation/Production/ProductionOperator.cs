using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Workload;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Production;

/// <summary>
/// Switches <see cref="ClusterSpec.Production"/> on and off beside the usual workload, and leaves it on for most of the
/// time. The calm begins with whatever was set last.
/// </summary>
internal sealed class ProductionOperator(SimulationWorld world, Random random)
{
    private static readonly TimeSpan MeanTimeOn = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan MeanTimeOff = TimeSpan.FromSeconds(15);

    private readonly Client _client = new(world, new Random(random.Next()));
    private int _lastJob;

    public bool IsQuiet => _client.Outstanding == 0;

    public void Start() => PlanSwitch(isOn: true, MeanTimeOff);

    private void PlanSwitch(bool isOn, TimeSpan mean) => world.Queue.Schedule(random.Around(mean), () => Switch(isOn));

    private void Switch(bool isOn)
    {
        if (world.IsCalm)
        {
            return;
        }

        if (world.History.Head.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth })
        {
            PlanSwitch(isOn, TimeSpan.FromSeconds(1));
            return;
        }

        _client.Issue(
            new Operation(
                "cluster.update",
                $"switch production {(isOn ? "on" : "off")}",
                new RequestId(world.Ids.Next()),
                transaction => SetProduction(transaction, isOn),
                (view, _) => view.Cluster?.Spec.Production == isOn
            )
        );

        // The checks of migrations take every task for one of their stack.
        if (isOn && !world.HasMigrations)
        {
            world.Workload.CreateService(CreateFailingJob());
        }

        PlanSwitch(!isOn, isOn ? MeanTimeOn : MeanTimeOff);
    }

    /// <summary>Like the command line, which tries again until it has read the newest version.</summary>
    private static Result<UInt128> SetProduction(WorkingTransaction transaction, bool isOn)
    {
        ClusterRecord cluster = transaction.Cluster!;
        ClusterSpec spec = cluster.Spec with { Production = isOn };
        Result<ClusterRecord> updated = ClusterCommands.Update(transaction, cluster.Meta.Version, spec, []);
        return WorkloadDriver.IdOf(updated, static row => row.Id.Value);
    }

    /// <summary>The jobs of the usual workload seldom fail often enough to reach the limit.</summary>
    private ServiceSpec CreateFailingJob()
    {
        _lastJob++;
        return new ServiceSpec
        {
            Name = $"failing{_lastJob}",
            Mode = random.OneIn(3) ? ServiceMode.GlobalJob : ServiceMode.ReplicatedJob,
            // ServiceDrafts derives a job's schedule from its first variable.
            Container = new ContainerSpec { Image = SimulatedMachine.MissingImage, Env = ["N=0"] },
            Restart = new RestartPolicy { Condition = RestartCondition.OnFailure, Delay = random.Between(0, 2) },
        };
    }
}
