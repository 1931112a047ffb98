namespace Cluster.Model.Objects;

/// <summary>
/// The progress of a service's rolling update. The updater uses only this and the task records, so a new leader can
/// resume the update.
/// </summary>
public sealed record UpdateStatus
{
    /// <summary>The message of an update that a user has paused.</summary>
    public const string PausedOnRequest = "paused on request";

    public required UpdateState State { get; init; }

    public ClusterTime StartedAt { get; init; }

    /// <summary>None until the update has completed for the first time.</summary>
    public ClusterTime CompletedAt { get; init; }

    /// <summary>A progress message, or the reason why the update is not progressing.</summary>
    public string Message { get; init; } = "";

    /// <summary>The number of slots whose new task has failed since <see cref="StartedAt"/>.</summary>
    public int Failures { get; init; }

    /// <summary>The time of the last failure. The delay between slots also counts from this time.</summary>
    public ClusterTime FailedAt { get; init; }

    /// <summary>Tasks that are replaced on another node although they are up to date.</summary>
    public ValueList<TaskId> Moves { get; init; } = [];

    /// <summary>Null unless a canary or blue-green update still keeps all old tasks.</summary>
    public UpdateTrial? Trial { get; init; }

    /// <summary>
    /// The side of a trial that was given up. Its tasks get no traffic; the updater stops them and resets this.
    /// </summary>
    public TemplateId Withdrawn { get; init; }

    /// <summary>
    /// The old version's response to a test request (<see cref="Scaling.ProbeStatus"/>). It is stored because the old tasks may be gone when a new
    /// leader or a resumed update needs it.
    /// </summary>
    public int BaselineStatus { get; init; }

    /// <summary>Why the requests allowed no verdict on a completed update. Empty if they did, or if the service has no routes.</summary>
    public string Warning { get; init; } = "";

    /// <summary>Whether an update to another spec, running or paused, has not completed yet.</summary>
    public bool IsUnfinished => (State is UpdateState.Updating or UpdateState.Paused) && CompletedAt.IsNone;

    public bool IsRollback => State is UpdateState.RollbackStarted or UpdateState.RollbackPaused or UpdateState.RollbackCompleted;

    /// <summary>Whether an update or rollback is replacing tasks.</summary>
    public bool IsGoingOn => State is UpdateState.Updating or UpdateState.RollbackStarted;

    /// <summary>
    /// Whether a completed update has resumed for nodes that were down. Failures there do not roll back the other
    /// nodes.
    /// </summary>
    public bool IsCatchingUp => IsGoingOn && !CompletedAt.IsNone;

    /// <summary>Whether the update has stopped partway and waits for the user to resume it.</summary>
    public bool IsPaused => State is UpdateState.Paused or UpdateState.RollbackPaused;

    /// <summary>Whether an update or rollback is running or paused.</summary>
    public bool IsOpen => IsGoingOn || IsPaused;

    /// <summary>Whether a user has paused the update. Only <c>service update --resume</c> resumes it.</summary>
    public bool IsPausedOnRequest => IsPaused && Cause == UpdateCause.User;

    /// <summary>Stored since <see cref="FeatureLevels.Fourth"/>, like the next. Read <see cref="Cause"/>.</summary>
    public UpdateCause StatedCause { get; init; }

    public string StatedDependency { get; init; } = "";

    /// <summary>Why the update was paused or rolled back. Decisions use this, and never the message.</summary>
    public UpdateCause Cause => StatedCause == UpdateCause.None ? ReleasedMessages.CauseOf(this) : StatedCause;

    /// <summary>The service whose failure has stopped the update, or null.</summary>
    public string? FailedDependency => StatedDependency.Length > 0 ? StatedDependency : ReleasedMessages.FailedDependencyOf(this);

    /// <summary>The message without the words that repeat the state.</summary>
    public string Detail => ReleasedMessages.DetailOf(this);
}
