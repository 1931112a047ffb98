using Cluster.Model.Hashing;

namespace Cluster.Control.Orchestration;

/// <summary>Which services that are being removed run on for others. The opposite of the order in which they were started.</summary>
internal static class RemovalOrder
{
    /// <summary>
    /// A service that is being removed stays as long as others that are to end before it, or that an update has not brought away from it yet, unless
    /// another one has its name already.
    /// </summary>
    /// <param name="view">With all of them.</param>
    /// <param name="service">The one that is to go.</param>
    /// <param name="others">Those that depend on any, or did before their last change, and those that are being updated.</param>
    public static bool IsKept(StoreView view, ServiceRecord service, IEnumerable<ServiceId> others) =>
        view.FindServiceByName(service.Spec.Name) is not { Removing: false } && others.Select(view.GetService).OfType<ServiceRecord>().Any(
            other => other.Removing
                ? other.Spec.Needs(service) && !Dependencies.Lead(view, service.Spec, other.Spec.Name)
                : other.Spec.Needs(service) ? HasGoneBackTo(other, service) : NeededBefore(view, other, service));

    /// <summary>The update that should have brought it away has failed since the other one was removed.</summary>
    private static bool HasGoneBackTo(ServiceRecord service, ServiceRecord other) =>
        service.Update is { State: UpdateState.RollbackStarted or UpdateState.RollbackPaused or UpdateState.RollbackCompleted } update
            && update.StartedAt >= other.Meta.UpdatedAt;

    /// <summary>It may have to go back to a spec that depended on the other one, or has tasks of such a spec.</summary>
    private static bool NeededBefore(StoreView view, ServiceRecord service, ServiceRecord other)
    {
        if (service is { Update: { IsGoingOn: true } or { IsPaused: true }, PreviousSpec: { } previous } && previous.Needs(other)) return true;
        TemplateId[] former =
        [
            .. view.RevisionsOf(service.Id.Value).SelectMany(static revision => revision.Services).Where(spec => spec.Needs(other))
                .Select(TaskTemplates.IdOf),
        ];
        return former.Length > 0 && view.TasksOfService(service.Id).Any(task => task.Template != service.Template && former.Contains(task.Template)
            && task.HoldsNode() && view.GetNode(task.NodeId) is { Status.State: not NodeState.Down });
    }
}
