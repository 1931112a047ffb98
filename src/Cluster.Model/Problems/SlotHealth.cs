using Cluster.Model.Objects;
using Cluster.Model.States;

namespace Cluster.Model.Problems;

/// <summary>How one slot of a service is doing.</summary>
/// <param name="Newest">The slot's newest task.</param>
/// <param name="Before">The task before it, if the history still has one.</param>
/// <param name="Running">The task that serves, which during an update may be an older one. Null if none does.</param>
/// <param name="Fault">Why the newest task does not run. Null if it runs, has finished, or is just starting.</param>
public readonly record struct SlotHealth(TaskRecord Newest, TaskRecord? Before, TaskRecord? Running, TaskFault? Fault)
{
    /// <summary>The newest task if it has ended, and otherwise its predecessor of the same version, or null.</summary>
    public TaskRecord? LastEnded
    {
        get
        {
            if (Newest.Status.State.IsTerminal())
            {
                return Newest;
            }

            return Before?.Template == Newest.Template && Before.Status.State.IsTerminal() ? Before : null;
        }
    }

    /// <summary>Returns the slots in order. Those that were scaled away, drained or of an earlier run are left out.</summary>
    /// <param name="service">The service.</param>
    /// <param name="tasks">All its tasks, ordered by slot.</param>
    /// <param name="findNode">Returns null for a node that was removed.</param>
    public static IEnumerable<SlotHealth> Of(
        ServiceRecord service,
        IEnumerable<TaskRecord> tasks,
        Func<NodeId, NodeRecord?> findNode
    )
    {
        SlotHealth? slot = null;
        foreach (TaskRecord task in tasks)
        {
            if (task.DesiredState is TaskState.Remove or TaskState.Complete || service.Job?.Includes(task) == false)
            {
                continue;
            }

            if (slot is { } full && full.Newest.Slot != task.Slot)
            {
                slot = null;
                if (full.Finish(service, findNode) is { } finished)
                {
                    yield return finished;
                }
            }

            SlotHealth added = slot?.Add(task) ?? new(task, null, null, null);
            slot = Serves(task, findNode) ? added with { Running = task } : added;
        }

        if (slot?.Finish(service, findNode) is { } last)
        {
            yield return last;
        }
    }

    private static bool Serves(TaskRecord task, Func<NodeId, NodeRecord?> findNode) =>
        task is { DesiredState: TaskState.Running, Status: { State: TaskState.Running, IsUnhealthy: false } }
        && findNode(task.NodeId) is { Status.State: not NodeState.Down };

    private static bool IsNewer(TaskRecord task, TaskRecord other) =>
        (task.Meta.CreatedVersion, other.DesiredState).CompareTo((other.Meta.CreatedVersion, task.DesiredState)) > 0;

    private static TaskFault FaultOfEnd(TaskRecord ended)
    {
        FaultCause cause = ended.Status.State == TaskState.Rejected ? FaultCause.Settings : FaultCause.Program;
        return new(cause, ended.Status.Error.Length > 0 ? ended.Status.Error : ended.Status.Message);
    }

    private SlotHealth Add(TaskRecord task)
    {
        if (IsNewer(task, Newest))
        {
            return this with { Newest = task, Before = Newest };
        }

        return Before is null || IsNewer(task, Before) ? this with { Before = task } : this;
    }

    private SlotHealth? Finish(ServiceRecord service, Func<NodeId, NodeRecord?> findNode)
    {
        if (Newest.Status.State == TaskState.Shutdown && Running is null)
        {
            return null;
        }

        return this with
        {
            Fault = Running == Newest ? null : FindFault(service, findNode),
        };
    }

    private TaskFault? FindFault(ServiceRecord service, Func<NodeId, NodeRecord?> findNode)
    {
        TaskRecord task = Newest;
        if (task.Status.State is TaskState.Complete or TaskState.Shutdown)
        {
            return null;
        }

        if (task.Status.State.IsTerminal() || task.Status.IsUnhealthy)
        {
            return FaultOfEnd(task);
        }

        if (!task.NodeId.IsNone && findNode(task.NodeId) is { Status.State: NodeState.Down } node)
        {
            return new(FaultCause.Node, node.Name);
        }

        if (task.DesiredState > TaskState.Running)
        {
            return null;
        }

        if (task.Status.Error.Length > 0)
        {
            return new(task.NodeId.IsNone ? FaultCause.Placement : FaultCause.Start, task.Status.Error);
        }

        if (task.WaitsForOthers)
        {
            IEnumerable<string> awaited = service.Spec.DependsOn.Select(static other => other.Service);
            return new(FaultCause.Dependency, string.Join(", ", awaited));
        }

        return LastEnded is { Status.State: TaskState.Failed or TaskState.Rejected } ended ? FaultOfEnd(ended) : null;
    }
}

/// <summary>Why a task does not run.</summary>
/// <param name="Detail">The error, the name of the node that is down, or the services that are awaited.</param>
public sealed record TaskFault(FaultCause Cause, string Detail);

public enum FaultCause
{
    /// <summary>No node can take the task.</summary>
    Placement,

    /// <summary>Its node has rejected it, such as for a missing image.</summary>
    Settings,

    /// <summary>Its node is still trying to start it, or its health check has not passed yet.</summary>
    Start,

    /// <summary>Its program has failed, or is unhealthy.</summary>
    Program,

    /// <summary>Its node is down.</summary>
    Node,

    /// <summary>It waits for other services.</summary>
    Dependency,
}
