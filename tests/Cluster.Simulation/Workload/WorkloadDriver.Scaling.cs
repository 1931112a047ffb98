using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Workload;

/// <summary>
/// In a world with traffic, people keep a few sites that scale by themselves, and change them now and then.
/// </summary>
internal sealed partial class WorkloadDriver
{
    private Operation DrawForScaling(StoreSnapshot view)
    {
        string name = SiteTraffic.NameOf(_random.Next(SiteTraffic.Sites));
        if (view.FindServiceByName(name) is not { } service)
        {
            return Create(WithRange(
                new() { Name = name, Container = new() { Image = "web:1" },
                    Routes = [new RouteSpec { Host = $"{name}.test" }] }));
        }

        (NodeRecord node, ServiceSpec spec) = (_random.Pick([.. view.Nodes]), service.Spec);
        return _random.Next(100) switch
        {
            < 3 => Change(service, view, WithRange(spec)),
            < 6 => Change(service, view, spec.WithImage($"web:{_random.Next(1, 6)}")),
            < 9 => Scale(service),
            < 10 => Remove(service),
            < 12 => SetAvailability(node, NodeAvailability.Drain),
            _ when node.Spec.Availability != NodeAvailability.Active => SetAvailability(node, NodeAvailability.Active),
            _ => Change(service, view, spec with { Labels = spec.Labels.With("tier", $"{_random.Next(100)}") }),
        };
    }

    private ServiceSpec WithRange(ServiceSpec spec)
    {
        int min = _random.Next(3);
        ScalingPolicy policy = new()
        {
            Min = min,
            Max = _random.Next(4, 12),
            Targets = new(0, 0, SiteTraffic.Target),
            Schedule = _random.OneIn(4) ? [new("*/2 * * * *", 4), new("1-59/2 * * * *", min)] : [],
            IdleTime = TimeSpan.FromSeconds(20),
        };
        return ScalingPolicy.WithNearest(spec with { Scaling = policy }, spec.Replicas);
    }
}
