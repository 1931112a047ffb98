namespace Cluster.Control.Scheduling;

/// <summary>
/// Before all others the nodes that have a volume of the service and no task of it, the one first where the service ran last: what it has written
/// there it finds again. Where it has not run, one with all of its volumes comes before one with some. More tasks than that are spread as always.
/// A slot with volumes of its own goes by these and by its own tasks.
/// </summary>
internal sealed class HomeCandidates : ICandidateSource
{
    private readonly StoreView _view;
    private readonly ServiceRecord _service;
    private readonly Queue<NodeLoad> _homes;
    private readonly Func<ICandidateSource> _makeOthers;

    private ICandidateSource? _others;

    /// <param name="view">Knows the service's tasks.</param>
    /// <param name="service">Whose tasks look for places.</param>
    /// <param name="volumes">What it finds by name.</param>
    /// <param name="load">The nodes.</param>
    /// <param name="ranking">For this service.</param>
    /// <param name="others">Asked when no such node is left, since the tasks that these got count for the rest.</param>
    public HomeCandidates(
        StoreView view, ServiceRecord service, ServiceVolumes volumes, ClusterLoad load, CandidateRanking ranking, Func<ICandidateSource> others)
    {
        (_view, _service, _makeOthers) = (view, service, others);

        // A start-first update wants the new task where the old one still is.
        bool isDoubled = service is { Update.IsGoingOn: true, Spec.Update.Order: UpdateOrder.StartFirst };
        Dictionary<NodeId, ulong> lastUse = [];
        HashSet<NodeId> taken = [];
        foreach (TaskRecord task in view.TasksOfService(service.Id))
        {
            if (volumes.Slot > 0 && task.Slot != volumes.Slot) continue;
            lastUse[task.NodeId] = Math.Max(lastUse.GetValueOrDefault(task.NodeId), task.Meta.Version);
            if (task.DesiredState <= TaskState.Running && !(isDoubled && task.Template != service.Template))
                taken.Add(task.NodeId);
        }

        _homes = new(load.Nodes.Where(node => node.IsAvailable && volumes.AreOn(node.Node!) && !taken.Contains(node.Id))
            .OrderByDescending(node => lastUse.GetValueOrDefault(node.Id))
            .ThenByDescending(node => volumes.CountOn(node.Node!)).ThenBy(ranking.Rank));
    }

    public bool TryTake(out NodeLoad node)
    {
        if (_others is null && _homes.TryDequeue(out node!)) return true;
        return (_others ??= _makeOthers()).TryTake(out node);
    }

    public void Return(NodeLoad node) => _others?.Return(node);

    /// <summary>
    /// Whether the node, which is full, is a home where only a task of the service is in the way that is to end: it is worth waiting for, as anywhere
    /// else the data would be missing.
    /// </summary>
    public bool IsSoonFree(NodeLoad node, NodeFilters filters, int active) => _others is null && _view.TasksOfService(_service.Id).Any(task =>
        task.NodeId == node.Id && task.HoldsNode() && task.Template != _service.Template && filters.FitsInPlaceOf(_view, node, active, task));
}
