using Cluster.Model.Problems;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Problems;

/// <summary>
/// What the rules need to know of a service's tasks. It does not depend on the time, so it is valid until the service,
/// one of its tasks or the state of a node changes.
/// </summary>
internal sealed class ServiceFacts
{
    /// <summary>The number of exits in a row from which a slot is in a crash loop.</summary>
    public const int CrashLoopExits = 3;

    /// <summary>The rules look at no more slots of one service than this.</summary>
    private const int MaxSlots = 200;

    public ServiceFacts(StoreView view, ServiceRecord service)
    {
        Func<NodeId, NodeRecord?> findNode = view.GetNode;
        List<SlotHealth> slots = [.. SlotHealth.Of(service, view.TasksOfService(service.Id), findNode)];
        Service = service;
        Health = ServiceHealth.Of(service, slots, findNode);
        slots.RemoveAll(slot => !ServiceHealth.IsWanted(slot, findNode) || ServiceHealth.IsFinished(service, slot));
        Missing =
        [
            .. slots
                .Where(static slot => slot.Running is null && slot.Fault?.Cause != FaultCause.Dependency)
                .OrderBy(static slot => slot.Fault is null)
                .Take(MaxSlots),
        ];
        Restarted =
        [
            .. slots
                .Where(static slot => slot.Newest.EndedBefore >= CrashLoopExits)
                .OrderByDescending(static slot => slot.Newest.Meta.CreatedVersion)
                .Take(MaxSlots),
        ];
        RunningSince = slots.Min(static slot => slot.Running?.Status.Since) ?? default;
        foreach (TaskRecord task in view.TasksOfService(service.Id))
        {
            Note(view, task);
        }
    }

    public ServiceRecord Service { get; }

    public ServiceHealth Health { get; }

    /// <summary>The slots that should have a running task and do not, those with a fault first.</summary>
    public IReadOnlyList<SlotHealth> Missing { get; }

    /// <summary>The slots whose tasks have exited many times in a row, the latest first.</summary>
    public IReadOnlyList<SlotHealth> Restarted { get; }

    /// <summary>The start of the oldest running task. None if no task runs.</summary>
    public ClusterTime RunningSince { get; }

    /// <summary>The nodes that are down, and that had tasks of the service then.</summary>
    public SortedSet<NodeId> LostNodes { get; } = [];

    /// <summary>The last task of the current version that the kernel has killed for memory, or null.</summary>
    public TaskRecord? LastOutOfMemory { get; private set; }

    public int TaskCount { get; private set; }

    public static bool IsOutOfMemory(TaskRecord? task) =>
        task is { Status.State: TaskState.Failed }
        && (
            task.Status.Error.Contains(TaskStatus.OutOfMemory, StringComparison.Ordinal)
            || task.Status.Error.Contains(TaskStatus.NodeOutOfMemory, StringComparison.Ordinal)
        );

    /// <summary>Returns the id of one of the service's problems.</summary>
    public string IdOf(string kind) => Situation.IdOf(kind, Service.Id);

    private void Note(StoreView view, TaskRecord task)
    {
        TaskCount++;
        bool isUnreported = task.HoldsNode() || task.Status.State == TaskState.Orphaned;
        if (isUnreported && view.GetNode(task.NodeId) is { Status.State: NodeState.Down })
        {
            LostNodes.Add(task.NodeId);
        }

        bool isLater = LastOutOfMemory is null || task.Status.Since > LastOutOfMemory.Status.Since;
        if (isLater && task.Template == Service.Template && IsOutOfMemory(task))
        {
            LastOutOfMemory = task;
        }
    }
}
