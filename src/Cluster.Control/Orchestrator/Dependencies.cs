using Cluster.Control.Scheduling;

namespace Cluster.Control.Orchestration;

/// <summary>
/// Whether the services that a service depends on are as far as it wants them. It waits for them with the first tasks that it has
/// (<see cref="TaskRecord.WaitsForOthers"/>) and with an update; what is restarted or added later does not, so that who has failed takes nobody else
/// with it.
/// </summary>
internal static class Dependencies
{
    public static bool Hold(StoreView view, ServiceRecord service) => service.Spec.DependsOn.All(dependency => Holds(view, dependency));

    /// <summary>Whether the one waits for the other, be it by way of others.</summary>
    /// <param name="view">Where the services in between are.</param>
    /// <param name="spec">Of the one.</param>
    /// <param name="other">Its name.</param>
    public static bool Lead(StoreView view, ServiceSpec spec, string other) =>
        ServiceDependency.WayTo(other, spec, name => view.FindServiceByName(name)?.Spec) is not null;

    /// <summary>Whether others depend on it.</summary>
    public static bool AreOn(StoreView view, ServiceRecord service) => view.Services.Any(other => other.Spec.Needs(service));

    public static bool Needs(this ServiceSpec spec, ServiceRecord other) =>
        spec.DependsOn.Any(dependency => dependency.Service == other.Spec.Name);

    private static bool Holds(StoreView view, ServiceDependency dependency)
    {
        if (view.FindServiceByName(dependency.Service) is not { Removing: false } service || WantsNothing(view, service)) return true;
        if (service.Update is { IsGoingOn: true }) return false;
        ServiceSlots slots = new();
        slots.Read(view, service.Id);
        return dependency.Condition switch
        {
            DependencyCondition.Completed => IsComplete(view, service, slots.Taken),
            DependencyCondition.Started => slots.Taken.Any(task => IsSoFar(service, task, TaskState.Starting)),
            _ => slots.Taken.Any(task => IsSoFar(service, task, TaskState.Running)),
        };
    }

    private static bool WantsNothing(StoreView view, ServiceRecord service)
    {
        if (service.Job is { Run: 0 }) return true;
        if (!service.Spec.Mode.IsGlobal()) return service.Spec.Replicas == 0;
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        return !view.Nodes.Any(node => GlobalSlots.IsWanted(service, constraints, node));
    }

    /// <summary>What is to end, and has, was there.</summary>
    private static bool IsSoFar(ServiceRecord service, TaskRecord task, TaskState least) => task.Status.State == TaskState.Complete
        ? service.Spec.Mode.IsJob() || service.Spec.Restart.Condition != RestartCondition.Any
        : task.IsCurrent() && task.Status.State >= least && task.Status.State <= TaskState.Running;

    /// <summary>The task of each slot has succeeded, and there are as many as there are to be. Nodes that are away are not waited for.</summary>
    private static bool IsComplete(StoreView view, ServiceRecord service, IReadOnlyList<TaskRecord> taken) =>
        taken.Count >= (service.Spec.Mode.IsGlobal() ? 1 : service.Spec.Replicas)
        && taken.All(task => view.GetNode(task.SlotNode) is { } node && !node.IsAvailable()
            || (task.Status.State == TaskState.Complete
                && (service.Spec.Mode.IsJob() ? JobRuns.IsOfPresent(service, task) : task.Template == service.Template)));
}
