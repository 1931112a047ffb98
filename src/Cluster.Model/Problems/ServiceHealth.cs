using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Model.Problems;

/// <summary>
/// How a service is doing at this moment. The dashboard shows it, and the leader decides from it what is a problem.
/// </summary>
public sealed record ServiceHealth
{
    private const int MaxFaults = 3;

    public ServiceCondition Condition { get; init; }

    public int Wanted { get; init; }

    public int Running { get; init; }

    /// <summary>The slots whose task has succeeded, and is not to run again.</summary>
    public int Completed { get; init; }

    /// <summary>The slots that run the service's current version.</summary>
    public int Updated { get; init; }

    /// <summary>The longest series of exits among the slots that have a fault.</summary>
    public int FailuresInRow { get; init; }

    /// <summary>The most frequent faults, with those first that do not merely wait for another service.</summary>
    public ValueList<CountedFault> Faults { get; init; } = [];

    /// <param name="service">The service.</param>
    /// <param name="slots">See <see cref="SlotHealth.Of"/>.</param>
    /// <param name="findNode">Returns null for a node that was removed.</param>
    public static ServiceHealth Of(
        ServiceRecord service,
        IEnumerable<SlotHealth> slots,
        Func<NodeId, NodeRecord?> findNode
    )
    {
        int reachable = 0;
        int running = 0;
        int completed = 0;
        int updated = 0;
        int failures = 0;
        Dictionary<TaskFault, int> faults = [];
        foreach (SlotHealth slot in slots)
        {
            if (!IsWanted(slot, findNode))
            {
                continue;
            }

            reachable++;
            running += slot.Running is null ? 0 : 1;
            updated += slot.Running?.Template == service.Template ? 1 : 0;
            completed += IsFinished(service, slot) ? 1 : 0;
            if (slot.Fault is { } fault)
            {
                faults[fault] = faults.GetValueOrDefault(fault) + 1;
                failures = Math.Max(failures, slot.Newest.EndedBefore);
            }
        }

        int wanted = service.Spec.Mode.IsGlobal() ? reachable : service.Spec.Replicas;
        ServiceHealth health = new()
        {
            Wanted = service.Removing ? 0 : wanted,
            Running = running,
            Completed = completed,
            Updated = updated,
            FailuresInRow = failures,
            Faults = Rank(faults),
        };
        return health with { Condition = health.ConditionOf(service) };
    }

    /// <summary>A global service wants no task on a node that is down or gone.</summary>
    public static bool IsWanted(SlotHealth slot, Func<NodeId, NodeRecord?> findNode) =>
        slot.Newest.SlotNode.IsNone || findNode(slot.Newest.SlotNode) is { Status.State: not NodeState.Down };

    /// <summary>Whether the slot's program has succeeded, and the service does not restart such a one.</summary>
    public static bool IsFinished(ServiceRecord service, SlotHealth slot) =>
        slot is { Running: null, Newest.Status.State: TaskState.Complete }
        && (service.Job is not null || service.Spec.Restart.Condition != RestartCondition.Any);

    private static ValueList<CountedFault> Rank(Dictionary<TaskFault, int> faults) =>
        faults
            .Select(static pair => new CountedFault(pair.Key, pair.Value))
            .OrderBy(static one => one.Fault.Cause == FaultCause.Dependency)
            .ThenByDescending(static one => one.Tasks)
            .ThenBy(static one => one.Fault.Cause)
            .ThenBy(static one => one.Fault.Detail, StringComparer.Ordinal)
            .Take(MaxFaults)
            .ToValueList();

    private bool HasOwnFault => !Faults.IsEmpty && Faults[0].Fault.Cause != FaultCause.Dependency;

    private ServiceCondition ConditionOf(ServiceRecord service) =>
        service switch
        {
            { Removing: true } => ServiceCondition.Removing,
            { IsRunSkipped: true } => ServiceCondition.Skipped,
            { Update.IsPausedOnRequest: true } => ServiceCondition.UpdatePaused,
            { Update.IsPaused: true } => ServiceCondition.UpdateFailed,
            { Job: { } job } => ConditionOf(job),
            { Update.IsGoingOn: true } => ServiceCondition.Updating,
            _ when Wanted == 0 => service.Spec.Scaling is null ? ServiceCondition.NoTasks : ServiceCondition.Idle,
            _ when Completed >= Wanted => ServiceCondition.Completed,
            _ when Running + Completed >= Wanted => ServiceCondition.Running,
            _ when HasOwnFault => Running > 0 ? ServiceCondition.Degraded : ServiceCondition.NotRunning,
            _ => Faults.IsEmpty ? ServiceCondition.Starting : ServiceCondition.Waiting,
        };

    private ServiceCondition ConditionOf(JobStatus job) =>
        job switch
        {
            { Run: 0 } => job.NextAt.IsNone ? ServiceCondition.NeverRun : ServiceCondition.Scheduled,
            _ when Completed >= Wanted => ServiceCondition.Completed,
            _ when Running > 0 => ServiceCondition.JobRunning,
            _ => HasOwnFault ? ServiceCondition.JobFailed : ServiceCondition.Waiting,
        };
}

/// <summary>A fault, and the number of tasks that have it.</summary>
public sealed record CountedFault(TaskFault Fault, int Tasks);

/// <summary>The dashboard gets the names in lower case.</summary>
public enum ServiceCondition
{
    Starting,
    Running,
    Degraded,
    NotRunning,
    Waiting,
    Updating,
    UpdatePaused,
    UpdateFailed,

    /// <summary>It has scaled itself to zero.</summary>
    Idle,
    NoTasks,
    Removing,

    /// <summary>A migration that a rollback did not run.</summary>
    Skipped,
    Scheduled,
    NeverRun,
    JobRunning,
    JobFailed,
    Completed,
}
