using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;
using Cluster.Model.Backups;

namespace Cluster.Control.NodeFailures;

/// <summary>Questions that forecasts ask of the states before and after a failure.</summary>
internal static class ForecastQueries
{
    public static bool IsUp(this StoreView view, NodeId node) =>
        view.GetNode(node) is { Status.State: not NodeState.Down };

    /// <summary>Leaves out one-off tasks and the jobs of single commands, which end soon anyway.</summary>
    public static IEnumerable<ServiceRecord> LastingServices(this StoreView view) =>
        view.Services.Where(static service => !service.Removing && !BackupLabels.IsTemporary(service.Spec));

    /// <summary>Returns the tasks that run or start on a node that is up.</summary>
    public static TaskRecord[] PlacedTasks(this StoreView view, ServiceRecord service) =>
        [.. view.TasksOfService(service.Id).Where(task => task.IsCurrent() && task.IsLive() && view.IsUp(task.NodeId))];

    public static bool IsOfClone(this StoreView view, ServiceRecord service) =>
        Clones.CloneGuard.CloneOf(view, service.Spec.Labels) is not null;

    public static bool IsRunning(this TaskRecord task) => task.Status.State == TaskState.Running;

    /// <summary>Whether a schedule or a request starts the service when it has no tasks.</summary>
    public static bool StartsOnDemand(this ServiceRecord service) =>
        service.Spec.Schedule is not null || service.Spec is { Scaling: not null, Replicas: 0 };

    /// <summary>Returns the available nodes that meet the service's constraints.</summary>
    public static IEnumerable<NodeRecord> EligibleNodes(this StoreView view, ServiceRecord service) =>
        view
            .Nodes.Where(static node => node.IsAvailable())
            .Where(PlacementConstraints.Of(service.Spec.Placement).Matches);
}
