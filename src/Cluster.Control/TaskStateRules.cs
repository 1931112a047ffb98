namespace Cluster.Control;

/// <summary>Predicates that derive a task's role in its slot from its desired and observed states.</summary>
internal static class TaskStateRules
{
    /// <summary>
    /// Whether the task should run, now or after a delay. A slot has one current task, or two while one replaces the
    /// other.
    /// </summary>
    public static bool IsCurrent(this TaskRecord task) => task.DesiredState <= TaskState.Running;

    /// <summary>
    /// Whether the task only pulls the image for a replacement that has no room next to its predecessor (see
    /// <see cref="Orchestrator.PrePull"/>). Such a task is prepared but never started.
    /// </summary>
    public static bool IsPrePull(this TaskRecord task) => task.DesiredState == TaskState.Complete;

    /// <summary>Whether the task is non-terminal, and so may have or get a container.</summary>
    public static bool IsLive(this TaskRecord task) => !task.Status.State.IsTerminal();

    /// <summary>Whether the task is assigned to a node and has not released its place there.</summary>
    public static bool HoldsNode(this TaskRecord task) => !task.NodeId.IsNone && task.IsLive();

    /// <summary>Whether the task should run or may still be running.</summary>
    public static bool IsGoing(this TaskRecord task) => task.IsCurrent() || task.HoldsNode();

    /// <summary>
    /// Whether the task should run or may still be running, excluding tasks that are lost with their node. Another task
    /// does their work or, in a global service, none does.
    /// </summary>
    public static bool IsGoing(this TaskRecord task, StoreView view) =>
        task.IsGoing() && ((task.IsCurrent() && task.SlotNode.IsNone) || task.NodeId.IsNone
            || view.GetNode(task.NodeId) is { Status.State: not NodeState.Down });

    /// <summary>Returns the task marked as orphaned, because its node was given up.</summary>
    public static TaskRecord ToOrphan(this TaskRecord task, string message, ClusterTime now) =>
        task with
        {
            Status = task.Status with
            {
                State = TaskState.Orphaned, Since = now, Message = message, StatedCause = default, Pid = 0, IsPrimary = false,
            },
        };

    /// <summary>
    /// Whether the task occupies its slot. A terminated task that is not restarted still does. Scaling down sets all
    /// tasks of the slot to Remove, which frees the slot even if their records are kept
    /// (<see cref="TaskRecord.IsKept"/>).
    /// </summary>
    public static bool TakesSlot(this TaskRecord task) => task.DesiredState < TaskState.Remove;
}
