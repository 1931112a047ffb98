using Cluster.Control.Volumes;

namespace Cluster.Control.NodeFailures;

/// <summary>
/// Predicts what the failure of nodes would do. Pure. A forecast reads the whole state, as a new leader does, so it
/// must not run on the event loop.
/// </summary>
public static class FailureForecaster
{
    public static FailureForecast Without(LeaderView leader, IReadOnlyList<NodeRecord> nodes, CancellationToken ct)
    {
        QuorumForecast quorum = leader.QuorumWithout(nodes);
        ImageSupply images = new(leader.State, nodes);

        // Without quorum, no control loop runs.
        IEnumerable<StoreSnapshot> outcomes = quorum.Holds
            ? Rehearse(leader, nodes, ct)
            : [new Rehearsal(leader, nodes, ct).MarkDown()];

        List<ServiceForecast> services = [];
        List<VolumeForecast> volumes = [];
        foreach (StoreSnapshot after in outcomes)
        {
            VolumeForecast[] found = [.. new VolumeOutcomes(leader, after, quorum.Holds).Find(nodes)];
            MemberOutcomes members = new(leader.State);
            MemoryOutcomes memory = new(leader.State, after, leader.Memory);
            ServiceOutcomes outcome = new(leader.State, after, quorum.Holds, images, found, memory);
            services.AddRange(AddressOutcomes.Judge(leader.State, after, members.Judge([.. outcome.Find()])));
            volumes.AddRange(found.Select(members.Judge));
        }

        return new(nodes, quorum, [.. WorstOf(services)], [.. WorstOf(volumes)]);
    }

    /// <summary>
    /// Returns the nodes whose failure alone may be an outage, the most likely first. All others need no forecast:
    /// they have no data and no address that a service needs, and each of their services also runs elsewhere.
    /// </summary>
    public static IReadOnlyList<NodeRecord> FindSuspects(LeaderView leader)
    {
        StoreSnapshot state = leader.State;
        IEnumerable<NodeRecord> suspects = state
            .Managers.Where(node => !leader.QuorumWithout([node]).Holds)
            .Concat(state.Nodes.Where(node => state.IsUp(node.Id) && VolumeGroup.OfNode(state, node.Id).Count > 0))
            .Concat(state.LastingServices().SelectMany(service => FindVitalNodes(state, service)))
            .Concat(state.LastingServices().SelectMany(service => AddressOutcomes.FindVitalNodes(state, service)));
        return [.. suspects.DistinctBy(static node => node.Id)];
    }

    private static IEnumerable<NodeRecord> FindVitalNodes(StoreView state, ServiceRecord service)
    {
        TaskRecord[] placed = state.PlacedTasks(service);
        if (placed.Length == 0 && service.StartsOnDemand())
        {
            return state.EligibleNodes(service).Take(2).ToArray() is [var only] ? [only] : [];
        }

        bool isSpread = placed.Where(ForecastQueries.IsRunning).DistinctBy(static task => task.NodeId).Skip(1).Any();
        return isSpread ? [] : placed.Select(task => state.GetNode(task.NodeId)!);
    }

    /// <summary>Failovers compete for room, and transfer times decide their order. So the extremes are tried.</summary>
    private static IEnumerable<StoreSnapshot> Rehearse(
        LeaderView leader,
        IReadOnlyList<NodeRecord> nodes,
        CancellationToken ct
    )
    {
        VolumeGroup[] groups =
        [
            .. nodes
                .SelectMany(node => VolumeGroup.OfNode(leader.State, node.Id))
                .Where(group => group.Records(leader.State).Length > 0),
        ];
        yield return new Rehearsal(leader, nodes, ct).Run(groups, overlap: true);
        if (groups.Length > 1)
        {
            VolumeGroup[] reversed = [.. Enumerable.Reverse(groups)];
            yield return new Rehearsal(leader, nodes, ct).Run(reversed, overlap: true);
            yield return new Rehearsal(leader, nodes, ct).Run(groups, overlap: false);
            yield return new Rehearsal(leader, nodes, ct).Run(reversed, overlap: false);
        }
    }

    private static IEnumerable<ServiceForecast> WorstOf(List<ServiceForecast> outcomes) =>
        outcomes
            .OrderBy(static one => one.Effect)
            .ThenBy(static one => one.Service.Spec.Name, StringComparer.Ordinal)
            .ThenBy(static one => one.After)
            .GroupBy(static one => one.Service.Id)
            .Select(static all => all.First() with { DependsOnTiming = all.Distinct().Count() > 1 });

    private static IEnumerable<VolumeForecast> WorstOf(List<VolumeForecast> outcomes) =>
        outcomes
            .OrderBy(static one => one.Effect)
            .ThenBy(static one => one.Name, StringComparer.Ordinal)
            .GroupBy(static one => (one.Name, one.Node))
            .Select(static all => all.First() with { DependsOnTiming = all.Distinct().Count() > 1 });
}
