using Cluster.Control.Orchestrator;

namespace Cluster.Control.Api;

/// <summary>
/// The desired and running task counts of a service, for <c>service ls</c>. Tasks on nodes that are down do not count
/// as running, nor as desired for a global service. For a job, the counts are its concurrency and the tasks of the
/// current run that have succeeded.
/// </summary>
public readonly record struct ServiceCounts(int Desired, int Running, int Completed = 0)
{
    /// <summary>Any other task leaves the counts as they are.</summary>
    public static bool MayCount(TaskRecord task) => !task.SlotNode.IsNone || task.Status.State is TaskState.Running or TaskState.Complete;

    public static ServiceCounts Of(StoreView view, ServiceRecord service) => Of(view, service, new());

    /// <param name="running">Empty; it receives the running tasks.</param>
    internal static ServiceCounts Of(StoreView view, ServiceRecord service, RunningSlots running)
    {
        int completed = 0, lastCompleted = 0;
        HashSet<NodeId> nodes = [];
        foreach (TaskRecord task in view.TasksOfService(service.Id))
        {
            if (task.Status.State == TaskState.Complete && task.Slot != lastCompleted && JobRuns.IsOfPresent(service, task))
                (completed, lastCompleted) = (completed + 1, task.Slot);
            if (!task.SlotNode.IsNone && task.TakesSlot() && view.GetNode(task.SlotNode) is { Status.State: not NodeState.Down })
                nodes.Add(task.SlotNode);
            if (task.CanServe && view.GetNode(task.NodeId) is { Status.State: not NodeState.Down }) running.Add(task.Slot);
        }

        int atOnce = service.Spec.MaxConcurrent == 0 ? service.Spec.Replicas : Math.Min(service.Spec.MaxConcurrent, service.Spec.Replicas);
        return new(service.Removing ? 0 : service.Spec.Mode.IsGlobal() ? nodes.Count : atOnce, running.Count, completed);
    }
}
