namespace Cluster.Model.Health;

/// <summary>
/// Compares a service's health with the version that a change has given it. The leader decides releases by it, and the
/// commands for single services their exit code. Pure; the caller measures the <see cref="TrialTime"/>.
/// </summary>
public sealed class Rollout
{
    /// <summary>The most that a restarted task's trial is extended.</summary>
    private static readonly TimeSpan MaxRetrial = TimeSpan.FromSeconds(30);

    private readonly RolloutGoal _goal;

    /// <summary>The nodes of a global service that runs nowhere because none of them is available.</summary>
    private readonly NodeRecord[] _missedNodes = [];

    public Rollout(ServiceHealth health, ClusterNodes nodes, RolloutGoal goal)
    {
        _goal = goal;
        Health = health;
        Slots = health.Slots;
        Wanted = Service.Spec.Replicas;
        if (Service.Spec.Mode.IsGlobal())
        {
            ILookup<bool, NodeRecord> byObstacle = nodes
                .EligibleFor(Service.Spec)
                .ToLookup(static node => node.IsObstructed);
            HashSet<NodeId> awaited = [.. byObstacle[false].Select(static node => node.Id)];
            Slots = [.. health.Slots.Where(slot => awaited.Contains(slot.Newest.SlotNode))];
            Wanted = awaited.Count;
            _missedNodes = Wanted == 0 && !health.Slots.Any(IsDone) ? [.. nodes.Matching(Service.Spec)] : [];
            LeftOut =
            [
                .. byObstacle[true]
                    .ExceptBy(health.Slots.Where(IsDone).Select(static slot => slot.Newest.SlotNode), static node =>
                        node.Id
                    ),
            ];
        }

        Done = Slots.Count(IsDone);
        Stage = StageOfChange() ?? StageOfTasks();
    }

    public ServiceHealth Health { get; }

    public ServiceRecord Service => Health.Service;

    public RolloutStage Stage { get; }

    /// <summary>The slots that are waited for. Those of a global service on unavailable nodes are not.</summary>
    public IReadOnlyList<SlotHealth> Slots { get; }

    public int Wanted { get; }

    /// <summary>The slots that lack nothing, and have the wanted version.</summary>
    public int Done { get; }

    /// <summary>The nodes that lack the task of a global service only because they cannot start tasks.</summary>
    public IReadOnlyList<NodeRecord> LeftOut { get; } = [];

    public bool HasFailed => Stage >= RolloutStage.DependencyFailed;

    /// <summary>Whether the service is being scaled while its new version is held back.</summary>
    public bool ScalesPreviousVersion =>
        _goal.IsScaling && Service.Gate is { Dependency.Length: > 0, Previous.IsNone: false };

    /// <summary>A task that has ended without doing its work, and has no replacement.</summary>
    public TaskRecord? GivenUp =>
        Slots.Where(slot => slot.Current.IsOver && !IsDone(slot)).Select(static slot => slot.Current).FirstOrDefault();

    /// <summary>How long the goal must stay reached to be believed.</summary>
    public TimeSpan TrialTime => Slots.Select(TrialOf).DefaultIfEmpty().Max();

    /// <summary>When the trials of all running tasks are over.</summary>
    public ClusterTime StableAt => Slots.Max(slot => slot.Running?.Status.Since + TrialOf(slot)) ?? default;

    /// <summary>Why the goal will not be reached. Empty while it may.</summary>
    public string Reason =>
        Stage switch
        {
            RolloutStage.Removed => "it was removed",
            RolloutStage.Replaced => "another change has replaced its version",
            RolloutStage.DependencyFailed => Service.Gate!.DescribeFailure(),
            RolloutStage.UpdateFailed or RolloutStage.RollingBack or RolloutStage.RolledBack => Service.Update!.Message,
            RolloutStage.NoResponse => FirstResponseCheck.FailureOf(Service)!,
            RolloutStage.GivenUp => $"a task has ended and is not restarted: {DescribeEnd(GivenUp!)}",
            RolloutStage.NoNode => "all its nodes are down or cannot start tasks: "
                + string.Join(", ", _missedNodes.Select(static node => node.Name)),
            _ => "",
        };

