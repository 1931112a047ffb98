using Cluster.Agent.State;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Holds this node's tasks and their states. Every state change goes through here: the state never decreases, is
/// stored, and is reported unless the task is leaving.
/// </summary>
internal sealed class TaskStore(StepBuilder step, StatusReporter reporter)
{
    private const int LongestError = 1024;
    private readonly SortedDictionary<TaskId, StoredTask> _tasks = [];

    public IEnumerable<StoredTask> All => _tasks.Values;

    public StoredTask? Find(TaskId taskId) => _tasks.GetValueOrDefault(taskId);

    /// <summary>Whether the managers have acknowledged the task's status.</summary>
    public bool IsReported(StoredTask task) => !reporter.IsPending(task.Id);

    public void Add(StoredTask task) => _tasks.Add(task.Id, task);

    public void Remove(StoredTask task)
    {
        _tasks.Remove(task.Id);
        reporter.Forget(task.Id);
    }

    /// <summary>Moves the task to a state that is not lower than its current one.</summary>
    public void Enter(
        StoredTask task, TaskState state, string message, ClusterTime now, string error = "", int? exitCode = null, int pid = 0,
        TaskCause cause = TaskCause.Other)
    {
        TaskStatus old = task.Status;
        Invariant.Check(state >= old.State && (state == old.State || !old.State.IsTerminal()), $"the state of task {task.Id} only grows");
        TaskStatus status = new()
        {
            State = state,
            Since = state == old.State ? old.Since : now,
            Message = message,
            Error = Shortened(error),
            ExitCode = exitCode ?? old.ExitCode,
            Pid = pid,
            StatedCause = cause,
            LocalRestarts = old.LocalRestarts,
            IsPrimary = old.IsPrimary && !state.IsTerminal() && cause != TaskCause.Exited,
            DrainingSince = state == old.State ? old.DrainingSince : default,
        };
        Set(task, status);
    }

    /// <summary>Counts a restart without a leader.</summary>
    public void EnterRestarting(StoredTask task, string reason, ClusterTime now)
    {
        LocalRestarts restarts = new((task.Status.LocalRestarts?.Count ?? 0) + 1, now, Shortened(reason));
        Set(task, task.Status with { Message = "restarting", StatedCause = TaskCause.Restarting, LocalRestarts = restarts, IsPrimary = false });
        step.Do(new AgentEffect.LogDecision(task.Id, $"is restarted without a leader, after: {restarts.Reason}"));
    }

    public void SetPrimary(StoredTask task, bool isPrimary) => Set(task, task.Status with { IsPrimary = isPrimary });

    /// <summary>Records that the task has been draining its connections since the given time.</summary>
    public void EnterDraining(StoredTask task, ClusterTime since, string message) =>
        Set(task, task.Status with { DrainingSince = since, Message = message });

    /// <summary>Reports why the task makes no progress. The explanation is transient and is not stored.</summary>
    public void Explain(StoredTask task, string message, string error)
    {
        TaskStatus status =
            task.Status with { Message = message, Error = task.IsTerminal && task.Status.Error.Length > 0 ? task.Status.Error : Shortened(error) };
        if (status == task.Status) return;
        task.Status = status;
        if (!task.IsLeaving) reporter.Add(task.Id);
    }

    /// <summary>Restores a leaving task that has been assigned again.</summary>
    public void Restore(StoredTask task)
    {
        Store(task);
        reporter.Add(task.Id);
    }

    /// <summary>Stores that only logs remain, so that the clean-up is not repeated after a restart.</summary>
    public void MarkCleared(StoredTask task)
    {
        task.Presence = ContainerPresence.Cleared;
        if (!task.IsLeaving) Store(task);
    }

    private void Set(StoredTask task, TaskStatus status)
    {
        if (status == task.Status) return;
        task.Status = status;
        if (task.IsLeaving) return;
        Store(task);
        reporter.Add(task.Id);
    }

    private void Store(StoredTask task) =>
        step.Persist(new AgentStateChange.PutStatus(task.Id, task.Status, task.Presence == ContainerPresence.Cleared));

    private static string Shortened(string error) => error.Length <= LongestError ? error : string.Concat(error.AsSpan(0, LongestError - 3), "...");
}
