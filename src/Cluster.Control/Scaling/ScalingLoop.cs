using Cluster.Control.Releases;
using Cluster.Model.Scaling;

namespace Cluster.Control.Scaling;

/// <summary>
/// Sets the replica count of services that have a range. It looks at a service when its load is reported, when it
/// changes, and at the times of its schedule. A step changes neither the revision nor the rollback target. The loop's
/// memory only ever permits removing tasks, so a leader that has none waits.
/// </summary>
internal sealed class ScalingLoop : IControlLoop
{
    private readonly Dictionary<ServiceId, Scaled> _scaled = [];
    private readonly SortedSet<(ClusterTime At, ServiceId Id)> _times = [];

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Row is ServiceRecord service
            && (service.Spec.Scaling is not null || _scaled.ContainsKey(service.Id)))
            queue.Services.Add(service.Id);
    }

    public void OnLoad(ServiceId service, WorkQueue queue) => queue.Services.Add(service);

    public void Reset()
    {
        _scaled.Clear();
        _times.Clear();
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        while (_times.Count > 0 && _times.Min is var due && due.At <= transaction.ScheduleNow)
        {
            _times.Remove(due);
            queue.Services.Add(due.Id);
        }

        while (queue.Services.Count > 0 && context.MayStart(1))
        {
            ServiceId id = queue.Services.Min;
            if (transaction.GetService(id) is { Removing: false, Spec.Scaling: not null } service)
                Reconcile(transaction, service, context);
            else if (_scaled.Remove(id, out Scaled? gone)) _times.Remove((gone.Clock.NextAt, id));
            queue.Services.Remove(id);
        }

        return new(!queue.IsEmpty, _times.Count > 0 ? transaction.WakeFor(_times.Min.At) : null, []);
    }

    /// <summary>Returns the figures and the decision of this moment, and changes nothing.</summary>
    public ScalingExplanation Explain(StoreView view, ServiceRecord service, ClusterLoad load, ClusterTime now, ClusterTime scheduleNow)
    {
        ScalingClock clock = ScalingClock.Of(view, service.Spec, scheduleNow);
        if (!ScalingPolicy.FollowsLoad(service.Spec))
        {
            string reason = clock.Entry is { } entry && entry.Replicas == service.Spec.Replicas
                ? ScalingRules.Describe(entry)
                : clock.Entry is { } due && MustWait(service, due) ? ScalingRules.DuringUpdate
                : "this count applies until the next scheduled change";
            return new([], service.Spec.Replicas, reason, clock.NextAt);
        }

        Demand demand = Demand.Of(view, service, load.Of(service.Id), now);
        DemandHistory? history = _scaled.GetValueOrDefault(service.Id)?.History;
        if (history is null) (history = new()).Restart(now);
        ScalingDecision decision = KeepForRelease(view, service, ScalingRules.Decide(service, clock.Entry, demand, history, now));
        List<string> figures = [.. demand.Figures.Select(static figure => figure.Text)];
        if (load.Of(service.Id)?.InProgress(now) is > 0 and var open)
            figures.Add($"open requests and connections: {open}");
        if (demand.Waiting > 0) figures.Add($"requests waiting for a task: {demand.Waiting}");
        if (demand.Missing is { } missing && !decision.Reason.EndsWith(missing, StringComparison.Ordinal))
            figures.Add(missing);
        return new(figures, decision.Replicas, decision.Reason, clock.NextAt);
    }

    private void Reconcile(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        (ScalingPolicy policy, int count, ClusterTime now) =
            (service.Spec.Scaling!, service.Spec.Replicas, context.Now);
        if (!_scaled.TryGetValue(service.Id, out Scaled? scaled)) _scaled[service.Id] = scaled = new();
        ClusterTime scheduleNow = transaction.ScheduleNow;
        bool wasSetBack = scheduleNow != now && scheduleNow < scaled.Clock.Since;
        if (scaled.Policy != policy || wasSetBack || (!scaled.Clock.NextAt.IsNone && scaled.Clock.NextAt <= scheduleNow))
        {
            _times.Remove((scaled.Clock.NextAt, service.Id));
            scaled.Clock = ScalingClock.Of(transaction, service.Spec, scheduleNow);
            if (!scaled.Clock.NextAt.IsNone) _times.Add((scaled.Clock.NextAt, service.Id));
        }

        // A user's change holds for at least the delay.
        if (scaled.Policy != policy || scaled.Replicas != count)
        {
            (scaled.Policy, scaled.Replicas, scaled.History.Peak) = (policy, count, count);
            scaled.History.Restart(now);
        }

        ServiceRecord next = service;
        if (ScalingPolicy.FollowsLoad(service.Spec))
        {
            Demand demand = Demand.Of(transaction, service, context.Load.Of(service.Id), now);
            context.Examined(count);
            scaled.History.Add(demand, now, ScalingRules.LongDelayOf(policy));
            ScalingDecision decision = ScalingRules.Decide(service, scaled.Clock.Entry, demand, scaled.History, now);
            if (decision.Replicas > count)
                scaled.History.Peak = decision.Replicas == scaled.Clock.Entry?.Replicas
                    ? decision.Replicas : demand.Tasks;
            next = Step(transaction, service, KeepForRelease(transaction, service, decision));
        }
        else if (scaled.Clock is { Entry: { } entry, Since: var since }
            && service.Scaling.Scheduled != (since, entry.Replicas) && !MustWait(service, entry))
        {
            next = service with { Scaling = service.Scaling with { Scheduled = (since, entry.Replicas) } };
            next = Step(transaction, next, new(entry.Replicas, ScalingRules.Describe(entry)));
        }

        scaled.Replicas = next.Spec.Replicas;
        if (!ReferenceEquals(next, service)) context.Put(service, next);
    }

    /// <summary>A service without tasks lacks nothing, so its release would succeed even if it has never run.</summary>
    private static ScalingDecision KeepForRelease(StoreView view, ServiceRecord service, ScalingDecision decision) =>
        decision.Replicas == 0 && service.Spec.Replicas > 0 && ReleaseTargets.IsAwaited(view, service)
            ? new(1, "the last task stays until the stack's release has shown that it works")
            : decision;

    /// <summary>A trial that loses its tasks would end, and the unproved version would get all traffic.</summary>
    private static bool MustWait(ServiceRecord service, ScheduledReplicas entry) =>
        service.Update?.Trial is not null && entry.Replicas < service.Spec.Replicas;

    private static ServiceRecord Step(WorkingTransaction transaction, ServiceRecord service, ScalingDecision decision)
    {
        if (decision.Replicas == service.Spec.Replicas) return service;
        ScalingStep step = new(transaction.Now, service.Spec.Replicas, decision.Replicas, decision.Reason);
        return service with
        {
            Spec = service.Spec with { Replicas = decision.Replicas },
            SpecVersion = transaction.NextVersion,
            Scaling =
                service.Scaling with { Steps = [.. service.Scaling.Steps.TakeLast(ScalingStatus.KeptSteps - 1), step] },
        };
    }

    /// <summary>The loop's memory of one service: its policy and count as last seen, and its demand since.</summary>
    private sealed class Scaled
    {
        public ScalingPolicy? Policy { get; set; }

        public int Replicas { get; set; }

        public ScalingClock Clock { get; set; }

        public DemandHistory History { get; } = new();
    }
}

/// <summary>The leader's view of a service that has a range of replicas.</summary>
/// <param name="Figures">A sentence for each figure.</param>
/// <param name="Replicas">The count that the service should have now.</param>
/// <param name="NextAt">The schedule's next time, if there is one.</param>
public sealed record ScalingExplanation(IReadOnlyList<string> Figures, int Replicas, string Reason, ClusterTime NextAt);
