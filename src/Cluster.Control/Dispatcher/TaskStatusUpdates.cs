using Cluster.Control.Allocator;
using Cluster.Control.Orchestrator;
using Cluster.Control.Volumes;
using Cluster.Model.Validation;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Dispatcher;

/// <summary>
/// Applies task status updates from agents. An agent may update only its own tasks, only to agent states, and never
/// backwards. An update that changes nothing writes nothing. A task that terminates releases its ports and addresses,
/// and counts towards its service's update, in the same transaction. States are stamped with cluster time, not the
/// node's clock.
/// </summary>
public static class TaskStatusUpdates
{
    /// <summary>The maximum number of updates in one transaction; the caller splits longer lists.</summary>
    public const int MaxBatch = 1_000;

    /// <summary>The maximum stored length of a message or error.</summary>
    public const int MaxText = 1_000;

    public static StatusUpdateResult Apply(WorkingTransaction transaction, NodeId node, IReadOnlyList<ReportedTaskStatus> updates)
    {
        int applied = 0;
        int refused = 0;
        foreach (ReportedTaskStatus update in updates)
        {
            TaskRecord? task = transaction.GetTask(update.TaskId);
            if (task is null) continue;
            if (task.NodeId != node || !IsAgentState(update.Status.State))
            {
                refused++;
                continue;
            }

            if (Next(task.Status, update.Status, transaction) is not { } status) continue;
            if (status.State.IsTerminal())
            {
                TaskClaims.Release(transaction, task, new TransactionWriter(transaction));
                if (!task.Status.State.IsTerminal()) UpdateFailureRules.NoteEnd(transaction, task, status);
            }

            TaskRecord after = task with { Status = status };
            transaction.Put(after);
            if (!VolumeClaims.HasRun(task.Status))
                foreach (VolumeClaim claim in VolumeClaims.FindChanges(transaction, after, transaction.Now)) transaction.Put(claim);
            applied++;
        }

        return new(applied, updates.Count - applied - refused, refused);
    }

    private static bool IsAgentState(TaskState state) =>
        state is TaskState.Accepted or TaskState.Preparing or TaskState.Ready or TaskState.Starting or TaskState.Running
            or TaskState.Complete or TaskState.Shutdown or TaskState.Failed or TaskState.Rejected;

    /// <summary>
    /// Returns the new status, or null if the update is stale or changes nothing. A terminal state is final. An update
    /// without a process id comes from an agent that had not checked yet, and
    /// may have been overtaken by a later one.
    /// </summary>
    private static TaskStatus? Next(TaskStatus known, TaskStatus reported, WorkingTransaction transaction)
    {
        if (reported.State < known.State || (known.State.IsTerminal() && reported.State != known.State)) return null;
        TaskStatus next = reported with
        {
            Since = reported.State == known.State ? known.Since : transaction.Now,
            LocalRestarts = RestartsOf(known, reported, transaction),
            Message = Cut(reported.Message),
            Error = Cut(reported.Error),
            StatedCause = transaction.Storable(reported.StatedCause),
            IsPrimary = reported.IsPrimary && !reported.State.IsTerminal() && transaction.Cluster is { FeatureLevel: >= FeatureLevels.Fourth },
            ExitCode = reported.State.IsTerminal() ? reported.ExitCode : null,
            Pid = reported.State.IsTerminal() ? 0 : reported.Pid > 0 ? reported.Pid : known.Pid,
            DrainingSince = reported.State.IsTerminal() || reported.DrainingSince.IsNone ? default
                : known.DrainingSince.IsNone ? transaction.Now : known.DrainingSince,
        };
        if (IsOvertaken(known, reported)) return null;
        bool isUnready = next is { State: TaskState.Running, IsReady: false, StatedCause: not TaskCause.Unspecified };
        ClusterTime unreadySince = known.UnreadySince.IsNone || known.Cause != next.Cause ? transaction.Now : known.UnreadySince;
        next = next with { UnreadySince = isUnready ? unreadySince : default };
        return next == known ? null : next;
    }

    /// <summary>A manager that had no leader may deliver a report of an exit after the container runs again.</summary>
    private static bool IsOvertaken(TaskStatus known, TaskStatus reported)
    {
        if (known.LocalRestarts is not { } restarts) return false;
        int count = reported.LocalRestarts?.Count ?? 0;
        return reported.Cause switch
        {
            TaskCause.Exited => count < restarts.Count,
            TaskCause.Restarting => count <= restarts.Count && known.IsReady,
            _ => false,
        };
    }

    private static LocalRestarts? RestartsOf(TaskStatus known, TaskStatus reported, StoreView view)
    {
        if (reported.LocalRestarts is not { } restarts || restarts.Count <= (known.LocalRestarts?.Count ?? 0)) return known.LocalRestarts;
        return view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth } ? restarts with { Reason = Cut(restarts.Reason) } : null;
    }

    /// <summary>
    /// Truncates and sanitizes the text. Users see it in terminals, which would interpret control characters from a
    /// program or a compromised worker.
    /// </summary>
    private static string Cut(string text) =>
        TextRules.Printable(text.Length <= MaxText ? text : string.Concat(text.AsSpan(0, MaxText - 3), "..."));
}

/// <summary>An agent's status update for one of its tasks.</summary>
public readonly record struct ReportedTaskStatus(TaskId TaskId, TaskStatus Status);

/// <param name="Applied">Updates that changed a record.</param>
/// <param name="Ignored">Stale or duplicate updates, and updates for deleted tasks.</param>
/// <param name="Refused">Updates for other nodes' tasks, or to states that an agent may not set, which indicates a bug
/// or an attack.</param>
public readonly record struct StatusUpdateResult(int Applied, int Ignored, int Refused);
