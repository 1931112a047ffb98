namespace Cluster.Control.Teams;

/// <summary>
/// The part of a quota that one service holds. A smaller spec frees nothing while the tasks of a larger one still run, or
/// while an update may roll back to it.
/// </summary>
internal static class ServiceShare
{
    /// <summary>Tasks that end sooner free their part at once, so that one deployment can exchange a service for another.</summary>
    private static readonly TimeSpan LongGrace = TimeSpan.FromMinutes(2);

    /// <summary>Returns the number of tasks that the spec allows.</summary>
    public static long TasksOf(ServiceRecord service, int nodes) =>
        service.Spec switch
        {
            _ when service.Removing => 0,
            var spec when spec.Mode.IsGlobal() => nodes,
            { Mode: ServiceMode.ReplicatedJob, MaxConcurrent: > 0 } job => Math.Min(job.MaxConcurrent, job.Replicas),
            var spec => Math.Max(spec.Replicas, spec.Scaling?.Max ?? 0),
        };

    /// <summary>Returns the limits of the service's slots, each with the number of slots that have it.</summary>
    public static IEnumerable<(Resources Limits, long Count)> SlotsOf(StoreView view, ServiceRecord service, int nodes)
    {
        Resources own = LimitsOf(service.Spec.Resources);
        if (
            service
                is {
                    Update: { IsOpen: true, State: UpdateState.Updating or UpdateState.Paused },
                    PreviousSpec: { } previous
                }
            && Orchestrator.UpdateFailureRules.RollsBack(view, service)
        )
        {
            own = Larger(own, LimitsOf(previous.Resources));
        }

        long wanted = TasksOf(service, nodes);
        bool lingers = service.Spec.Container.StopGracePeriod > LongGrace;
        bool outlivesSpec = lingers || (service.Spec.Mode.IsJob() && !service.Removing);
        Resources[] held =
        [
            .. view.TasksOfService(service.Id)
                .Where(task => task.HoldsNode() && (task.IsCurrent() || lingers))
                .GroupBy(
                    static task => task.Slot,
                    task => view.GetTemplate(task.Template) is { } template ? LimitsOf(template.Resources) : default
                )
                .Select(slot => slot.Aggregate(own, Larger))
                .OrderByDescending(static limits => (limits.MemoryBytes, limits.NanoCpus))
                .Take(outlivesSpec ? int.MaxValue : int.CreateSaturating(wanted)),
        ];
        return held.Select(static limits => (limits, 1L)).Append((own, Math.Max(0, wanted - held.Length)));
    }

    private static Resources LimitsOf(ResourceRequirements resources) =>
        Larger(resources.Limits, resources.Reservations);

    private static Resources Larger(Resources one, Resources other) =>
        new(Math.Max(one.NanoCpus, other.NanoCpus), Math.Max(one.MemoryBytes, other.MemoryBytes));
}
