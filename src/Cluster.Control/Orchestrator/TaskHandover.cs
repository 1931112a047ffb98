using Cluster.Control.Scheduler;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// The rules by which a task replaces another in its slot. Both exist during the handover, so that nothing is stopped
/// for a replacement that cannot start. The old task runs until the new one is prepared, including its image, or, with
/// start-first, until the new one has proved that it works.
/// </summary>
internal static class TaskHandover
{
    /// <summary>
    /// A manager at the first feature level treats a second task as a mistake, and might stop the running one.
    /// </summary>
    public static bool IsAllowed(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Second };

    /// <summary>Whether the old task may be stopped for its replacement.</summary>
    /// <param name="view">Contains the tasks' nodes.</param>
    /// <param name="next">The replacement.</param>
    /// <param name="policy">The policy of the service's update or rollback.</param>
    /// <param name="now">The current time.</param>
    /// <param name="again">The time at which the replacement becomes ready without further changes.</param>
    public static bool IsReady(StoreView view, TaskRecord next, UpdatePolicy policy, ClusterTime now, out ClusterTime? again)
    {
        again = null;
        if (!next.HoldsNode() || view.GetNode(next.NodeId) is not { Status.State: not NodeState.Down }) return false;
        if (policy.Order == UpdateOrder.StopFirst && next.Status.State >= TaskState.Ready) return true;
        if (!next.IsReady) return false;
        ClusterTime proved = next.Status.Since + (HasAnswered(view, next) ? TimeSpan.Zero : TrialOf(policy));
        if (now < proved) again = proved;
        return again is null;
    }

    /// <summary>
    /// Whether a task is on a drained node. Tasks of global services are excluded, since their slots are removed with
    /// the node. So are tasks that run until their volumes have moved.
    /// </summary>
    public static bool IsDrained(StoreView view, TaskRecord task) => task.SlotNode.IsNone && task.HoldsNode()
        && view.GetNode(task.NodeId) is { Status.State: not NodeState.Down, Spec.Availability: NodeAvailability.Drain }
        && !Volumes.VolumeGroup.RecordsOf(view, task).Any(volume => volume.KeepsTasks && volume.NodeId == task.NodeId);

    /// <summary>
    /// Whether a task's node no longer meets its service's constraints. Paused nodes keep their tasks, as in Swarm.
    /// </summary>
    public static bool IsMisplaced(StoreView view, TaskRecord task, PlacementConstraints constraints) =>
        task.IsCurrent() && task.HoldsNode() && view.GetNode(task.NodeId) is { } node && node.IsAvailable() && !constraints.Matches(node);

    /// <summary>Whether an update moves the task to another node although its placement is valid.</summary>
    public static bool IsMoved(ServiceRecord service, TaskRecord task) =>
        service.Update is { IsOpen: true } && service.Update.Moves.Contains(task.Id);

    public static bool HasMisplaced(StoreView view, ServiceRecord service)
    {
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        return view.TasksOfService(service.Id).Any(task => IsMisplaced(view, task, constraints));
    }

    /// <summary>
    /// Returns the redundant one of two current tasks with the same template, or null if one is replacing the other.
    /// </summary>
    public static TaskRecord? FindSurplus(StoreView view, ServiceRecord service, TaskRecord one, TaskRecord other)
    {
        if (IsDrained(view, one) || IsDrained(view, other) || IsMoved(service, one) || IsMoved(service, other)) return null;
        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        if (IsMisplaced(view, one, constraints) || IsMisplaced(view, other, constraints)) return null;
        return IsBetter(one, other) ? other : one;
    }

    /// <summary>Of two equally valid tasks, prefers the running one, and otherwise the older one.</summary>
    public static bool IsBetter(TaskRecord one, TaskRecord other)
    {
        bool runs = one.Status.State == TaskState.Running;
        return runs == (other.Status.State == TaskState.Running) ? IsNewer(other, one) : runs;
    }

    public static bool IsNewer(TaskRecord one, TaskRecord other) =>
        (one.Meta.CreatedVersion, one.Id.Value).CompareTo((other.Meta.CreatedVersion, other.Id.Value)) > 0;

    /// <summary>
    /// How many tasks of a service each node has that end before their successors start, and so do not count when nodes are ranked.
    /// Nor do those with a successor on trial, or the new tasks would gather where few old ones are.
    /// </summary>
    public static Dictionary<NodeId, int> FindLeaving(StoreView view, ServiceRecord service)
    {
        Dictionary<NodeId, int> leaving = [];
        if (service.Update is not { IsGoingOn: true } update
            || (update.Trial is null && UpdateFailureRules.PolicyOf(view, service).Order != UpdateOrder.StopFirst)) return leaving;
        TaskRecord? last = null;
        foreach (TaskRecord task in view.TasksOfService(service.Id).Where(static task => task.IsCurrent()))
        {
            if (last?.Slot == task.Slot)
            {
                NodeId node = IsNewer(task, last) ? last.NodeId : task.NodeId;
                leaving[node] = leaving.GetValueOrDefault(node) + 1;
            }

            last = task;
        }

        return leaving;
    }

    /// <summary>
    /// Whether the task has passed a health check, or its node has waited for it to listen on its ports.
    /// </summary>
    private static bool HasAnswered(StoreView view, TaskRecord task) =>
        task.Status.Cause == TaskCause.Healthy || view.GetTemplate(task.Template) is { Ports.IsEmpty: false };

    /// <summary>
    /// The trial is the update's monitor period, capped: a long monitor period should not run both tasks for that long.
    /// </summary>
    private static TimeSpan TrialOf(UpdatePolicy policy) =>
        policy.Monitor < UpdatePolicy.DefaultMonitor ? policy.Monitor : UpdatePolicy.DefaultMonitor;
}
