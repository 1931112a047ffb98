namespace Cluster.Model.Specs;

/// <summary>Controls how a service's tasks are replaced when it changes. The defaults are Swarm's.</summary>
public sealed record UpdatePolicy
{
    public static readonly TimeSpan DefaultMonitor = TimeSpan.FromSeconds(5);

    public static readonly TimeSpan DefaultPause = TimeSpan.FromMinutes(5);

    public static readonly ValueList<int> DefaultSteps = [5, 25, 100];

    /// <summary>The number of slots updated at the same time; 0 means all.</summary>
    public int Parallelism { get; init; } = 1;

    /// <summary>The delay between updating one slot and the next.</summary>
    public TimeSpan Delay { get; init; }

    public UpdateFailureAction FailureAction { get; init; } = UpdateFailureAction.Pause;

    /// <summary>A new task counts as failed if it exits within this time after it started running.</summary>
    public TimeSpan Monitor { get; init; } = DefaultMonitor;

    /// <summary>
    /// The fraction of slots that may fail before <see cref="FailureAction"/> is taken; 0 tolerates no failure.
    /// </summary>
    public double MaxFailureRatio { get; init; }

    /// <summary>
    /// A new task counts as failed if it is not running within this time. Null means the cluster's default of 10
    /// minutes.
    /// </summary>
    public TimeSpan? ProgressDeadline { get; init; }

    public UpdateOrder Order { get; init; } = UpdateOrder.StopFirst;

    /// <summary>Whether the user has asked for the default order. See <see cref="ClusterSpec.Production"/>.</summary>
    public bool IsStopFirstStated { get; init; }

    /// <summary>Whether the user has asked for the default failure action.</summary>
    public bool IsPauseStated { get; init; }

    /// <summary>Canary and blue-green updates begin with an <see cref="Objects.UpdateTrial"/>.</summary>
    public UpdateStrategy Strategy { get; init; }

    /// <summary>A canary's shares of the requests in percent, ascending. Empty means the default.</summary>
    public ValueList<int> Steps { get; init; } = [];

    /// <summary>
    /// How long a canary stays at a step, or old tasks stay after the switch of blue-green. Null means the default.
    /// </summary>
    public TimeSpan? Pause { get; init; }

    /// <summary>Returns the steps in effect. The last one is always 100.</summary>
    public ValueList<int> StepsOrDefault() => Steps.IsEmpty ? DefaultSteps : Steps[^1] == 100 ? Steps : [.. Steps, 100];

    public TimeSpan PauseOrDefault() => Pause ?? DefaultPause;

    /// <summary>Returns the policy with the order and the failure action that a user has given. Null leaves one as it is.</summary>
    public UpdatePolicy Stating(UpdateOrder? order, UpdateFailureAction? failureAction) => this with
    {
        Order = order ?? Order,
        IsStopFirstStated = order is null ? IsStopFirstStated : order == UpdateOrder.StopFirst,
        FailureAction = failureAction ?? FailureAction,
        IsPauseStated = failureAction is null ? IsPauseStated : failureAction == UpdateFailureAction.Pause,
    };
}
