using Cluster.Control.Scheduler;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Checks whether a service's dependencies meet their conditions. Only a service's first tasks
/// (<see cref="TaskRecord.WaitsForOthers"/>) and a new template (<see cref="DependencyGates"/>) wait for them. Restarted and later tasks of a
/// version that already runs do not, so that one service's failure does not cascade.
/// </summary>
internal static class Dependencies
{
    public static bool Hold(StoreView view, ServiceRecord service) => service.Spec.DependsOn.All(dependency => Holds(view, dependency));

    /// <summary>Whether one service depends on another, directly or transitively.</summary>
    /// <param name="view">Contains the intermediate services.</param>
    /// <param name="spec">The spec of the dependent service.</param>
    /// <param name="other">The name of the other service.</param>
    public static bool Lead(StoreView view, ServiceSpec spec, string other) =>
        ServiceDependency.WayTo(other, spec, name => view.FindServiceByName(name)?.Spec) is not null;

    /// <summary>Whether other services depend on this one.</summary>
    public static bool AreOn(StoreView view, ServiceRecord service) => view.Services.Any(other => other.Spec.Needs(service));

    public static bool Needs(this ServiceSpec spec, ServiceRecord other) =>
        spec.DependsOn.Any(dependency => dependency.Service == other.Spec.Name);

    public static bool Holds(StoreView view, ServiceDependency dependency)
    {
        if (view.FindServiceByName(dependency.Service) is not { Removing: false } service || WantsNothing(view, service)) return true;
        if (service.Update is { IsGoingOn: true }) return false;
        ServiceSlots slots = new();
        slots.Read(view, service);
        return dependency.Condition switch
        {
            DependencyCondition.Completed => IsComplete(view, service, slots.Taken),
            DependencyCondition.Started => slots.Taken.Any(task => IsSoFar(service, task, TaskState.Starting)),
            _ => slots.Taken.Any(task => IsSoFar(service, task, TaskState.Running) && (task.Status.IsReady || !task.IsLive())),
        };
    }

    private static bool WantsNothing(StoreView view, ServiceRecord service)
    {
        if (service.IsRunSkipped || service.Job is { Run: 0 }) return true;
        if (!service.Spec.Mode.IsGlobal()) return service.Spec.Replicas == 0;
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        return !view.Nodes.Any(node => GlobalOrchestrator.IsWanted(service, constraints, node));
    }

    /// <summary>A task that is meant to exit, and has completed, counts as having reached the state.</summary>
    private static bool IsSoFar(ServiceRecord service, TaskRecord task, TaskState least) => task.Status.State == TaskState.Complete
        ? service.Spec.Mode.IsJob() || service.Spec.Restart.Condition != RestartCondition.Any
        : task.IsCurrent() && task.Status.State >= least && task.Status.State <= TaskState.Running;

    /// <summary>
    /// Whether all required slots exist and each one's task has succeeded. Unavailable nodes are not waited for.
    /// </summary>
    private static bool IsComplete(StoreView view, ServiceRecord service, IReadOnlyList<TaskRecord> taken) =>
        taken.Count >= (service.Spec.Mode.IsGlobal() ? 1 : service.Spec.Replicas)
        && taken.All(task => view.GetNode(task.SlotNode) is { } node && !node.IsAvailable()
            || (task.Status.State == TaskState.Complete
                && (service.Spec.Mode.IsJob() ? JobRuns.IsOfPresent(service, task) : task.Template == service.Template)));
}
