using Cluster.Control.Volumes;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Reports which nodes could take one more task of a service and why the others cannot, using the scheduler's filters.
/// </summary>
public static class PlacementReport
{
    /// <summary>
    /// Returns the nodes ordered by name. If a task is pending, the report is for that task, whose data may be on a
    /// specific node. It scans all tasks of the cluster, so it is meant for user requests, not for a control loop.
    /// </summary>
    public static IReadOnlyList<NodeFit> Of(StoreView view, ServiceRecord service) => Of(view, service, NodeSet.Of(view));

    /// <param name="load">The node set of the same state, for callers that ask about several services.</param>
    internal static IReadOnlyList<NodeFit> Of(StoreView view, ServiceRecord service, NodeSet load)
    {
        if (view.GetTemplate(service.Template) is not { } template) return [];
        TaskRecord? waiting = view.TasksOfService(service.Id)
            .FirstOrDefault(static task => task.IsCurrent() && task.NodeId.IsNone && task.SlotNode.IsNone);
        NodeFilters filters = new(view, service, template, waiting?.Slot ?? 0) { Load = load };
        IEnumerable<int> slots = new ServiceVolumes(service, template, 0).IsOfEachSlot
            ? view.TasksOfService(service.Id).Select(static task => task.Slot).Distinct().Order()
            : [0];
        ServiceVolumes[] volumes = [.. slots.Select(slot => new ServiceVolumes(service, template, slot))];
        VolumeClaim[] claims = [.. view.VolumeClaimsOfService(service.Spec.Name)];
        return
        [
            .. view.Nodes.OrderBy(static node => node.Spec.Name, StringComparer.Ordinal).Select(node =>
            {
                int active = load.ActiveOn(service.Id, node.Id);
                return new NodeFit(node, active, [.. filters.FindAll(view, load.Find(node.Id)!, active)], VolumeOn(node));
            }),
        ];

        // If the data's location is known, a volume of that name on another node is older or has another owner.
        string VolumeOn(NodeRecord node) => claims.Length > 0 && !claims.Any(claim => claim.NodeId == node.Id)
            ? ""
            : Array.Find(volumes, one => one.AreOn(node))?.FindOn(node) ?? "";
    }
}
