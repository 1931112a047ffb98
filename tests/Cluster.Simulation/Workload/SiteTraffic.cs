using Cluster.Agent.Session;
using Cluster.Control.Scaling;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Scaling;
using Cluster.Model.States;
using Cluster.Simulation.Agents;
using Cluster.Simulation.Invariants;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Workload;

/// <summary>
/// The visitors of services that scale, and the checks of the scaler, which know the true load. Each node gets the same
/// rate of requests, and reports it in its session unless its proxy hangs.
/// </summary>
internal sealed class SiteTraffic(SimulationWorld world, Random random)
{
    public const int Sites = 3, Target = 20;

    /// <summary>No report that a step rests on is older than this, even on a slow network.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(40);

    /// <summary>Each site's requests per second and node, and since when.</summary>
    private readonly List<(TimeSpan At, int Rate)>[] _rates =
        [.. Enumerable.Range(0, Sites).Select(static _ => new List<(TimeSpan, int)> { (TimeSpan.Zero, 10) })];

    public static string NameOf(int site) => $"scaled{site}";

    public void Start()
    {
        foreach (List<(TimeSpan, int)> rates in _rates) PlanChange(rates);
        foreach (AgentNode node in world.Agents) PlanReport(node, random.Between(0, 2), hangs: 0);
    }

    /// <summary>Returns whether the change is a step of the scaler, after checking it.</summary>
    public bool IsStep(ServiceRecord before, ServiceRecord after, StoreView state)
    {
        if (after.Spec.Scaling is not { } policy) return false;
        string name = after.Spec.Name;
        Require(after.Spec.Replicas >= policy.Min && after.Spec.Replicas <= policy.Max, $"{name} leaves its range");
        if (before.Scaling.Steps == after.Scaling.Steps) return false;
        ScalingStep step = after.Scaling.Steps[^1];
        string kind = step.To == 0 ? "to zero" : step.From == 0 ? "from zero" : step.To > step.From ? "up" : "down";
        world.Counts.Add($"scaling: {kind}");
        world.Histories.ChangedWithOthers(before, after);
        Require(
            before.Template != after.Template
                || (before.Revision, before.PreviousSpec) == (after.Revision, after.PreviousSpec),
            $"a step of {name} changes its revision or its previous spec");
        if (step.To > step.From) return true;
        Require(before.Update is not { IsPaused: true } || after.Update is not { IsPaused: true }
            || !ScalingPolicy.FollowsLoad(after.Spec), $"{name} loses tasks during a paused update");
        Require(
            after.Scaling.Steps is not [.., var last, _] || last.To < last.From
                || step.At - last.At >= policy.DownDelay,
            $"{name} flaps: it goes down to {step.To} right after it went up");
        List<(TimeSpan At, int Rate)> rates = RatesOf(after);
        int since = Math.Max(0, rates.FindLastIndex(one => one.At <= world.Queue.Elapsed - Memory));
        int lowest = rates.Skip(since).Min(static one => one.Rate) * ReadyNodes(state);
        Require(lowest <= step.To * Target * 1.06, $"{name} goes down to {step.To} under {lowest} requests a second");
        return true;
    }

    /// <summary>Returns what is wrong with a count under the steady load of the calm, or null.</summary>
    public string? Find(StoreView state) => state.Services.Where(ClusterLoad.IsWatched).Select(service =>
    {
        (ScalingPolicy policy, int count) = (service.Spec.Scaling!, service.Spec.Replicas);
        double needed = (double)RatesOf(service)[^1].Rate * ReadyNodes(state) / Target;
        bool isShort = count < policy.Max && needed > count * 1.11;
        bool isWasteful = count > Math.Max(policy.Min, Math.Ceiling(needed * 2)) && policy.Schedule.IsEmpty
            && Serving(state, service) is not null && service.Update is not { IsPaused: true };
        return isShort || isWasteful ? $"{service.Spec.Name} has {count} replicas for the load of {needed:0.0}" : null;
    }).FirstOrDefault(static wrong => wrong is not null);

    private static void Require(bool holds, string otherwise) =>
        BreachException.Require(holds, Breach.ScaledWrongly, otherwise);

    private static int ReadyNodes(StoreView state) =>
        state.Nodes.Count(static node => node.Status.State == NodeState.Ready);

    private static TaskRecord? Serving(StoreView state, ServiceRecord service) => state.TasksOfService(service.Id)
        .FirstOrDefault(static task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running });

    private List<(TimeSpan At, int Rate)> RatesOf(ServiceRecord service) => _rates[service.Spec.Name[^1] - '0'];

    private void PlanChange(List<(TimeSpan At, int Rate)> rates) => world.Queue.Schedule(random.Between(10, 100), () =>
    {
        if (world.IsCalm) return;
        rates.Add((world.Queue.Elapsed, random.Pick([0, 0, 2, 5, 10, 20, 40])));
        PlanChange(rates);
    });

    /// <param name="hangs">The number of reports for which the node's proxy still hangs.</param>
    private void PlanReport(AgentNode node, TimeSpan delay, int hangs) => world.Queue.Schedule(delay, () =>
    {
        StoreSnapshot state = world.History.Head;
        LoadReport report = new([.. state.Services.Where(ClusterLoad.IsWatched)
            .Select(service => hangs > 0 ? new(service.Id, TimeSpan.Zero, 0, []) : Count(state, service))]);
        if (!report.Services.IsEmpty) node.Say(new AgentMessage.Load(report));
        PlanReport(node, LoadReport.Period, world.IsCalm ? 0 : hangs > 0 ? hangs - 1 : random.OneIn(300) ? 20 : 0);
    });

    /// <summary>
    /// Requests are counted even while no task serves, so that the checks need not know of such times.
    /// </summary>
    private ServiceLoadReport Count(StoreView state, ServiceRecord service)
    {
        int rate = RatesOf(service)[^1].Rate;
        TaskLoadReport task = new(Serving(state, service)?.Id ?? new TaskId(1), null, new(2 * rate, 0, []), 0);
        return new(service.Id, LoadReport.Period, service.Spec.Replicas == 0 ? rate : 0, [task]);
    }
}
