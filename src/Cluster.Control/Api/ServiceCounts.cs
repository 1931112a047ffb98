using Cluster.Control.Orchestration;

namespace Cluster.Control.Commands;

/// <summary>
/// How many tasks a service wants and how many run, for <c>service ls</c>. Running tasks of nodes that are down do not count, nor does a global
/// service want one there. Of a job: how many it runs at the same time, and how many of its present run have succeeded.
/// </summary>
public readonly record struct ServiceCounts(int Desired, int Running, int Completed = 0)
{
    public static ServiceCounts Of(StoreView view, ServiceRecord service)
    {
        int running = 0;
        int slot = 0, completed = 0, lastCompleted = 0;
        HashSet<NodeId> nodes = [];
        foreach (TaskRecord task in view.TasksOfService(service.Id))
        {
            if (task.Status.State == TaskState.Complete && task.Slot != lastCompleted && JobRuns.IsOfPresent(service, task))
                (completed, lastCompleted) = (completed + 1, task.Slot);
            if (task.TakesSlot() && view.GetNode(task.SlotNode) is { Status.State: not NodeState.Down }) nodes.Add(task.SlotNode);

            // An update that starts the new task first has two in a slot for a moment.
            if ((task.Slot > 0 && task.Slot == slot) || task is not { DesiredState: TaskState.Running, Status.State: TaskState.Running }
                || view.GetNode(task.NodeId) is not { Status.State: not NodeState.Down }) continue;
            running++;
            slot = task.Slot;
        }

        int atOnce = service.Spec.MaxConcurrent == 0 ? service.Spec.Replicas : Math.Min(service.Spec.MaxConcurrent, service.Spec.Replicas);
        return new(service.Removing ? 0 : service.Spec.Mode.IsGlobal() ? nodes.Count : atOnce, running, completed);
    }
}
