namespace Cluster.Control.Orchestrator;

/// <summary>
/// Decides whether and when a slot's task is restarted. It follows Swarm's rules (swarmkit
/// manager/orchestrator/restart) with two additions: only tasks that exited on their own count as attempts, and a task
/// that fails immediately waits longer each time. The back-off needs no counter: a task's own delay is
/// <see cref="TaskRecord.StartAfter"/> minus its creation time, and its replacement gets twice that.
/// </summary>
internal static class RestartPolicyRules
{
    /// <summary>The maximum back-off. A longer delay in the policy still applies.</summary>
    public static readonly TimeSpan MaxBackOff = TimeSpan.FromMinutes(5);

    /// <summary>A failure within this time after the task was allowed to start counts as immediate.</summary>
    public static readonly TimeSpan Quick = TimeSpan.FromSeconds(10);

    /// <summary>An exit after a longer run than this is unrelated to earlier exits.</summary>
    public static readonly TimeSpan LongRun = TimeSpan.FromMinutes(10);

    /// <summary>Attempts are counted up to this number; a policy that allows more is unlimited.</summary>
    public const int MaxCountedAttempts = 1_000;

    private static readonly TimeSpan SmallestBackOff = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Whether a task that has terminated, or whose node can no longer run it, should be replaced. A job's task is
    /// never replaced if it succeeded or belongs to an earlier run, whatever the policy says.
    /// </summary>
    public static bool WantsSuccessor(ServiceRecord service, TaskRecord task) => service.Spec.Restart.Condition switch
    {
        _ when service.Spec.Mode.IsJob() && (task.Status.State == TaskState.Complete || !JobRuns.IsOfPresent(service, task)) => false,
        RestartCondition.Any => true,
        RestartCondition.OnFailure => task.Status.State != TaskState.Complete,
        _ => false,
    };

    public static bool CountsAttempts(RestartPolicy policy) => policy.MaxAttempts is > 0 and <= MaxCountedAttempts;

    public static bool HasAttemptsLeft(RestartPolicy policy, RestartHistory? history, ClusterTime now)
    {
        if (!CountsAttempts(policy) || history is null) return true;
        if (policy.Window <= TimeSpan.Zero) return history.Attempts.Count < policy.MaxAttempts;
        return history.Attempts.Count(at => now - at <= policy.Window) < policy.MaxAttempts;
    }

    /// <summary>
    /// Returns the history with one more attempt, trimmed to the number of attempts that the policy needs.
    /// </summary>
    public static RestartHistory WithAttempt(RestartPolicy policy, RestartHistory? history, SlotKey slot, ClusterTime now)
    {
        IEnumerable<ClusterTime> attempts = (history?.Attempts ?? []).Append(now);
        return new(slot, attempts.TakeLast(policy.MaxAttempts).ToValueList());
    }

    /// <summary>Returns the restart delay for a task that exited on its own.</summary>
    public static TimeSpan DelayAfter(RestartPolicy policy, TaskRecord ended)
    {
        TimeSpan delay = policy.Delay > TimeSpan.Zero ? policy.Delay : TimeSpan.Zero;
        if (!FailedAtOnce(ended) || ended.StartAfter.IsNone) return delay;
        TimeSpan own = ended.StartAfter - ended.Meta.CreatedAt;
        TimeSpan doubled = own * 2 > SmallestBackOff ? own * 2 : SmallestBackOff;
        if (doubled > MaxBackOff) doubled = MaxBackOff;
        return doubled > delay ? doubled : delay;
    }

    /// <summary>
    /// Returns the number of consecutive exits and the time of the first, for the replacement of a task that exited on
    /// its own. A task that ran for longer than <see cref="LongRun"/> starts a new count.
    /// </summary>
    public static (int Count, ClusterTime Since) EndsWith(StoreView view, TaskRecord ended)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Second }) return default;
        ClusterTime end = ended.Status.Since;
        return ended.EndedBefore > 0 && end - AllowedAt(ended) <= LongRun ? (ended.EndedBefore + 1, ended.FirstEndedAt) : (1, end);
    }

    /// <summary>Whether the task never ran (Rejected), or failed soon after it was allowed to start.</summary>
    private static bool FailedAtOnce(TaskRecord task)
    {
        if (task.Status.State == TaskState.Rejected) return true;
        return task.Status.State == TaskState.Failed && task.Status.Since - AllowedAt(task) <= Quick;
    }

    private static ClusterTime AllowedAt(TaskRecord task) => task.StartAfter > task.Meta.CreatedAt ? task.StartAfter : task.Meta.CreatedAt;
}