    public bool IsDone(SlotHealth slot)
    {
        if (Service.Spec.Mode.IsJob())
        {
            return slot.IsFinished;
        }

        bool hasVersion = slot.Current.Template == Service.Template || ScalesPreviousVersion;
        return hasVersion && (slot.Running == slot.Current || slot.IsFinished || slot.IsResting);
    }

    private static string DescribeEnd(TaskRecord task) =>
        task.Status.Error.Length > 0 ? task.Status.Error : task.Status.State.ToString().ToLowerInvariant();

    /// <summary>Returns null if only the tasks decide.</summary>
    private RolloutStage? StageOfChange()
    {
        bool hasChanged = Service.Revision.Number > _goal.Revision;
        return Service switch
        {
            { Removing: true } => RolloutStage.Removed,
            _ when ScalesPreviousVersion => null,
            { Update.State: UpdateState.RollbackStarted } when hasChanged => RolloutStage.RollingBack,
            { Update.State: UpdateState.RollbackCompleted } when hasChanged => RolloutStage.RolledBack,
            { Update.State: UpdateState.RollbackPaused } when hasChanged => RolloutStage.UpdateFailed,
            _ when hasChanged && IsReplaced() => RolloutStage.Replaced,
            { IsRunSkipped: true } or { Job.Run: 0 } => RolloutStage.Reached,

            // An update first takes its failure action.
            { Gate.HasFailed: true, Update: not { State: UpdateState.Updating } } => RolloutStage.DependencyFailed,
            { Update.IsPausedOnRequest: true } => RolloutStage.PausedOnRequest,
            { Update.IsPaused: true } => RolloutStage.UpdateFailed,
            { Update.IsGoingOn: true } => RolloutStage.Progressing,
            _ => null,
        };
    }

    private bool IsReplaced() => _goal.Spec is { } spec && !RolloutGoal.IsSameVersion(spec, Service.Spec);

    private RolloutStage StageOfTasks()
    {
        // A global service is not waited for on unavailable nodes, but it has to run on one.
        if (_missedNodes.Length > 0)
        {
            bool areLost = _missedNodes.All(static node => node.Status.State == NodeState.Down || node.IsObstructed);
            return areLost ? RolloutStage.NoNode : RolloutStage.Progressing;
        }

        bool hasOtherTasks = Slots.Any(slot => !IsDone(slot) && !slot.Current.Status.State.IsTerminal());
        if (Done != Wanted || hasOtherTasks)
        {
            bool mayGetTask = Service.Update is { IsGoingOn: true } || Slots.Count > Wanted;
            return GivenUp is null || mayGetTask ? RolloutStage.Progressing : RolloutStage.GivenUp;
        }

        if (Health.LacksPrimary)
        {
            return RolloutStage.Progressing;
        }

        if (Service.FirstResponse is null || _goal.IsScaling || Health.Running == 0)
        {
            return RolloutStage.Reached;
        }

        return FirstResponseCheck.FailureOf(Service) is null ? RolloutStage.AwaitingResponse : RolloutStage.NoResponse;
    }

    private TimeSpan TrialOf(SlotHealth slot)
    {
        if (slot.Running is not { } task)
        {
            return TimeSpan.Zero;
        }

        if (task.Status.Cause == TaskCause.Healthy)
        {
            // All nodes open the port of a new service a moment after its first task runs.
            bool opensPort = Service.Update is null && !Service.PublishedPorts.IsEmpty && !_goal.IsScaling;
            return opensPort ? ServiceHealth.StableFor : TimeSpan.Zero;
        }

        // A task of a crash loop has to outlast its predecessor.
        TimeSpan retrial = slot.ExitsInRow > 0 && slot.LastRunTime <= MaxRetrial ? slot.LastRunTime : TimeSpan.Zero;
        return ServiceHealth.StableFor + retrial;
    }
}
