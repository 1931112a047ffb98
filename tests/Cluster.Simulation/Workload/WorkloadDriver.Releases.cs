using Cluster.Control.Api;
using Cluster.Control.Scaling;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;
using Cluster.Testing.Agent;

namespace Cluster.Simulation.Workload;

/// <summary>In a world with releases, people update a few sites in every way while visitors use them.</summary>
internal sealed partial class WorkloadDriver
{
    private const int Sites = 4, VisitsPerReport = 400;

    private Operation? DrawForReleases(StoreSnapshot view)
    {
        string name = $"site{_random.Next(Sites)}";
        if (view.FindServiceByName(name) is not { } service)
        {
            return Create(new ServiceSpec
            {
                Name = name,
                Replicas = _random.Next(1, 7),
                Container = new ContainerSpec { Image = "web:1" },
                Routes = [new RouteSpec { Host = $"{name}.test" }],
            });
        }

        NodeRecord node = _random.Pick([.. view.Nodes]);
        bool isUpdated = service.Update is { IsGoingOn: true } or { IsPaused: true };
        return _random.Next(100) switch
        {
            < 30 when !isUpdated || _random.OneIn(6) => Change(service, view, Release(service.Spec)),
            >= 30 and < 38 => Scale(service),
            >= 38 and < 42 => OfCluster("service.steer", tx => IdOf(UpdateCommands.Pause(tx, service.Id), IdOfRow)),
            >= 42 and < 54 => OfCluster("service.steer", tx => IdOf(UpdateCommands.Continue(tx, service.Id), IdOfRow)),
            >= 54 and < 57 => RollBack(service),
            57 => Remove(service),
            58 or 59 => SetAvailability(node, NodeAvailability.Drain),
            _ when node.Spec.Availability != NodeAvailability.Active => SetAvailability(node, NodeAvailability.Active),
            _ => Change(
                service, view, service.Spec with { Labels = service.Spec.Labels.With("tier", $"{_random.Next(100)}") }),
        };

        static UInt128 IdOfRow(ServiceRecord row) => row.Id.Value;
    }

    private ServiceSpec Release(ServiceSpec spec)
    {
        UpdateStrategy strategy = _random.OneIn(6) ? UpdateStrategy.Rolling
            : _random.OneIn(2) ? UpdateStrategy.Canary
            : UpdateStrategy.BlueGreen;
        string image = _random.OneIn(4) ? TrialChecks.FailingImage
            : _random.OneIn(12) ? SimulatedMachine.MissingImage
            : $"web:{_random.Next(1, 6)}";
        return spec with
        {
            Container = spec.Container with { Image = image },
            Update = new UpdatePolicy
            {
                Strategy = strategy,
                Steps = strategy == UpdateStrategy.Canary ? _random.Pick<ValueList<int>>([[], [50], [10, 80]]) : [],
                Pause = strategy == UpdateStrategy.Rolling ? null : TimeSpan.FromSeconds(_random.Next(0, 15)),
                Parallelism = _random.Next(0, 3),
                MaxFailureRatio = _random.OneIn(3) ? 0.5 : 0,
            },
        };
    }

    /// <summary>One node's proxy reports visits that it has divided as the committed state says.</summary>
    private void PlanVisits() => _world.Queue.Schedule(LoadReport.Period, () =>
    {
        StoreSnapshot state = _world.History.Head;
        LoadReport report =
            new([.. state.Services.Where(ClusterLoad.IsWatched).Select(service => Visit(state, service))]);
        if (!report.Services.IsEmpty && _world.Leader?.Process is { } leader
            && state.Nodes.FirstOrDefault() is { } node)
            leader.Control.Post(() => leader.Control.Core.TakeLoad(node.Id, report));
        PlanVisits();
    });

    private static ServiceLoadReport Visit(StoreSnapshot state, ServiceRecord service)
    {
        (TaskRecord Task, TaskTraffic Traffic)[] serving =
        [
            .. from task in state.TasksOfService(service.Id)
               where task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }
               let traffic = TaskTraffic.Of(service, task)
               where traffic.TakesRequests
               select (task, traffic),
        ];
        int share = serving.Select(static one => one.Traffic.CanaryShare).DefaultIfEmpty().Max();
        return new(service.Id, LoadReport.Period, 0,
        [
            .. from side in serving.GroupBy(static one => one.Traffic.CanaryShare)
               let visits = VisitsPerReport * (side.Key > 0 ? share : 100 - share) / 100 / side.Count()
               from one in side
               let fails = state.GetTemplate(one.Task.Template)!.Container.Image == TrialChecks.FailingImage
               select new TaskLoadReport(one.Task.Id, null, new(visits, fails ? visits / 10 : 0, [visits]), 0),
        ]);
    }
}
