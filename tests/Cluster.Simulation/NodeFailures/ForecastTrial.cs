using Cluster.Control.NodeFailures;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;
using Cluster.Store;
using Xunit;

namespace Cluster.Simulation.NodeFailures;

/// <summary>Predicts the failure of a node, kills it, and compares the forecast with the containers and disks.</summary>
internal sealed class ForecastTrial(DrawnCluster cluster)
{
    /// <summary>The leader dates a snapshot by the report that first names it, and nodes report once a second.</summary>
    private const double LossToleranceSeconds = 2;

    private static readonly string[] Causes =
    [
        "insufficient resources",
        "constraints not satisfied",
        "host port",
        "max replicas",
        "has its data in volume",
        "was built or loaded",
        "restart condition",
        "global service",
        "is fenced",
        "not replicated",
        "is stale",
        "accept that loss",
        "cannot fail over from",
    ];

    /// <summary>What must be counted often.</summary>
    public static IEnumerable<string> Outcomes =>
        [
            .. Enum.GetNames<ServiceEffect>().Select(static effect => $"service: {effect}"),
            .. Enum.GetNames<VolumeEffect>().Select(static effect => $"volume: {effect}"),
            .. Causes.Select(static cause => $"cause: {cause}"),
            "cluster: a node is already down",
            "cluster: the leader is replaced",
            "cluster: no outage",
            "cluster: quorum of 1 is lost",
            "cluster: quorum of 3 is lost",
        ];

    private SimulationCounts Counts => cluster.World.Counts;

    public void Run()
    {
        AgentNode victim = cluster.Prepare();
        FailureForecast forecast = Predict(victim);
        Container[] before = ListContainers();
        StoreSnapshot state = cluster.State;
        ClusterTime killedAt = cluster.World.Queue.Now;
        Count(forecast, isLeader: cluster.World.AgentOf(cluster.World.Leader!) == victim);
        Dictionary<string, ClusterTime> replicas = victim.Contents.Volumes.Keys.ToDictionary(
            static name => name,
            name => DrawnCluster.NewestSnapshot(name, cluster.Living.Except([victim]))
        );

        cluster.Kill(victim);

        Require("quorum", forecast.Quorum.Holds, cluster.State.GetNode(victim.Id)!.Status.State == NodeState.Down);
        Container[] after = ListContainers();
        foreach (ServiceRecord service in state.Services)
        {
            CompareService(
                service,
                forecast.Services.SingleOrDefault(one => one.Service.Id == service.Id),
                [.. before.Where(one => one.Service == service.Id)],
                [.. after.Where(one => one.Service == service.Id)]
            );
        }

        VolumeForecast[] volumes = [.. forecast.Volumes.Where(volume => volume.Node == victim.WantedName)];
        Require("volumes", Join(volumes.Select(static volume => volume.Name)), Join(replicas.Keys));
        foreach (VolumeForecast volume in volumes)
        {
            CompareVolume(volume, replicas[volume.Name], killedAt);
        }
    }

    private FailureForecast Predict(AgentNode victim)
    {
        LeaderView leader = cluster.Capture();
        object[] rows = [.. StoreView.Tables.SelectMany(leader.State.RowsOf)];
        NodeRecord node = leader.State.GetNode(victim.Id)!;
        FailureForecast forecast = FailureForecaster.Without(leader, [node], CancellationToken.None);

        Assert.True(
            rows.SequenceEqual(StoreView.Tables.SelectMany(cluster.Capture().State.RowsOf)),
            "the state has changed"
        );
        Assert.True(
            !forecast.IsOutage || FailureForecaster.FindSuspects(leader).Contains(node),
            "the dashboard would miss it"
        );
        return forecast;
    }

