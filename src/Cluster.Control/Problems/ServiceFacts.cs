using Cluster.Model.Problems;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Problems;

/// <summary>
/// What the rules need to know of a service's tasks. It does not depend on the time, so it is valid until the service,
/// one of its tasks or the state of a node changes.
/// </summary>
internal sealed class ServiceFacts
{
    /// <summary>The rules look at no more slots of one service than this.</summary>
    private const int MaxSlots = 200;

    public ServiceFacts(StoreView view, ServiceRecord service)
    {
        ServiceHealth health = view.HealthOf(service);
        SlotHealth[] slots = [.. health.Slots.Where(static slot => slot is { IsFinished: false, IsStopped: false })];
        Service = service;
        Health = health with { Slots = [] };
        Missing =
        [
            .. slots
                .Where(static slot =>
                    slot is { Running: null, IsResting: false } && slot.Fault?.Cause != FaultCause.Dependency
                )
                .OrderBy(static slot => slot.Fault is null)
                .Take(MaxSlots),
        ];
        Restarted =
        [
            .. slots
                .Where(static slot => !slot.IsPeriodic && slot.Newest.EndedBefore >= SlotHealth.CrashLoopExits)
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

    /// <summary>Without its slots, which would take too much memory.</summary>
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

    /// <summary>The last task of the current version that its node has evicted, or null.</summary>
    public TaskRecord? LastEvicted { get; private set; }

    public int TaskCount { get; private set; }

    public static bool IsOutOfMemory(TaskRecord? task) =>
        task?.Status is { State: TaskState.Failed, Cause: TaskCause.OutOfMemory or TaskCause.NodeOutOfMemory };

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

        bool isEvicted = task is { Status.Cause: TaskCause.Evicted } && task.Template == Service.Template;
        if (isEvicted && (LastEvicted is null || task.Status.Since > LastEvicted.Status.Since))
        {
            LastEvicted = task;
        }
    }
}
