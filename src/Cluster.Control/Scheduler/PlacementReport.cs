namespace Cluster.Control.Scheduling;

/// <summary>Which nodes could take one more task of a service, and what keeps the others from it: by the filters that the scheduler uses.</summary>
public static class PlacementReport
{
    /// <summary>By the nodes' names. Looks at all tasks of the cluster: for people's questions, not for a loop.</summary>
    public static IReadOnlyList<NodeFit> Of(StoreView view, ServiceRecord service)
    {
        ClusterLoad load = ClusterLoad.Of(view);
        if (view.GetTemplate(service.Template) is not { } template) return [];
        NodeFilters filters = new(service, template) { Load = load };
        IEnumerable<int> slots =
            filters.Volumes.IsOfEachSlot ? view.TasksOfService(service.Id).Select(static task => task.Slot).Distinct().Order() : [0];
        ServiceVolumes[] volumes = [.. slots.Select(slot => new ServiceVolumes(service, template, slot))];
        return
        [
            .. view.Nodes.OrderBy(static node => node.Spec.Name, StringComparer.Ordinal).Select(node =>
            {
                int active = load.SharesOf(service.Id)?.GetValueOrDefault(node.Id)?.Active ?? 0;
                return new NodeFit(node, active, [.. filters.FindAll(view, load.Find(node.Id)!, active)], VolumeOn(node));
            }),
        ];

        string VolumeOn(NodeRecord node) => Array.Find(volumes, one => one.AreOn(node))?.FindOn(node) ?? "";
    }
}
