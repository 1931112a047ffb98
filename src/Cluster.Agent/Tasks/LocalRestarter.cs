using Cluster.Agent.Volumes;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Decides whether a task whose container has exited ends, or restarts on this node. A reported end is final, and an
/// open session does not prove that there is a leader. So the task first reports only that it is not ready. If that is
/// committed, it ends, and the leader replaces it. Otherwise it restarts after the delay of its policy.
/// </summary>
internal sealed class LocalRestarter(TaskStore store, SecretStore secrets, VolumeController volumes)
{
    /// <summary>Longer than an election.</summary>
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The network and the managers may be starting too.</summary>
    private static readonly TimeSpan LeaderTimeoutAfterBoot = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<TaskId, HeldEnd> _held = [];

    /// <summary>The time of the first exit since a leader last responded.</summary>
    private ClusterTime? _unansweredSince;

    /// <summary>Returns the tasks that may have waited for this.</summary>
    public TaskId[] LeaderResponded()
    {
        _unansweredSince = null;
        return [.. _held.Keys];
    }

    /// <summary>Ends the task with this status, or holds that back if the node may restart the container.</summary>
    public void Exited(StoredTask task, TaskStatus end, ClusterTime now)
    {
        if (!TryHold(task, end, LeaderTimeout, now))
        {
            End(task, end, now);
        }
    }

    /// <summary>
    /// Returns whether a task that a reboot has ended may restart. The machine may have been off for weeks, and only
    /// the task of a global service cannot have been replaced on another node meanwhile.
    /// </summary>
    public bool TryHoldAfterBoot(StoredTask task, ClusterTime now)
    {
        TaskStatus end = new()
        {
            State = TaskState.Failed,
            Message = "lost",
            Error = Adoption.Gone,
            StatedCause = TaskCause.Other,
        };
        return task.Assignment is { Slot: 0 } && TryHold(task, end, LeaderTimeoutAfterBoot, now);
    }

    /// <summary>Ends or restarts a task whose end is held back. Returns the time until which it waits, if it does.</summary>
    public ClusterTime? Advance(StoredTask task, ClusterTime now)
    {
        if (!_held.TryGetValue(task.Id, out HeldEnd? held))
        {
            return null;
        }

        if (store.IsReported(task) || !MayRestart(task, held.Status, now))
        {
            End(task, held.Status, now);
        }
        else if (now < held.RestartAt)
        {
            return held.RestartAt;
        }
        else
        {
            Restart(task, held, now);
        }

        _held.Remove(task.Id);
        return null;
    }

    private bool TryHold(StoredTask task, TaskStatus end, TimeSpan leaderTimeout, ClusterTime now)
    {
        if (!MayRestart(task, end, now))
        {
            return false;
        }

        _unansweredSince ??= now;
        TimeSpan delay = DelayAfter(task, end, now);
        _held[task.Id] = new(end, delay, ClusterTime.Later(now + delay, _unansweredSince.Value + leaderTimeout));
        task.Presence = ContainerPresence.Ended;

        // The verdict on an unhealthy task must survive a restart of the agent.
        store.Enter(task, TaskState.Running, "exited", now, end.Error, cause: task.Verdict?.Cause ?? TaskCause.Exited);
        return true;
    }

    private bool MayRestart(StoredTask task, TaskStatus end, ClusterTime now)
    {
        if (
            task
            is not {
                IsLeaving: false,
                Drain: null,
                Status.State: TaskState.Running,
                Verdict: null or { Cause: TaskCause.Unhealthy }
            }
        )
        {
            return false;
        }

        if (task.Assignment is not { DesiredState: TaskState.Running, Restart: { } policy } assignment)
        {
            return false;
        }

        if (volumes.Manages(task) || secrets.FindMissing(assignment.Template.Container.Secrets) is not null)
        {
            return false;
        }

        bool meetsCondition = end.State switch
        {
            TaskState.Failed => policy.Condition != RestartCondition.None,
            TaskState.Complete => policy.Condition == RestartCondition.Any,
            _ => false,
        };

        // The attempts of earlier tasks count as late as they can have been.
        IEnumerable<ClusterTime> earlier = Enumerable.Repeat(task.Status.Since, assignment.UsedAttempts);
        return meetsCondition && policy.HasAttemptsLeft(earlier.Concat(AttemptsOf(task)), now);
    }

    private void Restart(StoredTask task, HeldEnd held, ClusterTime now)
    {
        task.RestartTimes = [.. AttemptsOf(task).Append(now).TakeLast(RestartLimits.MaxCountedAttempts)];
        task.RestartDelay = held.Delay;
        task.Verdict = null;
        task.IsEnding = false;
        task.IsStopped = false;
        store.EnterRestarting(task, held.Status.Error.Length > 0 ? held.Status.Error : "exit code 0", now);
    }

    private void End(StoredTask task, TaskStatus end, ClusterTime now)
    {
        if (!task.IsTerminal)
        {
            store.Enter(task, end.State, end.Message, now, end.Error, end.ExitCode, cause: end.StatedCause);
        }
    }

    /// <summary>After a restart of the agent, only the number of attempts and the time of the last are known.</summary>
    private static IEnumerable<ClusterTime> AttemptsOf(StoredTask task) =>
        task is { RestartTimes.IsEmpty: true, Status.LocalRestarts: { } stored }
            ? Enumerable.Repeat(stored.LastAt, stored.Count)
            : task.RestartTimes;

    private static TimeSpan DelayAfter(StoredTask task, TaskStatus end, ClusterTime now)
    {
        RestartPolicy policy = task.Assignment!.Restart!;
        bool isQuick = task.Status.LocalRestarts is { } last && now - last.LastAt <= RestartLimits.Quick;
        return isQuick && end.State == TaskState.Failed ? policy.BackOffAfter(task.RestartDelay) : policy.Delay;
    }

    private sealed record HeldEnd(TaskStatus Status, TimeSpan Delay, ClusterTime RestartAt);
}
