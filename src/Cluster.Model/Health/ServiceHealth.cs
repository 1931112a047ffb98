using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Model.Health;

/// <summary>
/// The one definition of a healthy service. Releases, commands that wait, problems, <c>explain</c>, the dashboard,
/// restores, drills and upgrades all read it. It is a pure function of the records, without a clock.
/// </summary>
public sealed record ServiceHealth
{
    /// <summary>How long a task without a check must run. One that exits at once has not worked.</summary>
    public static readonly TimeSpan StableFor = TimeSpan.FromSeconds(2);

    public const string NoPrimary = "no task passes the primary check";

    private const int MaxFaults = 3;

    public required ServiceRecord Service { get; init; }

    public HealthState State { get; private init; }

    /// <summary>The reason for the state. <see cref="Faults"/> has the details.</summary>
    public ServiceCondition Condition { get; private init; }

    /// <summary>In order. Those of a global service on nodes that are down count only if it has no others.</summary>
    public IReadOnlyList<SlotHealth> Slots { get; init; } = [];

    public int Wanted { get; private init; }

    /// <summary>The slots with a ready task.</summary>
    public int Running { get; private init; }

    /// <summary>The slots whose task has succeeded, and is not to run again.</summary>
    public int Completed { get; private init; }

    /// <summary>The slots that lack nothing: those that run, have completed, or rest between periodic runs.</summary>
    public int Available { get; private init; }

    /// <summary>The slots that run the service's current version.</summary>
    public int Updated { get; private init; }

    /// <summary>The longest series of exits among the slots that have a fault.</summary>
    public int FailuresInRow { get; private init; }

    /// <summary>The most frequent faults, with those first that do not merely wait for another service.</summary>
    public ValueList<CountedFault> Faults { get; private init; } = [];

    /// <summary>Whether the service is past its first start, so that somebody may miss its tasks.</summary>
    public bool HasStarted { get; private init; }

    /// <summary>Whether the service has a primary check, and one of its own tasks gets its traffic.</summary>
    public bool HasPrimary { get; private init; }

    /// <summary>Whether tasks are ready, but neither the service nor its member group has a primary.</summary>
    public bool LacksPrimary { get; private init; }

    public bool IsUp => State is HealthState.Ready or HealthState.Finished;

    /// <summary>The ready tasks, one for each slot that has one.</summary>
    public IEnumerable<TaskRecord> ReadyTasks => Slots.Select(static slot => slot.Running).OfType<TaskRecord>();

    /// <param name="tasks">All tasks of the service, ordered by slot.</param>
    public static ServiceHealth Of(ServiceRecord service, IEnumerable<TaskRecord> tasks, ClusterNodes nodes)
    {
        SlotHealth[] slots = SlotsOf(service, tasks, nodes);
        SlotHealth[] faulty = Array.FindAll(slots, static slot => slot.Fault is not null);
        int wanted = service.Spec.Mode.IsGlobal() ? slots.Count(static slot => !slot.IsStopped) : service.Spec.Replicas;
        ServiceHealth health = new()
        {
            Service = service,
            Slots = slots,
            Wanted = service.Removing ? 0 : wanted,
            Running = slots.Count(static slot => slot.Running is not null),
            Completed = slots.Count(static slot => slot.IsFinished),
            Available = slots.Count(static slot => slot.Running is not null || slot.IsFinished || slot.IsResting),
            Updated = slots.Count(slot => slot.Running?.Template == service.Template),
            FailuresInRow = faulty.Select(static slot => slot.Newest.EndedBefore).DefaultIfEmpty().Max(),
            Faults = Rank(faulty.CountBy(static slot => slot.Fault!)),
            HasStarted = slots.Any(slot => IsPastFirstStart(service, slot)),
            HasPrimary = service.Spec.Container.PrimaryCheck is not null && slots.Any(slot => IsPrimary(service, slot)),
        };
        if (health.IsWithoutPrimary())
        {
            CountedFault fault = new(new(FaultCause.Program, NoPrimary), health.Running);
            health = health with { LacksPrimary = true, Faults = [fault, .. health.Faults.Take(MaxFaults - 1)] };
        }

        return health with
        {
            State = health.Judge(),
            Condition = health.ConditionOf(service),
        };
    }

