using Cluster.Control.Scheduler;

namespace Cluster.Control.Volumes;

/// <summary>
/// Prefers nodes that have one of the service's volumes but none of its tasks. The node where the service ran last
/// comes first, so that it finds its data again. Among nodes where it has not run, those with more of its volumes come
/// first. Further tasks are spread as usual. A slot with its own volumes considers only those volumes and its own
/// tasks.
/// </summary>
internal sealed class VolumeLocality : ICandidateSource
{
    private readonly StoreView _view;
    private readonly ServiceRecord _service;
    private readonly Queue<NodeInfo> _homes;
    private readonly Func<ICandidateSource> _makeOthers;

    private ICandidateSource? _others;

    /// <param name="view">Contains the service's tasks.</param>
    /// <param name="service">The service whose tasks are being placed.</param>
    /// <param name="volumes">The service's named volumes.</param>
    /// <param name="load">The node set.</param>
    /// <param name="ranking">The ranking for this service.</param>
    /// <param name="others">Creates the fallback source. It is called only when no preferred node is left, since the
    /// tasks placed so far affect the rest.</param>
    public VolumeLocality(
        StoreView view, ServiceRecord service, ServiceVolumes volumes, NodeSet load, CandidateRanking ranking, Func<ICandidateSource> others)
    {
        (_view, _service, _makeOthers) = (view, service, others);

        // An update places the new task on the node where the old one still is.
        bool isDoubled = service is { Update.IsGoingOn: true };
        Dictionary<NodeId, ulong> lastUse = [];
        HashSet<NodeId> taken = [];
        foreach (TaskRecord task in view.TasksOfService(service.Id))
        {
            if (volumes.Slot > 0 && task.Slot != volumes.Slot) continue;
            lastUse[task.NodeId] = Math.Max(lastUse.GetValueOrDefault(task.NodeId), task.Meta.Version);
            if (task.DesiredState <= TaskState.Running && !(isDoubled && task.Template != service.Template))
                taken.Add(task.NodeId);
        }

        // Nodes with claims are kept for the tasks of those claims.
        foreach (VolumeClaim claim in view.VolumeClaimsOfService(service.Spec.Name)) taken.Add(claim.NodeId);
        _homes = new(load.Nodes.Where(node => node.IsAvailable && volumes.AreOn(node.Node!) && !taken.Contains(node.Id))
            .OrderByDescending(node => lastUse.GetValueOrDefault(node.Id))
            .ThenByDescending(node => volumes.CountOn(node.Node!)).ThenBy(ranking.Rank));
    }

    public bool TryTake(out NodeInfo node)
    {
        if (_others is null && _homes.TryDequeue(out node!)) return true;
        return (_others ??= _makeOthers()).TryTake(out node);
    }

    public void Return(NodeInfo node) => _others?.Return(node);

    /// <summary>
    /// Whether a full node has the volumes and is blocked only by a task of the service that is about to stop. Such a
    /// node is worth waiting for, since the data would be missing anywhere else.
    /// </summary>
    public bool IsSoonFree(NodeInfo node, NodeFilters filters, int active) => _others is null && _view.TasksOfService(_service.Id).Any(task =>
        task.NodeId == node.Id && task.HoldsNode() && task.Template != _service.Template && filters.FitsInPlaceOf(_view, node, active, task));
}