    private void CompareService(ServiceRecord service, ServiceForecast? forecast, Container[] before, Container[] after)
    {
        string name = service.Spec.Name;
        int kept = before.Intersect(after).Count();
        bool losesAddress =
            before.Length > 0
            && service.Spec.Ports.Any(static port => port.Restriction is not null)
            && cluster.Living.All(static node => node.Description.Interfaces.IsEmpty);
        Require($"whether {name} is affected", forecast is not null, kept < before.Length || losesAddress);
        if (forecast is null)
        {
            return;
        }

        Require($"tasks of {name} before", forecast.Before, before.Length);
        if (forecast.DependsOnTiming)
        {
            Assert.True(after.Length >= forecast.After, $"{name} does worse than its worst case");
            return;
        }

        Require($"tasks of {name}", forecast.After, after.Length);
        Require(
            $"new nodes of {name}",
            Join(forecast.Targets),
            Join(after.Except(before).Select(static one => one.Node))
        );
        bool isEffectTrue = forecast.Effect switch
        {
            ServiceEffect.Stops => after.Length == 0,
            ServiceEffect.Unreachable => after.Length > 0 && losesAddress,
            _ when losesAddress => false,
            ServiceEffect.Degraded => after.Length > 0 && after.Length < before.Length,
            ServiceEffect.Interrupted => kept == 0 && after.Length >= before.Length,
            _ => kept > 0 && after.Length >= before.Length,
        };
        Assert.True(isEffectTrue, $"{name} is not {forecast.Effect}");

        string errors = Join(cluster.State.TasksOfService(service.Id).Select(static task => task.Status.Error));
        foreach (string reason in forecast.Reasons)
        {
            bool isFromScheduler = reason.StartsWith("no suitable node", StringComparison.Ordinal);
            bool isShown = errors.Contains(reason, StringComparison.Ordinal);
            Assert.True(isShown || !isFromScheduler, $"{name}: predicted '{reason}', but got '{errors}'");
        }
    }

    private void CompareVolume(VolumeForecast volume, ClusterTime newestReplica, ClusterTime killedAt)
    {
        AgentNode? primary = cluster.Living.SingleOrDefault(node => node.Contents.Volumes.ContainsKey(volume.Name));
        if (!volume.DependsOnTiming)
        {
            Require($"failover of {volume.Name}", volume.Effect == VolumeEffect.FailsOver, primary is not null);
            Require($"primary of {volume.Name}", volume.Target, primary?.WantedName ?? "");
        }

        ClusterTime survives = primary is null
            ? newestReplica
            : cluster.State.FindVolume(primary.Id, volume.Name)!.Loss!.From;
        Require($"total loss of {volume.Name}", volume.Loss is null, survives.IsNone);
        if (volume.Loss is { } loss)
        {
            Assert.Equal((killedAt - survives).TotalSeconds, loss.TotalSeconds, LossToleranceSeconds);
        }
    }

    private void Count(FailureForecast forecast, bool isLeader)
    {
        Counts.Add($"cluster: quorum of {forecast.Quorum.Voters} {(forecast.Quorum.Holds ? "holds" : "is lost")}");
        Counts.Add("cluster: the leader is replaced", isLeader && forecast.Quorum.Holds ? 1 : 0);
        Counts.Add("cluster: no outage", forecast.IsOutage ? 0 : 1);
        Counts.Add("cluster: depends on timing", forecast.Services.Any(static one => one.DependsOnTiming) ? 1 : 0);
        List<string> reasons = [];
        foreach (ServiceForecast service in forecast.Services)
        {
            Counts.Add($"service: {service.Effect}");
            reasons.AddRange(service.Reasons);
        }

        foreach (VolumeForecast volume in forecast.Volumes)
        {
            Counts.Add($"volume: {volume.Effect}");
            reasons.AddRange(volume.Reasons);
        }

        foreach (string cause in Causes.Where(cause => Join(reasons).Contains(cause, StringComparison.Ordinal)))
        {
            Counts.Add($"cause: {cause}");
        }
    }

    private Container[] ListContainers() =>
        [
            .. from node in cluster.Living
            from container in node.Machine.Containers
            where container.Value.Pid != 0
            select new Container(container.Key, cluster.State.GetTask(container.Key)!.ServiceId, node.WantedName),
        ];

    private static string Join(IEnumerable<string> texts) => string.Join(", ", texts.Order(StringComparer.Ordinal));

    private static void Require<T>(string what, T predicted, T real) =>
        Assert.True(Equals(predicted, real), $"{what}: predicted '{predicted}', but got '{real}'");

    private sealed record Container(TaskId Task, ServiceId Service, string Node);
}
