using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Decides whether and when a slot's task is restarted. It follows Swarm's rules (swarmkit
/// manager/orchestrator/restart) with two additions: only tasks that exited on their own count as attempts, and a task
/// that fails immediately waits longer each time. The back-off needs no counter: a task's own delay is
/// <see cref="TaskRecord.StartAfter"/> minus its creation time, and its replacement gets twice that.
/// </summary>
internal static class RestartPolicyRules
{
    /// <summary>An exit after a longer run than this is unrelated to earlier exits.</summary>
    public static readonly TimeSpan LongRun = TimeSpan.FromMinutes(10);

    /// <summary>A node that is back has reported its tasks within this time.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(30);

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

    /// <summary>Returns the policy that a node applies without a leader, or null if it must leave the task to one.</summary>
    public static RestartPolicy? ForNode(StoreView view, ServiceRecord service, TaskTemplate template)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Fourth }) return null;
        if (service.Spec.Mode.IsJob() || StandInRules.HasCsiVolume(template)) return null;
        return service.Spec.Restart.Condition == RestartCondition.None ? null : service.Spec.Restart;
    }

    /// <summary>Returns the times of a slot's attempts, including the restarts by the node of its ended task.</summary>
    public static IEnumerable<ClusterTime> AttemptsOf(RestartHistory? history, TaskRecord ended)
    {
        IEnumerable<ClusterTime> attempts = history?.Attempts ?? [];
        if (ended.Status.LocalRestarts is not { } local) return attempts;
        ClusterTime at = local.LastAt < ended.Status.Since ? local.LastAt : ended.Status.Since;
        return attempts.Concat(Enumerable.Repeat(at, Math.Min(local.Count, RestartLimits.MaxCountedAttempts)));
    }

    /// <summary>
    /// Whether a task has ended through no fault of its program: it was fenced, or was taken back from a node that then turned
    /// out to have lost it.
    /// </summary>
    public static bool IsNodesFault(StoreView view, TaskRecord task, TaskStatus end)
    {
        if (end.Cause == TaskCause.Fenced) return true;
        if (!task.ServesUntilReplaced || end.State != TaskState.Failed) return false;
        if (view.GetNode(task.NodeId) is not { Status: { State: NodeState.Ready } node }) return false;
        return end.Since - node.Since <= ReportTime;
    }

    /// <summary>Returns the restart delay for a task that exited on its own.</summary>
    public static TimeSpan DelayAfter(RestartPolicy policy, TaskRecord ended)
    {
        TimeSpan delay = policy.Delay > TimeSpan.Zero ? policy.Delay : TimeSpan.Zero;
        if (!FailedAtOnce(ended) || ended.StartAfter.IsNone) return delay;
        return policy.BackOffAfter(ended.StartAfter - ended.Meta.CreatedAt);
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
        return task.Status.State == TaskState.Failed && task.Status.Since - AllowedAt(task) <= RestartLimits.Quick;
    }

    private static ClusterTime AllowedAt(TaskRecord task) => task.StartAfter > task.Meta.CreatedAt ? task.StartAfter : task.Meta.CreatedAt;
}