    /// <summary>Says in a few words how the service is, such as "down: no suitable node".</summary>
    public string Describe()
    {
        string state = State.ToString().ToLowerInvariant();
        return Faults is [var first, ..] && !IsUp ? $"{state}: {first.Fault.Describe()}" : state;
    }

    /// <summary>Returns when the wait for a primary begins: at a change, or when the last task has become ready after it.</summary>
    public ClusterTime AwaitsPrimarySince(ClusterTime change) =>
        ClusterTime.Later(change, ReadyTasks.Max(static task => task.Status.Since));

    private static bool IsPrimary(ServiceRecord service, SlotHealth slot)
    {
        // Tasks from before the check was added take all connections.
        bool isCheckNew = service.PreviousSpec is { Container.PrimaryCheck: null };
        return slot.Running is { } task && (task.Status.IsPrimary || (isCheckNew && task.Template != service.Template));
    }

    private static SlotHealth[] SlotsOf(ServiceRecord service, IEnumerable<TaskRecord> tasks, ClusterNodes nodes)
    {
        SlotHealth[] all = [.. SlotHealth.Of(service, tasks, nodes)];
        SlotHealth[] up = Array.FindAll(all, slot => slot.Newest.SlotNode.IsNone || nodes.IsUp(slot.Newest.SlotNode));
        bool runsNowhere = service.Spec.Mode == ServiceMode.Global && up.All(static slot => slot.IsStopped);
        return runsNowhere ? Array.FindAll(all, slot => slot.IsStopped || AwaitsNode(slot)) : up;

        bool AwaitsNode(SlotHealth slot) =>
            slot.Current.DesiredState <= TaskState.Running && nodes.Find(slot.Newest.SlotNode) is not null;
    }

    private static bool IsPastFirstStart(ServiceRecord service, SlotHealth slot)
    {
        if (slot.Current.Status.State is TaskState.Running or TaskState.Shutdown or TaskState.Failed)
        {
            return true;
        }

        if (slot.Before is { } before)
        {
            bool hasDoneItsWork =
                before.Status.State == TaskState.Complete
                && (slot.IsPeriodic || service.Spec.Restart.Condition != RestartCondition.Any);
            return !hasDoneItsWork && before.Status.State is >= TaskState.Running and not TaskState.Rejected;
        }

        // A short task history may have dropped the predecessor.
        return slot.ExitsInRow > 0 || service is { Update.IsGoingOn: true, Spec.Scaling: null };
    }

    private static ValueList<CountedFault> Rank(IEnumerable<KeyValuePair<TaskFault, int>> faults) =>
        faults
            .Select(static pair => new CountedFault(pair.Key, pair.Value))
            .OrderBy(static one => one.Fault.Cause == FaultCause.Dependency)
            .ThenByDescending(static one => one.Tasks)
            .ThenBy(static one => one.Fault.Cause)
            .ThenBy(static one => one.Fault.Detail, StringComparer.Ordinal)
            .Take(MaxFaults)
            .ToValueList();

    private bool HasOwnFault => !Faults.IsEmpty && Faults[0].Fault.Cause != FaultCause.Dependency;

    private bool IsWithoutPrimary() =>
        Service.Spec.Container.PrimaryCheck is not null
        && Running > 0
        && !HasPrimary
        && !ReadyTasks.Any(static task => task.HasPrimaryInGroup);

    private HealthState Judge()
    {
        if (Completed >= Wanted || Service is { IsRunSkipped: true } or { Job.Run: 0 })
        {
            return HealthState.Finished;
        }

        bool isFailing = Faults.Any(static one => one.Fault.Cause is not (FaultCause.Start or FaultCause.Dependency));
        if (Service.Spec.Mode.IsJob())
        {
            return isFailing && Running == 0 ? HealthState.Down : HealthState.Starting;
        }

        if (LacksPrimary)
        {
            return HealthState.Down;
        }

        if (Available >= Wanted)
        {
            return HealthState.Ready;
        }

        if (Available > 0)
        {
            return isFailing || Slots.Any(static slot => slot.IsStopped) ? HealthState.Degraded : HealthState.Starting;
        }

        return isFailing || HasStarted || Service.IsHeld ? HealthState.Down : HealthState.Starting;
    }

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
            _ when LacksPrimary => ServiceCondition.NotRunning,
            _ when Available >= Wanted => ServiceCondition.Running,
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
