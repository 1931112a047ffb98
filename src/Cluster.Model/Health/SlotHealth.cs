using Cluster.Model.Objects;
using Cluster.Model.States;

namespace Cluster.Model.Health;

/// <summary>How one slot of a service is doing.</summary>
/// <param name="Newest">The slot's newest task, unless that was given up while the right one runs.</param>
/// <param name="Before">The task before it, if the history still has one.</param>
/// <param name="Running">The task that serves, which during an update may be an older one. Null if none does.</param>
/// <param name="Fault">Why the newest task does not run. Null if it runs, has finished, or is just starting.</param>
public readonly record struct SlotHealth(TaskRecord Newest, TaskRecord? Before, TaskRecord? Running, TaskFault? Fault)
{
    /// <summary>The number of exits in a row from which a slot is in a crash loop.</summary>
    public const int CrashLoopExits = 3;

    /// <summary>A program that succeeds and is restarted this rarely is meant to work that way.</summary>
    private static readonly TimeSpan ShortestCycle = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan DefaultRestartDelay = new RestartPolicy().Delay;

    /// <summary>The newest task that is meant to run, or else <see cref="Newest"/>.</summary>
    public TaskRecord Current { get; private init; } = Newest;

    /// <summary>Whether its program has succeeded, and the service does not restart such a one.</summary>
    public bool IsFinished { get; private init; }

    /// <summary>Whether its program works for a while, succeeds, and is meant to be restarted after a pause.</summary>
    public bool IsPeriodic { get; private init; }

    /// <summary>Whether a periodic program is between two runs.</summary>
    public bool IsResting => this is { IsPeriodic: true, Running: null, Fault: null, Current.IsOver: false };

    /// <summary>Whether its task was stopped, such as by a drain, and has no successor.</summary>
    public bool IsStopped => Running is null && Current.Status.State == TaskState.Shutdown;

    /// <summary>The average time between the exits that its newest task follows.</summary>
    public TimeSpan Cycle =>
        Newest.EndedBefore < 2
            ? TimeSpan.Zero
            : (Newest.Meta.CreatedAt - Newest.FirstEndedAt) / (Newest.EndedBefore - 1);

    /// <summary>How many of its tasks have failed, been rejected or exited too soon, one after the other.</summary>
    public int ExitsInRow => IsPeriodic || IsFinished ? 0 : Current.EndedBefore;

    /// <summary>How long <see cref="LastEnded"/> lasted. Zero unless it was a restart, whose start time is known.</summary>
    public TimeSpan LastRunTime =>
        LastEnded is { StartAfter.IsNone: false } ended && ended.Status.Since > ended.StartAfter
            ? ended.Status.Since - ended.StartAfter
            : TimeSpan.Zero;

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

    /// <summary>The newest task that has ended by itself.</summary>
    private TaskRecord? LastExited { get; init; }

    /// <summary>Whether a program that has exited with 0 has done its work, although the service restarts it.</summary>
    /// <param name="cycle">See <see cref="Cycle"/>.</param>
    public static bool IsPeriodicRun(ServiceSpec service, TimeSpan runTime, TimeSpan cycle)
    {
        // A server that puts itself in the background exits with 0 too, but at once.
        bool isWorker = service.Ports.IsEmpty && service.Routes.IsEmpty;
        bool hasWorked = runTime >= ServiceHealth.StableFor && service.Restart.Delay > DefaultRestartDelay;
        return isWorker
            ? hasWorked || service.Restart.Delay >= ShortestCycle || cycle >= ShortestCycle
            : runTime >= ShortestCycle;
    }

    /// <summary>Returns the slots in order. Those that were scaled away or of an earlier run are left out.</summary>
    /// <param name="service">The service.</param>
    /// <param name="tasks">All its tasks, ordered by slot.</param>
    /// <param name="nodes">The nodes of the tasks.</param>
    internal static IEnumerable<SlotHealth> Of(ServiceRecord service, IEnumerable<TaskRecord> tasks, ClusterNodes nodes)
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
                yield return full.Finish(service, nodes);
            }

            SlotHealth added = (slot?.Add(task) ?? new(task, null, null, null)).NoteExit(task);
            bool isBetter = added.Running is null || IsNewer(task, added.Running);
            slot = isBetter && Serves(task, nodes) ? added with { Running = task } : added;
        }

        if (slot?.Finish(service, nodes) is { } last)
        {
            yield return last;
        }
    }

    private static bool Serves(TaskRecord task, ClusterNodes nodes) => task.CanServe && nodes.IsUp(task.NodeId);

    private static bool IsNewer(TaskRecord task, TaskRecord other) =>
        (task.Meta.CreatedVersion, other.DesiredState).CompareTo((other.Meta.CreatedVersion, task.DesiredState)) > 0;

    private static TaskFault FaultOfEnd(TaskRecord ended)
    {
        FaultCause cause = ended.Status.State == TaskState.Rejected ? FaultCause.Settings : FaultCause.Program;
        return new(cause, ended.Status.Error.Length > 0 ? ended.Status.Error : ended.Status.Message);
    }

    private static bool IsWanted(TaskRecord task) => task.DesiredState <= TaskState.Running;

    private static bool HasExited(TaskRecord task) =>
        task.Status.State is TaskState.Complete or TaskState.Failed or TaskState.Rejected;

    private SlotHealth Add(TaskRecord task)
    {
        bool isCurrent = IsWanted(task) == IsWanted(Current) ? IsNewer(task, Current) : IsWanted(task);
        SlotHealth slot = isCurrent ? this with { Current = task } : this;
        if (IsNewer(task, Newest))
        {
            return slot with { Newest = task, Before = Newest };
        }

        return Before is null || IsNewer(task, Before) ? slot with { Before = task } : slot;
    }

    private SlotHealth NoteExit(TaskRecord task) =>
        HasExited(task) && (LastExited is null || IsNewer(task, LastExited)) ? this with { LastExited = task } : this;

    private SlotHealth Finish(ServiceRecord service, ClusterNodes nodes)
    {
        // After a rollback or a withdrawn drain, the failures of the replacement are history.
        if (Running == Current && Current.Template == service.Template && !IsWanted(Newest) && IsWanted(Current))
        {
            return (this with { Newest = Current, Before = null }).Finish(service, nodes);
        }

        bool runsOnce = service.Spec.Mode.IsJob() || service.Spec.Restart.Condition != RestartCondition.Any;
        return this with
        {
            Fault = Running == Newest ? null : FindFault(service, nodes),
            IsFinished = runsOnce && Running is null && Current.Status.State == TaskState.Complete,
            IsPeriodic = !runsOnce && HasPeriodicProgram(service.Spec),
        };
    }

    private bool HasPeriodicProgram(ServiceSpec service)
    {
        // A task that was moved between two runs says nothing about its program.
        if (Newest.EndedBefore > 0 && Before is not null && !HasExited(Before))
        {
            return (this with { Before = LastExited }).HasPeriodicProgram(service);
        }

        // A short task history may have dropped the task that ended.
        if (LastEnded is not { Status.State: TaskState.Complete })
        {
            return LastEnded is null && Cycle >= ShortestCycle && service.Restart.Delay >= ShortestCycle;
        }

        return IsPeriodicRun(service, LastRunTime, Cycle);
    }

    private TaskFault? FindFault(ServiceRecord service, ClusterNodes nodes)
    {
        TaskRecord task = Running is null ? Current : Newest;
        if (task.Status.State is TaskState.Complete or TaskState.Shutdown)
        {
            return null;
        }

        if (
            task.Status.State.IsTerminal()
            || task.Status.IsUnhealthy
            || task.Status is { State: TaskState.Running, IsReady: false }
        )
        {
            return FaultOfEnd(task);
        }

        if (!task.NodeId.IsNone && nodes.Find(task.NodeId) is { Status.State: NodeState.Down } node)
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
