using Cluster.Model.Scaling;

namespace Cluster.Control.Scaling;

/// <summary>
/// The load that the nodes have reported to this leader: an input of the control loops that is not replicated. A new
/// leader begins with none, so a loop must take missing figures as "not known". It is owned by the event loop.
/// </summary>
public sealed class ClusterLoad
{
    private readonly Dictionary<ServiceId, ServiceLoad> _services = [];

    /// <summary>Whether the nodes report the load of a service. No other service costs them any work.</summary>
    public static bool IsWatched(ServiceRecord service) =>
        !service.Removing && (ScalingPolicy.FollowsLoad(service.Spec) || IsJudgedByResponses(service));

    /// <summary>Returns what the nodes are told about a service, or null if it is not watched.</summary>
    public static WatchedService? WatchOf(ServiceRecord? service) => service is not null && IsWatched(service)
        ? new(service.Id, service.Spec.Name, service.Spec.Scaling is { Targets.NeedsUsage: true })
        {
            WantsProbes = service.Gate is null && IsJudgedByResponses(service),
        }
        : null;

    /// <summary>Returns null until a node has reported on the service.</summary>
    internal ServiceLoad? Of(ServiceId service) => _services.GetValueOrDefault(service);

    /// <summary>Takes a node's report, and returns the services that the loops should look at.</summary>
    internal List<ServiceId> Take(StoreView view, NodeId node, LoadReport report, ClusterTime now)
    {
        List<ServiceId> due = [];
        if (view.GetNode(node) is null) return due;
        foreach (ServiceLoadReport one in report.Services)
        {
            if (view.GetService(one.Id) is not { } service || !IsWatched(service)) continue;
            if (!_services.TryGetValue(one.Id, out ServiceLoad? load)) _services[one.Id] = load = new();
            if (load.Take(view, node, one, now)) due.Add(one.Id);
        }

        return due;
    }

    /// <summary>Forgets the figures of services that are no longer watched, and of deleted tasks and nodes.</summary>
    internal void Apply(Change change)
    {
        if (_services.Count == 0) return;
        switch (change)
        {
            case { Row: ServiceRecord service } when change.IsDeletion || !IsWatched(service):
                _services.Remove(service.Id);
                break;
            case { Row: TaskRecord task, IsDeletion: true }:
                Of(task.ServiceId)?.Forget(task.Id);
                break;
            case { Row: NodeRecord node, IsDeletion: true }:
                foreach (ServiceLoad load in _services.Values) load.Forget(node.Id);
                break;
        }
    }

    internal void Clear() => _services.Clear();

    private static bool IsJudgedByResponses(ServiceRecord service) => service.FirstResponse is not null || Orchestrator.UpdateWatch.IsNeeded(service);
}
