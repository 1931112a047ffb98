using Cluster.Model.Hashing;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Decides which services that are being removed keep running for their dependents. Services stop in the reverse of
/// their start order.
/// </summary>
internal static class RemovalOrder
{
    /// <summary>
    /// Whether a service that is being removed must keep running: a dependent has to stop first, or has not yet been
    /// updated away from it. It is not kept once another service has its name.
    /// </summary>
    /// <param name="view">Contains all the services.</param>
    /// <param name="service">The service being removed.</param>
    /// <param name="others">The services that have dependencies or had them before their last change, and those being
    /// updated.</param>
    public static bool IsKept(StoreView view, ServiceRecord service, IEnumerable<ServiceId> others) =>
        view.FindServiceByName(service.Spec.Name) is not { Removing: false } && others.Select(view.GetService).OfType<ServiceRecord>().Any(
            other => other.Removing
                ? other.Spec.Needs(service) && !Dependencies.Lead(view, service.Spec, other.Spec.Name)
                : other.Spec.Needs(service) ? HasGoneBackTo(other, service) : NeededBefore(view, other, service));

    /// <summary>
    /// Whether the update that should have dropped the dependency was rolled back after the other service was removed.
    /// </summary>
    private static bool HasGoneBackTo(ServiceRecord service, ServiceRecord other) =>
        service.Update is { State: UpdateState.RollbackStarted or UpdateState.RollbackPaused or UpdateState.RollbackCompleted } update
            && update.StartedAt >= other.Meta.UpdatedAt;

    /// <summary>
    /// Whether the service may roll back to a spec that depends on the other service, or still has tasks of such a
    /// spec.
    /// </summary>
    private static bool NeededBefore(StoreView view, ServiceRecord service, ServiceRecord other)
    {
        if (service is { Update: { IsOpen: true }, PreviousSpec: { } previous } && previous.Needs(other)) return true;
        TemplateId[] former =
        [
            .. view.RevisionsOf(service.Id.Value).SelectMany(static revision => revision.Services).Where(spec => spec.Needs(other))
                .Select(TaskTemplates.IdOf),
        ];
        return former.Length > 0 && view.TasksOfService(service.Id).Any(task => task.Template != service.Template && former.Contains(task.Template)
            && task.HoldsNode() && view.GetNode(task.NodeId) is { Status.State: not NodeState.Down });
    }
}
